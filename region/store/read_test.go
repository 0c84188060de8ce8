package store

import (
	"context"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// newTrimmedRoom returns a region whose log has trimmed a room's messages, but for the last one.
func newTrimmedRoom(t *testing.T, count int, text string) (site *testRegion, room event.Conv, ids []event.ID) {
	site = newTestRegion(t, "us-east", migratedDatabase(t))
	st := site.open()
	room = site.room("ann")
	for range count {
		ids = append(ids, site.say(room, "ann", text))
	}
	site.written(st)
	require.NoError(t, st.Close())

	last, err := site.ShardOf(room).LastRow(t.Context())
	require.NoError(t, err)
	site.do(room, &logpb.Command{TrimContent: &logpb.TrimContent{Upto: last, Before: math.MaxInt64}})
	return site, room, ids
}

// openEdge returns the store of a node that leads no shard, once it has prepared for reads. It connects through a proxy.
func (s *testRegion) openEdge(t *testing.T) (*Store, *silencer) {
	proxy := newSilencer(t, s.cfg.URL)
	st, err := Open(Config{URL: proxy.url, Region: s.cfg.Region, CheckInterval: time.Hour, Logger: s.cfg.Logger})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, st.Close()) })
	s.History.SetDatabase(st)
	st.Follow(s.Region, func(ctx context.Context, _ int) (<-chan struct{}, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	})

	const operations = 3 // the server's type, the claim, and the preparation
	require.Eventually(t, func() bool {
		stat := st.pool.Stat()
		return stat.AcquireCount() >= operations && stat.AcquiredConns() == 0
	}, time.Minute, time.Millisecond)
	return st, proxy
}

func TestFirstReadOfANodeNeedsNoPreparation(t *testing.T) {
	t.Parallel()
	site, room, ids := newTrimmedRoom(t, 2, "old")
	st, proxy := site.openEdge(t)

	before := proxy.requests.Load()
	found, err := st.Contents(t.Context(), room, ids[:1])
	require.NoError(t, err)
	require.Equal(t, "old", found[ids[0]].Stored.Text)
	require.LessOrEqual(t, proxy.requests.Load()-before, int64(2), "the read, and a ping if the connection was idle")
}

func TestPageReadsNoMoreContentThanItHolds(t *testing.T) {
	t.Parallel()
	const count, pageBytes = 100, 10 * event.MaxText
	text := strings.Repeat("x", event.MaxText)
	site, room, ids := newTrimmedRoom(t, count, text)
	_, proxy := site.openEdge(t)

	for _, isForward := range []bool{true, false} {
		var read []event.ID
		before := proxy.received.Load()
		q := history.Query{Forward: isForward, Limit: 500, Bytes: pageBytes}
		for page, err := range history.Pages(t.Context(), site.History.Page, room, q) {
			require.NoError(t, err)
			for _, e := range page.Events {
				if e.Text == text {
					read = append(read, e.ID())
				}
			}
		}

		require.ElementsMatch(t, ids, read)
		require.Less(t, proxy.received.Load()-before, int64(count*event.MaxText*5/4))
	}
}
