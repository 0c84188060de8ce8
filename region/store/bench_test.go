package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// BenchmarkWrite writes 20,000 messages from the log to PostgreSQL, one shard after the other. Then it makes
// PostgreSQL COPY the same rows into the emptied table, as the upper limit for any writer.
func BenchmarkWrite(b *testing.B) {
	const messages, rooms = 20_000, 100
	us := newTestRegion(b, "us-east", "")
	convs := make([]event.Conv, rooms)
	for i := range convs {
		convs[i] = us.room("ann", "ben")
	}
	var answered sync.WaitGroup
	answered.Add(messages)
	for i := range messages {
		conv := convs[i%rooms]
		cmd := &logpb.Command{PostEvent: &logpb.Event{Conv: conv[:], From: "ann", Key: fmt.Sprint("key-", i), Kind: event.KindMessage, Text: strings.Repeat("some text ", 10)}}
		require.NoError(b, us.ShardOf(conv).Append(b.Context(), cmd, func(r state.Result, err error) {
			if err != nil || r.Refusal != nil {
				b.Errorf("%+v, %v", r, err)
			}
			answered.Done()
		}))
	}
	answered.Wait()
	var writing, copying time.Duration
	for b.Loop() {
		us.cfg.URL = storetest.Database(b)
		migrate(b, us.cfg.URL)
		st, err := Open(us.cfg)
		require.NoError(b, err)
		_, err = st.position(b.Context(), 0) // connects
		require.NoError(b, err)
		start := time.Now()
		for i, sh := range us.Shards() {
			w := &writer{s: st, region: us.Region, number: i, shard: shard.Shard{Client: finite{sh}}, log: us.cfg.Logger, olderEventsAdded: make(chan struct{}, 1)}
			require.ErrorIs(b, w.follow(b.Context()), errEnd)
		}
		writing += time.Since(start)
		require.NoError(b, st.Close())
		copying += copyAgain(b, us.cfg.URL, messages+rooms)
	}
	all := float64(b.N * (messages + rooms))
	b.ReportMetric(all/writing.Seconds(), "rows/s")
	b.ReportMetric(all/copying.Seconds(), "COPY-rows/s")
	b.ReportMetric(copying.Seconds()/writing.Seconds(), "of-COPY")
}

// copyAgain empties the table of events, and returns how long a COPY of the same rows takes.
func copyAgain(b *testing.B, url string, rows int64) time.Duration {
	b.Helper()
	conn, err := pgx.Connect(b.Context(), url)
	require.NoError(b, err)
	defer func() { require.NoError(b, conn.Close(b.Context())) }()
	var data bytes.Buffer
	_, err = conn.PgConn().CopyTo(b.Context(), &data, "COPY (SELECT * FROM events) TO STDOUT")
	require.NoError(b, err)
	_, err = conn.Exec(b.Context(), "TRUNCATE events")
	require.NoError(b, err)
	start := time.Now()
	tag, err := conn.PgConn().CopyFrom(b.Context(), &data, "COPY events FROM STDIN")
	elapsed := time.Since(start)
	require.NoError(b, err)
	require.Equal(b, rows, tag.RowsAffected())
	return elapsed
}

// errEnd means that a finite shard has been read to its end.
var errEnd = errors.New("the end of the log")

// finite is a shard whose feeds fail at its end instead of waiting.
type finite struct{ shard.Shard }

func (f finite) Feed(ctx context.Context, after uint64, to string) (shard.Feed, error) {
	end, err := f.LastRow(ctx)
	if err != nil {
		return nil, err
	}
	feed, err := f.Shard.Feed(ctx, after, to)
	return &finiteFeed{Feed: feed, upto: after, end: end}, err
}

type finiteFeed struct {
	shard.Feed
	upto, end uint64
}

func (f *finiteFeed) Next(ctx context.Context) (commitlog.Batch, error) {
	if f.upto >= f.end {
		return commitlog.Batch{}, errEnd
	}
	b, err := f.Feed.Next(ctx)
	f.upto = b.Upto
	return b, err
}
