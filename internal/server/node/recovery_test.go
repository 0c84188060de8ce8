package node

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
)

// A node that keeps the setting recovers its region once. It does so again only after a start without the setting.
func TestRecoverNodeRecoversOnce(t *testing.T) {
	c := &config.Config{Node: "us-east-1", DataDir: t.TempDir(), Recover: config.Recover{Node: "us-east-1", Backup: "s3://backups"}}
	start := func(flags Recovery) recovery {
		t.Helper()
		r, err := planRecovery(flags, c, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		return r
	}
	for range 2 {
		r := start(Recovery{})
		require.True(t, r.Requested, "the recovery has not succeeded yet")
		require.Equal(t, "s3://backups", r.Backup)
		require.NoError(t, r.recordDone())
		require.False(t, start(Recovery{}).Requested, "it has succeeded")
		require.True(t, start(Recovery{Requested: true}).Requested, "the command asks for another one")

		c.Recover.Node = "us-east-2"
		require.False(t, start(Recovery{}).Requested, "another node recovers the region")
		c.Recover.Node = "us-east-1"
	}
}
