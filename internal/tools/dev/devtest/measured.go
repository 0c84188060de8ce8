package devtest

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// StartMeasured starts regions that write their measurements after a short time. It returns them with the
// secret for their tokens. way is the delay from one region to another.
func StartMeasured(t *testing.T, way time.Duration, cfg dev.Config) (*dev.Deployment, []byte) {
	t.Helper()
	cfg.Shards, cfg.MeasureInterval, cfg.Logger = 2, 50*time.Millisecond, slog.New(slog.DiscardHandler)
	var err error
	cfg.Delays, err = wan.Load(way.String(), cfg.Regions)
	require.NoError(t, err)

	d, err := dev.Start(t.Context(), cfg)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, d.Close()) })
	secret, err := auth.ReadSecret(d.SecretFile)
	require.NoError(t, err)

	parleytest.Until(t, func() string {
		if slices.ContainsFunc(d.Regions, func(r *dev.Region) bool { return !measures(t, r) }) {
			return "a region is not measuring its messages yet"
		}
		return ""
	})
	return d, secret
}

// measures reports whether every shard of a region is measured, whichever node leads it.
func measures(t *testing.T, r *dev.Region) bool {
	t.Helper()
	counted := 0
	for _, n := range r.Nodes {
		if n.Running.Cluster().SharedVersion() < state.Version {
			return false
		}
		for _, shard := range n.Running.Cluster().LocalShards() {
			if leader, err := shard.Leader(); err == nil {
				meta, err := leader.Meta()
				require.NoError(t, err)
				if meta.GetMeasured() > 0 {
					counted++
				}
			}
		}
	}
	return counted == len(r.Nodes[0].Running.Region().Shards())
}
