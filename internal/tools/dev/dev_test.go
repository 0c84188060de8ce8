package dev

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// Data keeps the number of nodes from its bootstrap, also if only the log of a single node shows it.
func TestDevKeepsItsNumberOfNodes(t *testing.T) {
	dir := t.TempDir()
	for _, want := range []int{5, 3} {
		n, err := nodesPerRegion(dir, want)
		require.NoError(t, err)
		require.Equal(t, 5, n)
	}
	old := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(old, "us-east", "shard-0"), 0o700))
	n, err := nodesPerRegion(old, 3)
	require.NoError(t, err)
	require.Equal(t, 1, n)
}
