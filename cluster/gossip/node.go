package gossip

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"

	"github.com/hashicorp/memberlist"
)

// Node is the description that a node of the region sends to the others.
type Node struct {
	Name    string `json:"-"`               // unique in the region
	Peer    string `json:"peer"`            // "host:port" at which other nodes reach it
	Edge    string `json:"edge"`            // URL at which clients reach it
	Voter   bool   `json:"voter,omitempty"` // whether it is a voter of the region's log
	Version string `json:"version"`         // the binary's version
	// FirstOrigin is the origin of the first bootstrap of this node's log. BootstrappedAt is the time of the latest
	// bootstrap, in milliseconds since 1970. If two nodes have the same FirstOrigin but different values of
	// BootstrappedAt, the later log was recovered after a loss, and supersedes the earlier one. The JSON names match
	// what released versions use.
	FirstOrigin     string `json:"log,omitempty"`
	BootstrappedAt  int64  `json:"founded,omitempty"`
	MaxEntryVersion uint32 `json:"reads,omitempty"` // the highest version of log entries that this node can read
	// Files identifies the node's file storage: nodes that share their storage have the same ID. It is empty if the
	// node has no file storage, or cannot reach it.
	Files string `json:"files,omitempty"`
	// Key is the ID of the first key in the node's encryption.key_file. It is empty for plaintext.
	Key string `json:"key,omitempty"`
	// AvailabilityZone and Replicas are the node's settings for the placement of shards.
	AvailabilityZone string `json:"az,omitempty"`
	Replicas         int    `json:"replicas,omitempty"`
	// Placed means that the node knows a placement table of the region.
	Placed bool `json:"placed,omitempty"`
	// Follows is the BootstrappedAt of the log that the node belongs to, even if the node doesn't store that log.
	// Outlived is the BootstrappedAt of the latest recovered log that the node's log has outlived. That recovered log
	// doesn't supersede the node's log.
	Follows  int64 `json:"follows,omitempty"`
	Outlived int64 `json:"outlived,omitempty"`
	// Damaged means that the node is stopping because a file of its log is damaged.
	Damaged bool `json:"damaged,omitempty"`
}

// HasStarted reports whether a voter has gotten past opening its log, and has found no damage since. A node joins
// gossip before that.
func (n Node) HasStarted() bool { return (n.Placed || n.FirstOrigin != "") && !n.Damaged }

// Side returns BootstrappedAt of the log that the node belongs to, or 0 if that is unknown.
func (n Node) Side() int64 { return cmp.Or(n.BootstrappedAt, n.Follows) }

// metadata is the description in memberlist's metadata. Later versions may add fields, and unknown fields are
// ignored.
type metadata struct {
	Region string `json:"region"`
	Node
}

// encode checks and encodes the description of a node.
func encode(region string, n Node) ([]byte, error) {
	if n.Name == "" {
		return nil, errors.New("empty name: want a name that is unique in the region")
	}
	if _, _, err := net.SplitHostPort(n.Peer); err != nil {
		return nil, fmt.Errorf("peer address %q: want the host:port that other nodes connect to", n.Peer)
	}

	b, err := json.Marshal(metadata{Region: region, Node: n})
	if err != nil {
		return nil, err
	}
	if len(b) > memberlist.MetaMaxSize {
		return nil, fmt.Errorf("metadata is %d bytes: want at most %d: shorten the peer address (%d), "+
			"the edge URL (%d) or the version (%d)",
			len(b), memberlist.MetaMaxSize, len(n.Peer), len(n.Edge), len(n.Version))
	}
	return b, nil
}

// decode decodes the description of a node, and checks that it belongs to the region.
func decode(region string, n *memberlist.Node) (Node, error) {
	var m metadata
	if err := json.Unmarshal(n.Meta, &m); err != nil {
		return Node{}, fmt.Errorf("read its metadata: %w", err)
	}
	if m.Region != region {
		return Node{}, fmt.Errorf("it belongs to region %q", m.Region)
	}

	m.Name = n.Name
	return m.Node, nil
}
