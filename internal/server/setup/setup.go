package setup

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/transport"
)

// Request is the command line of parley init.
type Request struct {
	Dir string
	// Regions have the form REGION=ADDRESS,... Without any, the request is for the nodes in Dir, or for one local node
	// if there are none.
	Regions []string
	// URLs are the public URLs of new regions, as REGION=URL. With a single region, the URL alone will do.
	URLs []string
	// Role is the role in the certificates of new nodes: transport.RoleVoter or transport.RoleEdge.
	Role string
	// Packaged selects the data directory of the package's systemd service.
	Packaged bool
	// Replicas is log.replicas for new regions, and Shards is log.shards for a new deployment. With 0, they depend on
	// the number of nodes.
	Replicas, Shards int
	// AvailabilityZones have the form REGION=ZONE,... With a single region, the zones alone will do.
	AvailabilityZones []string
	// RegistrationOnly is auth.accounts.registration_only for a new deployment.
	RegistrationOnly bool
	// App sets a new deployment up as the chat of an app, with a key for each role and no built-in accounts.
	App bool
	// ACME has the node of each new region get its certificate for clients from Let's Encrypt.
	ACME bool
	// Contact is the operator's email address, for the certificate authority and for push services. It may be "".
	Contact string
	// Relays has the public IP address of each requested node, if they are to relay calls.
	Relays []string
}

// Result has the requested nodes, and what the operator has to do about them.
type Result struct {
	Nodes []*Node
	// Gossip has an edit for each node that was alone in its region. It takes a restart.
	Gossip []Edit
	// Links has the lines that existing nodes lack in links. They take a reload.
	Links []Edit
	// Promote are the nodes to make voters: new ones in a region with log.replicas, and those that give a region that
	// began with one voter three.
	Promote []*Node
}

// Edit is text to add to the configurations of existing nodes.
type Edit struct {
	Nodes []*Node
	Text  string
}

// deployment is the existing and the planned nodes of a directory.
type deployment struct {
	Request
	nodes []*Node
}

// Run creates the requested nodes that don't exist yet.
func Run(q Request) (*Result, error) {
	if q.Dir == "" {
		return nil, invalidf("--out: missing: want a directory, such as nodes")
	}
	if q.Dir == "~" || strings.HasPrefix(q.Dir, "~/") { // a directory named ~ is dangerous to remove
		return nil, invalidf("--out %s: the shell did not expand ~: want $HOME instead", q.Dir)
	}
	if err := transport.CheckRole(q.Role); err != nil {
		return nil, invalidf("--role: %w", err)
	}

	existing, err := readNodes(q.Dir)
	if err != nil {
		return nil, err
	}

	d := &deployment{Request: q, nodes: existing}
	requested, err := d.plan()
	if err != nil {
		return nil, err
	}

	for _, n := range requested {
		// The systemd service cannot write next to its configuration.
		if q.Packaged && !n.IsNew && !filepath.IsAbs(n.relative(n.DataDir)) {
			return nil, invalidf("--packaged: %s was created without it: want another --out, or data_dir: %s in %s",
				n.Node, packagedDataDir, n.File())
		}
	}
	if err := cmp.Or(d.checkApp(), d.checkRegistrationOnly(), d.addFeatures(requested)); err != nil {
		return nil, err
	}

	if err := d.write(); err != nil {
		return nil, err
	}
	return d.result(requested), nil
}

// plan adds the new nodes to d, and returns all requested ones.
func (d *deployment) plan() (requested []*Node, err error) {
	args := d.Regions
	switch {
	case len(args) > 0:
	case len(d.nodes) == 0:
		args = []string{"us-east=127.0.0.1"}
	case len(d.URLs) > 0:
		return nil, invalidf("--url: want a new region with it, such as eu-west=10.2.0.1")
	case d.Replicas != 0 || d.Shards != 0 || len(d.AvailabilityZones) > 0:
		return nil, invalidf("--replicas, --shards and --availability-zones apply only to new nodes: " +
			"want a region's addresses with them, such as eu-west=10.2.0.1,10.2.0.2,10.2.0.3")
	default:
		return d.nodes, nil
	}

	regions, err := parseRegions(args, d.URLs)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(assignZones(regions, d.AvailabilityZones), d.checkPlacement(regions)); err != nil {
		return nil, err
	}

	for _, r := range regions {
		for _, a := range r.addresses {
			n, err := d.planNode(r, a, requested)
			if err != nil {
				return nil, err
			}
			requested = append(requested, n)
		}
	}

	for _, n := range d.nodes {
		if n.IsNew {
			d.connect(n)
		}
	}
	return requested, nil
}

// planNode returns the node at an address, and adds it to d if it is new.
func (d *deployment) planNode(r regionArgument, a address, requested []*Node) (*Node, error) {
	var sibling *Node
	number := 1
	if siblings := d.region(r.name); len(siblings) > 0 {
		sibling, number = siblings[0], siblings[len(siblings)-1].number()+1
	}
	switch {
	case sibling != nil && r.url != "" && r.url != sibling.Edge.Advertise:
		return nil, invalidf("--url %s: %s already has the URL %s in %s: want another --out for a new deployment, "+
			"or edit edge.advertise on its nodes", r.url, r.name, sibling.Edge.Advertise, d.Dir)
	case sibling == nil && d.Role != transport.RoleVoter:
		return nil, invalidf("--role %s: the new region %s needs voters: want --role voter", d.Role, r.name)
	}

	n := newNode(a, r.url, sibling)
	n.Region, n.Node, n.DataDir = r.name, fmt.Sprintf("%s-%d", r.name, number), "data"
	n.Dir = filepath.Join(d.Dir, n.Node)
	if d.Packaged || (sibling != nil && sibling.IsPackaged()) {
		n.DataDir = packagedDataDir
	}

	for _, other := range d.nodes {
		sharesHost := other.Region == n.Region && other.Host == n.Host
		sharesPort := portOf(other.Peer.Listen) == portOf(n.Peer.Listen) || portOf(other.Edge.Listen) == a.port
		if sharesHost && sharesPort && !slices.Contains(requested, other) {
			return other, nil
		}
	}

	for _, other := range d.nodes {
		if err := checkPair(n, other); err != nil {
			return nil, invalidf("%s: address %q: %w", r.name, a.text, err)
		}
	}
	if sibling == nil && !n.IsLocal() && r.url == "" {
		return nil, invalidf("--url: missing: want the URL at which clients reach %s, such as --url %s",
			r.name, exampleURL(r.name))
	}
	if ports := n.ports(); slices.Contains(ports[1:], ports[0]) {
		return nil, invalidf("%s: two listeners on port %d: want another port for clients, such as 443",
			r.name, ports[0])
	}
	if exists(n.Dir) {
		return nil, fmt.Errorf("%s exists, but is not a node of %s: move it away", n.Dir, r.name)
	}

	d.nodes = append(d.nodes, n)
	return n, nil
}

// checkPair returns an error if a new node cannot work together with another one.
func checkPair(n, other *Node) error {
	switch {
	case n.IsLocal() && !other.IsLocal():
		return fmt.Errorf("%s at %s cannot reach a loopback address: want one such as 10.1.0.1", other.Node, other.Host)
	case !n.IsLocal() && other.IsLocal() && !other.IsNew:
		return fmt.Errorf("cannot reach %s at %s: want a loopback address too, or first set peer.listen in %s "+
			"to an address that other machines can reach, such as 10.1.0.1:7946", other.Node, other.Host, other.File())
	case !n.IsLocal() && other.IsLocal():
		return fmt.Errorf("cannot reach %s at %s: want loopback addresses for all nodes or for none",
			other.Node, other.Host)
	case n.IsLocal() && n.Region == other.Region && strings.Contains(n.Host, ":") != strings.Contains(other.Host, ":"):
		return fmt.Errorf("cannot gossip with %s at %s: want the same IP version", other.Node, other.Host)
	case n.IsPackaged() && other.IsPackaged() && (n.IsLocal() || n.Host == other.Host):
		return fmt.Errorf("the package runs one node per machine, and %s is on this one: want another machine",
			other.Node)
	case n.Host != other.Host:
		return nil
	}

	for _, port := range n.ports() {
		if slices.Contains(other.ports(), port) {
			return fmt.Errorf("%s uses port %d on this host: want another host or port, such as %s",
				other.Node, port, hostPort(n.Host, max(portOf(other.Edge.Listen), defaultClientPort)+1))
		}
	}
	return nil
}

// connect sets the settings of a new node that depend on the other nodes.
func (d *deployment) connect(n *Node) {
	region := d.region(n.Region)
	if len(region) > 1 {
		n.Gossip = n.gossip(region)
	}
	n.Links, n.Peer.TLS.RequireRegion = d.links(n), true

	if n != region[0] {
		n.Model, n.Log = region[0], region[0].Log
	} else {
		if n != d.nodes[0] {
			n.Model = d.nodes[0]
		}
		n.Log = d.newLog(region)
		n.Log.Shards = d.shards()
	}

	if n.Model == nil {
		d.planSignIn(n)
		// Later nodes inherit this, so an existing installation keeps its choice. An app chooses its users' homes.
		n.Homes.FollowUsers = !d.App
		n.Edge.Compression = true
	} else {
		n.Edge.Compression = n.Model.Edge.Compression
		n.Log.Shards, n.Peer.TLS.RequireRegion = n.Model.Log.Shards, n.Model.Peer.TLS.RequireRegion
		maps.Copy(n.Links, n.Model.Links) // it may have regions that are set up elsewhere
		delete(n.Links, n.Region)
	}
}

// region returns the nodes of a region.
func (d *deployment) region(name string) []*Node {
	return slices.DeleteFunc(slices.Clone(d.nodes), func(n *Node) bool { return n.Region != name })
}

// links returns the peer addresses of all regions but a node's own.
func (d *deployment) links(n *Node) map[string][]string {
	links := make(map[string][]string)
	for _, other := range d.nodes {
		if other.Region != n.Region {
			links[other.Region] = append(links[other.Region], other.Peer.Advertise)
		}
	}
	return links
}

// result finds what the configurations lack. The edits don't depend on which nodes are new, so a repeated run reports
// those that are still left to do.
func (d *deployment) result(requested []*Node) *Result {
	r := &Result{Nodes: requested}
	for _, n := range d.nodes {
		region := d.region(n.Region)
		if len(region) > 1 && !n.Gossip.Enabled() {
			r.Gossip = append(r.Gossip, Edit{Nodes: []*Node{n}, Text: render("gossip", n.gossip(region))})
		}
		makesThree := len(n.Log.Voters) == 1 && len(region) >= 3 &&
			slices.Contains(region[:3], n) && slices.Contains(requested, region[2])
		joinsPlacement := n.IsNew && n.Log.Replicas > 0
		if d.Role == transport.RoleVoter && !n.IsFirstVoter() && (makesThree || joinsPlacement) {
			r.Promote = append(r.Promote, n)
		}

		var lines []string
		links := d.links(n)
		for _, name := range slices.Sorted(maps.Keys(links)) {
			if len(n.Links[name]) == 0 {
				lines = append(lines, link(name, links[name]))
			}
		}
		text := strings.Join(lines, "\n")
		if i := slices.IndexFunc(r.Links, func(e Edit) bool { return e.Text == text }); i >= 0 {
			r.Links[i].Nodes = append(r.Links[i].Nodes, n)
		} else if text != "" {
			r.Links = append(r.Links, Edit{Nodes: []*Node{n}, Text: text})
		}
	}
	return r
}
