package link

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/shard"
)

// hungShard keeps a reader waiting until it is stopped.
type hungShard struct{ shard.Client }

func (hungShard) Query(ctx context.Context, _ shard.Query) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestReadingAheadOutlastsASlowPage(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		main := &reader{
			peer:   &peer{name: eu},
			region: region.New(us, shard.Set{{Client: hungShard{}}}, nil),
			log:    slog.New(slog.DiscardHandler),
		}
		l := &lookahead{ctx: t.Context()}
		l.keepRunning(main, nil)
		time.Sleep(5 * maxReadAhead) // virtual time
		require.True(t, l.isNeeded())

		start := time.Now()
		l.endFetch()
		l.running.Wait()
		require.Equal(t, maxReadAhead, time.Since(start))
	})
}
