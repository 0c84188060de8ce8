package homes_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// next is the region to which a user moves. It replicates some events later than the former home, and has written an
// event that has not arrived there yet.
type next struct {
	peers.Links
	of   shard.Shard
	say  func() // makes the event arrive
	late int    // number of times that it still reports missing events
	away bool   // it does not answer
}

func (*next) Names() []string { return []string{"bb"} }

func (n *next) LastRows(context.Context, string) ([]uint64, error) {
	if n.say != nil {
		n.say()
		n.say = nil
	}
	return []uint64{1}, nil
}

func (n *next) Conn(string) (grpc.ClientConnInterface, error) { return regiontest.Answer(n.progress) }

func (n *next) progress(ctx context.Context, q *querypb.ArrivedRequest) (*querypb.ArrivedReply, error) {
	if n.away {
		return nil, fmt.Errorf("%w: region bb cannot be reached", shard.ErrUnavailable)
	}
	reply := &querypb.ArrivedReply{HomeApplied: true}
	for _, conv := range q.GetConvs() {
		view, err := n.of.Conversation(ctx, shard.ToConv(conv))
		if err != nil {
			return nil, err
		}
		heads := view.Head
		if n.late > 0 {
			n.late--
			heads = heads[:1]
		}
		reply.Complete = append(reply.Complete, &querypb.CompleteConversation{Conv: conv, Heads: logpb.FromCursor(heads)})
	}
	return reply, nil
}

// A move leaves nothing in the former home region, including events that arrive during the move. While the next home is
// away, it says so.
func TestMoveLeavesNothingInTheFormerRegion(t *testing.T) {
	sh, room := regiontest.Open(t, 1, nil)[0], event.NewRoom()
	take := func(batch *logpb.ReplicationBatch) {
		batch.Origin = "bb.1"
		r, err := sh.Replicate(t.Context(), batch)
		require.NoError(t, err)
		require.Nil(t, r.Refusal)
	}
	take(&logpb.ReplicationBatch{Reconciliation: &logpb.Reconciliation{Done: true}})
	regiontest.Execute(t, sh, &logpb.Command{RegisterUser: &logpb.UserHome{User: "ann", Home: "aa"}})
	regiontest.Execute(t, sh, &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv:    room[:],
		By:      "ann",
		Kind:    event.ConvRoom,
		Members: []*logpb.Member{{User: "ann", Home: "aa"}, {User: "ben", Home: "bb"}},
	}})
	others := &next{of: sh, late: 1, away: true, say: func() {
		e := &event.Event{
			Conv:   room,
			Origin: "bb.1",
			Seq:    1,
			Stamp:  event.Stamp{TS: 1},
			From:   "ben",
			Key:    "late",
			Kind:   event.KindMessage,
			Text:   "late",
		}
		take(&logpb.ReplicationBatch{
			Upto: 1, Items: []*logpb.ReplicationItem{{Event: logpb.FromEvent(e), Destinations: []string{"aa"}}},
		})
	}}
	r := region.New("aa", []shard.Shard{sh}, others)
	require.NoError(t, r.Moves.MoveUser(t.Context(), "ann", "bb", func(s homes.Stage) {
		if s.IsWaiting() {
			require.Equal(t, homes.Stage("waiting: region bb cannot be reached"), s)
			others.away = false
		}
	}))
	if others.say != nil {
		others.say()
	}
	view, err := sh.Conversation(t.Context(), room)
	require.NoError(t, err)
	require.Equal(t, "aa."+view.HistoryStart[0].Origin[3:]+":1,bb.1:1", view.HistoryStart.String())
	require.Equal(t, view.Head, view.HistoryStart)
}
