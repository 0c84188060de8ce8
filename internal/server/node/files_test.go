package node

import (
	"os"
	"path/filepath"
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

func TestNodeReportsFileStorageThatItCannotWriteTo(t *testing.T) {
	c := testConfig(t)
	c.Files.To = t.TempDir()
	obstacle := filepath.Join(c.Files.To, "uploads") // permissions wouldn't stop root
	require.NoError(t, os.WriteFile(obstacle, nil, 0o600))
	n, err := New(t.Context(), c, quiet)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close()) }()
	require.NoError(t, n.Start(t.Context()))
	problem := func() string { return n.report.Region(t.Context()).Nodes[0].FilesProblem }
	require.Regexp(t, `^files\.to: .*not a directory`, problem())

	require.NoError(t, os.Remove(obstacle))
	require.NoError(t, n.checkFileStorage(t.Context()))
	require.Empty(t, problem())
	left, err := os.ReadDir(obstacle)
	require.NoError(t, err)
	require.Empty(t, left)
}
