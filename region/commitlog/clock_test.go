package commitlog

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestALeaderDoesNotStampEventsWithATimeThatTheClockHasJustJumpedTo(t *testing.T) {
	t.Parallel()
	var clock clock.Settable
	l, err := Open(t.Context(), Config{
		Region: "us-east", Dir: t.TempDir(), Shards: 1, SegmentBytes: segmentBytes, Now: clock.Now, Logger: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, l.Close()) }()
	require.NoError(t, l.WaitLeadership(t.Context()))
	id := room(t, l)
	stamped := func(key string) time.Time {
		r, err := shardOf(t, l, id).AppendSync(t.Context(), say(id, "ann", key, "hello"))
		require.NoError(t, err)
		return time.UnixMilli(r.Stamp.TS)
	}
	clock.Step(365 * 24 * time.Hour)
	require.WithinRange(t, stamped("a year ahead"), time.Now().Add(-time.Minute), time.Now())
	clock.Step(-365 * 24 * time.Hour)
	require.WithinRange(t, stamped("right again"), time.Now().Add(-time.Minute), time.Now())
}

func TestTracesIgnoreAJumpOfTheWallClock(t *testing.T) {
	t.Parallel()
	var clock clock.Settable
	l, err := Open(t.Context(), Config{
		Region: "us-east", Dir: t.TempDir(), Shards: 1, SegmentBytes: segmentBytes, Now: clock.Now,
		Logger: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, l.Close()) }()
	require.NoError(t, l.WaitLeadership(t.Context()))
	id := room(t, l)
	clock.Step(time.Hour)
	_, err = shardOf(t, l, id).AppendSync(t.Context(), say(id, "ann", "key", "hello"))
	require.NoError(t, err)

	feed, err := shardOf(t, l, id).Feed(0, "")
	require.NoError(t, err)
	defer feed.Close()
	for {
		batch, err := feed.Next(t.Context())
		require.NoError(t, err)
		for _, row := range batch.Rows {
			if added, ok := row.Change.(*state.EventAdded); ok && added.Event.Text == "hello" {
				require.WithinDuration(t, time.Now(), time.UnixMicro(added.Trace.GetAcceptedAt()), time.Minute)
				require.Less(t, added.Trace.GetCommit(), uint64(time.Minute.Microseconds()))
				return
			}
		}
	}
}
