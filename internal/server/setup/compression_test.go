package setup

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyNewInstallationsCompress(t *testing.T) {
	dir := t.TempDir()
	for _, n := range run(t, dir, "aa=127.0.0.1,127.0.0.2 bb=127.0.0.3").Nodes {
		require.True(t, n.Edge.Compression, n.Node)
		replace(t, n, "  compression: true", "")
	}
	for _, n := range run(t, dir, "aa=127.0.0.4 cc=127.0.0.5").Nodes {
		require.False(t, n.Edge.Compression, n.Node)
	}
}
