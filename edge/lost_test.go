package edge

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// If events of another region's log are lost for good, a client still sees a sequence without gaps: live, after a
// reconnect, and in pages.
func TestLostEventsLeaveNoHole(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ann.send(&wire.Create{ID: 2, Kind: event.ConvRoom, Name: "a room"})
	room := answer[*wire.Conversation](ann, 2).ID
	next[*wire.Event](ann) // her own join

	log := n.server.cfg.Region.ShardOf(room)
	take := func(items ...*logpb.ReplicationItem) {
		r, err := log.Replicate(t.Context(), &logpb.ReplicationBatch{Origin: "eu-west.1", Items: items, Reconciliation: &logpb.Reconciliation{}})
		require.NoError(t, err)
		require.Nil(t, r.Refusal)
	}
	said := func(seq uint64) *logpb.ReplicationItem {
		return &logpb.ReplicationItem{Event: &logpb.Event{Conv: room[:], Origin: "eu-west.1", Seq: seq, Ts: 1_000 * int64(seq), From: "ben", Key: fmt.Sprint(seq), Kind: event.KindMessage}}
	}
	lost := func(upto uint64) *logpb.ReplicationItem {
		return &logpb.ReplicationItem{Lost: &logpb.LostEvents{Conv: room[:], Heads: []*logpb.Pos{{Origin: "eu-west.1", Seq: upto}}}}
	}
	take(said(1))
	require.Equal(t, uint64(1), next[*wire.Event](ann).Event.Seq)
	take(lost(3), said(4), lost(6))

	kinds := []string{event.KindLost, event.KindLost, event.KindMessage}
	for i, kind := range kinds {
		e := next[*wire.Event](ann).Event
		require.Equal(t, event.ID{Origin: "eu-west.1", Seq: uint64(i + 2)}, e.ID())
		require.Equal(t, kind, e.Kind)
	}

	again, w := n.connect("ann", wire.ConvCursor{Conv: room, Cursor: event.Cursor{{Origin: "eu-west.1", Seq: 1}}})
	seen, stamp := event.Cursor{{Origin: "eu-west.1", Seq: 1}}, event.Stamp{}
	for !seen.Covers(w.Conversations[0].Head) {
		e := next[*wire.Event](again).Event
		require.Equal(t, seen.Get(e.Origin)+1, e.Seq)
		if e.Origin == "eu-west.1" {
			require.Positive(t, e.Stamp.Compare(stamp))
			stamp = e.Stamp
		}
		seen = seen.With(e.Origin, e.Seq)
	}

	var page []uint64
	for after, more := (event.Cursor{{Origin: "eu-west.1", Seq: 1}}), true; more; {
		again.id++
		again.send(&wire.History{ID: again.id, Conv: room, Onward: true, After: after, Limit: 2})
		p := answer[*wire.Page](again, again.id)
		for _, e := range p.Events {
			after = after.With(e.Origin, e.Seq)
			if e.Origin == "eu-west.1" {
				page = append(page, e.Seq)
			}
		}
		more = p.More
	}
	require.Equal(t, []uint64{2, 3, 4, 5, 6}, page)
}
