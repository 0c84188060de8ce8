package setup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/parley-chat/parley/config"
)

// ConfigFile is the name of the configuration in a node's directory.
const ConfigFile = "parley.yaml"

// packagedDataDir is where the systemd unit lets a node write.
const packagedDataDir = "/var/lib/parley"

// The ports of a node whose address has none.
const (
	defaultClientPort = 8080
	defaultAdminPort  = 9080
	defaultPeerPort   = 7946
	defaultGossipPort = 7947
)

// ownCertificate names the files that an operator supplies.
var ownCertificate = config.EdgeTLS{CertFile: "edge.pem", KeyFile: "edge.key"}

// Node is a node in the deployment's directory.
type Node struct {
	*config.Config
	Dir  string
	Host string // at which other nodes reach it
	// IsNew reports whether this run created the node.
	IsNew bool
	// Model is the node from which a new node took its shared settings and secrets; nil for the first node.
	Model *Node
	// NotCopied are the settings that were changed by hand in Model, and that the new node lacks.
	NotCopied []string

	gossipPort int // also if gossip is not enabled yet
}

// File returns the path of the node's configuration.
func (n *Node) File() string { return filepath.Join(n.Dir, ConfigFile) }

// IsLocal reports whether only this machine can reach the node.
func (n *Node) IsLocal() bool { return isLoopback(n.Host) }

// IsPackaged reports whether the node is meant to run as the package's systemd service.
func (n *Node) IsPackaged() bool { return n.DataDir == packagedDataDir }

// IsFirstVoter reports whether the node votes from the region's first start.
func (n *Node) IsFirstVoter() bool { return slices.Contains(n.Log.Voters, n.Node) }

// ClientPort returns the port on which the node listens for clients.
func (n *Node) ClientPort() int { return portOf(n.Edge.Listen) }

// IsAtURL reports whether the region's URL is the address of this node's listener for clients.
func (n *Node) IsAtURL() bool {
	scheme, host, _ := strings.Cut(n.Edge.Advertise, "://")
	if portOf(host) == 0 {
		host += map[string]string{"http": ":80", "https": ":443"}[scheme]
	}
	host, port, _ := net.SplitHostPort(host)
	return canonicalHost(host) == n.Host && port == strconv.Itoa(n.ClientPort())
}

// Path returns the path of a file that the node's configuration names: below Dir if the file is there.
func (n *Node) Path(file string) string {
	if name := n.relative(file); !filepath.IsAbs(name) {
		return filepath.Join(n.Dir, name)
	}
	return file
}

// relative returns the name of a file within the node's directory. It returns other files unchanged.
func (n *Node) relative(file string) string {
	dir, _ := filepath.Abs(n.Dir) // config.Load has done the same
	if name, err := filepath.Rel(dir, file); err == nil && filepath.IsLocal(name) {
		return name
	}
	return file
}

// ports returns the ports that the node listens on, or will once its region has other nodes. The first is for clients.
func (n *Node) ports() []int {
	return []int{n.ClientPort(), portOf(n.Admin.Listen), portOf(n.Peer.Listen), n.gossipPort}
}

// listen returns the address of a listener. A node on its own machine listens on all interfaces, because its address
// may belong to a NAT gateway.
func (n *Node) listen(port int) string {
	if n.IsLocal() {
		return hostPort(n.Host, port)
	}
	return hostPort("", port)
}

// listenLocally returns the address of a listener that other machines cannot reach.
func (n *Node) listenLocally(port int) string {
	if n.IsLocal() {
		return hostPort(n.Host, port)
	}
	return hostPort("127.0.0.1", port)
}

// gossip returns the node's section gossip in a region of these nodes.
func (n *Node) gossip(region []*Node) config.Gossip {
	g := config.Gossip{Listen: n.listen(n.gossipPort), Advertise: hostPort(n.Host, n.gossipPort)}
	for _, other := range region {
		g.Join = append(g.Join, cmp.Or(other.Gossip.Advertise, hostPort(other.Host, other.gossipPort)))
	}
	return g
}

// number returns the number at the end of the node's name, or 0.
func (n *Node) number() int {
	number, _ := strconv.Atoi(n.Node[strings.LastIndex(n.Node, "-")+1:])
	return number
}

// newNode returns a node with its listeners. publicURL is the URL of a new region, and sibling is another node of an
// existing one.
func newNode(a address, publicURL string, sibling *Node) *Node {
	n := &Node{Config: &config.Config{}, Host: a.host, IsNew: true, gossipPort: defaultGossipPort}
	n.AvailabilityZone = a.zone
	admin, peer := defaultAdminPort, defaultPeerPort
	if a.port != 0 {
		admin, peer, n.gossipPort = a.port+AdminOffset, a.port+PeerOffset, a.port+GossipOffset
	}
	n.Admin.Listen = n.listenLocally(admin)
	n.Peer.Listen, n.Peer.Advertise = n.listen(peer), hostPort(n.Host, peer)

	edge, client := &n.Edge, defaultClientPort
	switch {
	case sibling != nil:
		edge.TLS.CertFile = sibling.relative(sibling.Edge.TLS.CertFile)
		edge.TLS.KeyFile = sibling.relative(sibling.Edge.TLS.KeyFile)
		if sibling.Edge.TLS.ACME.Enabled { // which serves only one node
			edge.TLS = ownCertificate
		}
		edge.Advertise, edge.Insecure = sibling.Edge.Advertise, sibling.Edge.Insecure
		if !n.IsLocal() {
			client = portOf(sibling.Edge.Listen)
		}
	case n.IsLocal():
		edge.Advertise = publicURL // of a reverse proxy, which terminates TLS
	case strings.HasPrefix(publicURL, "https://"):
		edge.Advertise, edge.TLS = publicURL, ownCertificate
		client = cmp.Or(portOf(strings.TrimPrefix(publicURL, "https://")), 443)
	default:
		edge.Advertise, edge.Insecure = publicURL, true
		client = cmp.Or(portOf(strings.TrimPrefix(publicURL, "http://")), 80)
	}
	client = cmp.Or(a.port, client)
	edge.Listen = n.listenLocally(client)
	if edge.TLS.CertFile != "" || edge.Insecure {
		edge.Listen = n.listen(client)
	}
	if scheme, host, _ := strings.Cut(edge.Advertise, "://"); sibling != nil && host == sibling.Edge.Listen {
		edge.Advertise = "" // each node has its own URL
		if strings.HasPrefix(edge.Listen, ":") {
			edge.Advertise = scheme + "://" + hostPort(n.Host, client)
		}
	}
	return n
}

// readNodes returns the nodes in a deployment's directory, in the order of their numbers.
func readNodes(dir string) ([]*Node, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("--out: %w", err)
	}

	var nodes []*Node
	for _, entry := range entries {
		n := &Node{Dir: filepath.Join(dir, entry.Name())}
		if entry.Name() == ConfigFile {
			return nil, invalidf("--out %s: this is a node's directory: want the one above it", dir)
		}
		if strings.HasPrefix(entry.Name(), ".") || !exists(n.File()) {
			continue
		}

		if n.Config, err = config.Load(n.File(), nil); err != nil {
			return nil, fmt.Errorf("cannot read an existing node:\n%w", err)
		}

		host, _, err := net.SplitHostPort(n.Peer.Advertise)
		if err != nil {
			return nil, fmt.Errorf("%s: peer.advertise: missing: want an address such as 10.1.0.1:7946", n.File())
		}
		n.Host, n.gossipPort = canonicalHost(host), portOf(n.Gossip.Listen)
		if peer := portOf(n.Peer.Listen); peer == defaultPeerPort {
			n.gossipPort = cmp.Or(n.gossipPort, defaultGossipPort)
		} else {
			n.gossipPort = cmp.Or(n.gossipPort, peer-PeerOffset+GossipOffset)
		}

		for _, other := range nodes {
			if other.Region == n.Region && other.Node == n.Node {
				return nil, fmt.Errorf("%s and %s both configure %s: want one directory per node",
					other.Dir, n.Dir, n.Node)
			}
		}
		nodes = append(nodes, n)
	}

	slices.SortStableFunc(nodes, func(a, b *Node) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), cmp.Compare(a.number(), b.number()))
	})
	return nodes, nil
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}
