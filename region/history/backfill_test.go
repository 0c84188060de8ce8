package history_test

import (
	"context"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// regionsWithLostLog has two regions: bb, which has lost its log, and cc, which has all events.
type regionsWithLostLog struct {
	peers.Links
	said *event.Event
}

func (*regionsWithLostLog) Names() []string { return []string{"bb", "cc"} }

func (*regionsWithLostLog) Info(string) peers.Info { return peers.Info{} }

func (f *regionsWithLostLog) Conn(at string) (grpc.ClientConnInterface, error) {
	return servePages(at, f.Page)
}

func (f *regionsWithLostLog) Page(_ context.Context, at string, _ event.Conv, _ history.Request) (history.Page, error) {
	if at == "bb" {
		return history.Page{}, nil
	}
	return history.Page{Events: []*event.Event{f.said}}, nil
}

// Events that the history region lacks are not lost if another region has them.
func TestBackfillAsksAllRegions(t *testing.T) {
	sh, room := regiontest.Open(t, 1, nil)[0], event.NewRoom()
	e := &event.Event{
		Conv:   room,
		Origin: "bb.1",
		Seq:    1,
		Stamp:  event.Stamp{TS: 1},
		From:   "ann",
		Key:    "one",
		Kind:   event.KindMessage,
		Text:   "one",
	}
	take := func(batch *logpb.ReplicationBatch) {
		batch.Origin = "bb.2"
		r, err := sh.Replicate(t.Context(), batch)
		require.NoError(t, err)
		require.Nil(t, r.Refusal)
	}
	take(&logpb.ReplicationBatch{Reconciliation: &logpb.Reconciliation{Done: true}})
	take(&logpb.ReplicationBatch{Upto: 1, Items: []*logpb.ReplicationItem{{
		Envelope: state.RecordItem(&logpb.UserHome{User: "ann", Home: "aa", Moves: 2}).GetEnvelope(),
	}, {Snapshot: &logpb.ConversationSnapshot{
		Conv: room[:], Kind: event.ConvRoom, Heads: []*logpb.Pos{{Origin: "bb.1", Seq: 1}}, Ts: 1,
		Memberships: []*logpb.Membership{{
			Member: &logpb.Member{User: "ann", Home: "bb", Role: event.RoleOwner}, Origin: "bb.1",
		}},
	}}}})
	feed, err := sh.Feed(t.Context(), 0, "")
	require.NoError(t, err)
	defer feed.Close()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		leads := func(ctx context.Context, _ int) (<-chan struct{}, error) { return make(chan struct{}), ctx.Err() }
		r := region.New("aa", []shard.Shard{sh}, &regionsWithLostLog{said: e})
		r.History.Backfill(ctx, &job.Runner{Leadership: leads, Logger: slog.New(slog.DiscardHandler)})
	}()
	defer func() { cancel(); <-done }()
	for filled := false; !filled; {
		_, err := feed.Next(t.Context())
		require.NoError(t, err)
		view, err := sh.Conversation(t.Context(), room)
		require.NoError(t, err)
		filled = len(view.HistoryStart) == 0
	}
	have, err := sh.Event(t.Context(), room, e.ID())
	require.NoError(t, err)
	require.NotNil(t, have)
}

// servePages returns the connection to a region that responds to requests for pages.
func servePages(
	at string, read func(context.Context, string, event.Conv, history.Request) (history.Page, error),
) (grpc.ClientConnInterface, error) {
	answer := func(ctx context.Context, conv event.Conv, q history.Request) (history.Page, error) {
		return read(ctx, at, conv, q)
	}
	return regiontest.Answer(func(ctx context.Context, q *querypb.PageRequest) (*querypb.PageReply, error) {
		return history.ServePage(ctx, q, answer)
	})
}
