package export

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestBackfilledEventsAreNotExported(t *testing.T) {
	r, received := newTestRegion(t), newInbox(t)
	r.SetTargets([]Target{received.webhook("one", func(int) bool { return false })})
	r.begun("one")

	// An earlier log of this region has accepted the room's only message.
	room := event.NewRoom()
	heads := []*logpb.Pos{{Origin: "aa.earlier", Seq: 1}}
	snapshot := &logpb.ConversationSnapshot{
		Conv: room[:], Kind: event.ConvRoom, Heads: heads, Ts: 1,
		Memberships: []*logpb.Membership{{Member: &logpb.Member{User: "ann", Home: "aa", Role: event.RoleOwner}}},
	}
	for _, batch := range []*logpb.ReplicationBatch{
		{Reconciliation: &logpb.Reconciliation{Done: true}},
		{Upto: 1, Items: []*logpb.ReplicationItem{{Snapshot: snapshot}}},
	} {
		batch.Origin, batch.Shard = "bb.1", uint32(room.Shard(2))
		result, err := r.ShardOf(room).Replicate(t.Context(), batch)
		require.NoError(t, err)
		require.Nil(t, result.Refusal)
	}

	old := &logpb.Event{
		Conv: room[:], Origin: "aa.earlier", Seq: 1, Ts: 1, From: "ann", Key: "old", Kind: event.KindMessage, Text: "old",
	}
	r.do(room, &logpb.Command{Backfill: &logpb.Backfill{Conv: room[:], HistoryStart: heads, Events: []*logpb.Event{old}}})
	r.say(room, "new")
	received.expect(room, "message new")
}
