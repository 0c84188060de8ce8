package node

import "github.com/parley-chat/parley/cmd/internal/admin"

// adminBackend returns what the admin API uses of a started node.
func (n *Node) adminBackend() *admin.Backend {
	return &admin.Backend{
		Node:             n.cfg.Node,
		RegionName:       n.cfg.Region,
		ConfiguredVoters: len(n.cfg.Log.Voters),
		Objectives:       n.loaded.objectives,
		Cluster:          n.cluster,
		Region:           n.region,
		Links:            n.links,
		Presence:         n.presence,
		Latency:          n.latency,
		Report:           n.report,
		Inventory:        n.inventory,
		SignIn:           n.edge,
		Storage:          zonedStorage{n},
		Database:         n.database,
		Files:            n.files,
		WAN:              n.dev.WAN,
	}
}

// reloadAdmin applies new credentials and host names.
func (n *Node) reloadAdmin(r *reload) {
	inUse, next := &r.inUse.Admin, r.next.Admin
	inUse.CredentialsFile, inUse.ReadCredentialsFile = next.CredentialsFile, next.ReadCredentialsFile
	inUse.Hosts = next.Hosts
	// The rules depend on the address of the listener, which only inUse has for certain.
	n.http.authorizer.SetRules(admin.NewRules(r.inUse, r.loaded.credentials, n.log))
	r.claim("admin.credentials_file", "admin.read_credentials_file", "admin.hosts")
}
