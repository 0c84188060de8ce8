package node

import (
	"context"
	"net/http"

	"github.com/parley-chat/parley/cluster/inventory"
	"github.com/parley-chat/parley/internal/server/adminserver"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/region/residency"
)

// adminPart runs the commands of operators and administrators.
func adminPart(n *Node) part {
	return part{
		start: func(context.Context) error {
			n.admin = n.adminBackend()
			n.admin.Start()
			n.admin.Follower().SetSettings(followSettingsOf(n.cfg))
			return nil
		},
		run: func(ctx context.Context) { n.admin.WritePendingAudits(ctx) },
	}
}

// serveAdministrator serves the administration API on the client port, which opens after all parts have started.
func (n *Node) serveAdministrator(w http.ResponseWriter, r *http.Request, user, path string, body []byte) {
	n.admin.ServeAdministrator(w, r, user, path, body)
}

// serveOwnExport is like serveAdministrator.
func (n *Node) serveOwnExport(w http.ResponseWriter, r *http.Request, user string) {
	n.admin.ServeOwnExport(w, r, user)
}

// adminBackend returns what the admin API uses of a started node.
func (n *Node) adminBackend() *adminserver.Backend {
	return &adminserver.Backend{
		Host: hosting.Host{
			Caller:     n.region.Peers.Caller(),
			RegionName: n.cfg.Region,
			Region:     n.region,
			Links:      n.links,
			Files:      n.files,
			Logger:     n.log,
		},
		Node:             n.cfg.Node,
		ConfiguredVoters: len(n.cfg.Log.Voters),
		Objectives:       n.loaded.objectives,
		Cluster:          n.cluster,
		Presence:         n.presence,
		Latency:          n.latency,
		Report:           n.report,
		Inventory:        n.newInventory(),
		Nodes:            n.nodeCalls,
		SignIn:           n.edge,
		LinkWarning:      n.loaded.acme.Warning,
		Storage:          zonedStorage{n},
		Database:         n.database,
		Keys:             n.keyring,
		WAN:              n.dev.WAN,
		Settings:         n.sharedSettings,
		Conditions:       status.Conditions,
		CheckGate:        status.CheckRestartable,
		IsRunning:        n.isRunning,
		Now:              n.cluster.Time,
	}
}

// newInventory returns what answers parley admin where.
func (n *Node) newInventory() *inventory.Inventory {
	return inventory.New(inventory.Sources{
		Region:   n.region,
		Database: n.database,
		Files:    n.files,
		Status:   n.report.Region,
		Storage:  func() []residency.Place { return n.storage.Load().places },
		Zones:    func() []string { return n.storage.Load().zoneNames() },
	})
}

// reloadAdmin applies new credentials and host names.
func (n *Node) reloadAdmin(r *reload) {
	inUse, next := &r.inUse.Admin, r.next.Admin
	inUse.CredentialsFile, inUse.ReadCredentialsFile = next.CredentialsFile, next.ReadCredentialsFile
	inUse.Hosts = next.Hosts
	// The rules depend on the address of the listener, which only inUse has for certain.
	n.http.authorizer.SetRules(adminserver.NewRules(r.inUse, r.loaded.credentials, n.log))
	r.claim("admin.credentials_file", "admin.read_credentials_file", "admin.hosts")
}
