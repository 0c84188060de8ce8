package node

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/config"
)

// A node whose file storage differs from that of another node in its region refuses to start.
func TestNodesInARegionShareFileStorage(t *testing.T) {
	n := &Node{cfg: &config.Config{Node: "us-east-1"}, members: gossip.NewFixed(
		gossip.Node{Name: "us-east-1"}, gossip.Node{Name: "us-east-2"}, gossip.Node{Name: "us-east-3", Files: "theirs"},
	)}
	require.NoError(t, n.compareFileStorage("theirs"))
	require.ErrorContains(t, n.compareFileStorage("mine"), "files.to: node us-east-3 uses different file storage")
}
