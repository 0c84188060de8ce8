package region

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/job"
)

// An upgrade may begin a sweep, long after the leader has finished the last one.
func TestLeaderSweepsAfterTheUpgradeIsFinalized(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var version atomic.Uint32
		version.Store(state.MinVersion)
		var sweeps atomic.Int32
		log := regiontest.OpenLog(t, commitlog.Config{
			Shards:        1,
			SharedVersion: version.Load,
			ObserveCommand: func(cmd *logpb.Command) {
				if cmd.GetIndexThreads() {
					sweeps.Add(1)
				}
			},
		})
		r, logger := New("aa", log.Set, nil), slog.New(slog.DiscardHandler)

		ctx, cancel := context.WithCancel(t.Context())
		var compacting sync.WaitGroup
		defer compacting.Wait()
		defer cancel()
		leads := func(context.Context, int) (<-chan struct{}, error) { return ctx.Done(), nil }
		jobs := &job.Runner{Leadership: leads, Logger: logger}
		compacting.Go(func() { r.Compactor.Run(ctx, jobs, func(int) uint64 { return 0 }) })
		sweepsInATick := func() bool {
			sweeps.Store(0)
			time.Sleep(compactInterval + time.Second) // virtual time
			return sweeps.Load() > 0
		}
		require.True(t, sweepsInATick())
		require.False(t, sweepsInATick())
		version.Store(state.Version)
		require.True(t, sweepsInATick())
	})
}
