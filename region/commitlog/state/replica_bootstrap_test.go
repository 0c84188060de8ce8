package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A new bootstrap on the state of a former log keeps that state. It numbers events from 1 under its new origin, and
// does not continue to read other logs from the former positions.
func TestRebootstrappedLogKeepsStateAndRenumbers(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.sites[0], rs.sites[1]
	room := aa.room("a0", "b0")
	first := aa.say(room, "a0", "first")
	aa.pull(bb, all, true)
	aa.save()
	aa.lose(0)

	again := aa.append(&logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "a0", Key: "first", Kind: event.KindMessage, Text: "text of first"}})[0]
	require.True(t, again.Dup)
	require.Equal(t, first, again.ID)
	require.Equal(t, event.ID{Origin: "aa.2", Seq: 1}, aa.say(room, "a0", "second"))
	p, err := aa.LinkPosition("bb")
	require.NoError(t, err)
	require.Empty(t, p.GetOrigin())
	refusal := aa.apply(&logpb.Entry{Replicated: &logpb.ReplicationBatch{Origin: bb.origin, Upto: 1}})[0].Refusal
	require.NotNil(t, refusal)
	require.Equal(t, coded.WrongPosition, refusal.Code)
}

func TestRegionsReconcileAfterLostLogs(t *testing.T) {
	interleave(t, "a region founded anew with the others at different positions", func(t *testing.T, aa, bb, cc, dd *testRegion) {
		room := aa.room("a0", "b0", "c0", "d0")
		aa.w.replicateAll(true)
		one := aa.say(room, "a0", "one")
		bb.pull(aa, all, true)
		cc.pull(aa, all, true)
		two := aa.say(room, "a0", "two")
		bb.pull(aa, all, true)
		aa.say(room, "a0", "nobody hears this")
		aa.lose(0)
		cc.say(room, "c0", "three")
		aa.w.replicateAll(true)
		for _, s := range []*testRegion{aa, bb, cc, dd} {
			for _, id := range []event.ID{one, two} {
				e, err := s.Event(room, id)
				require.NoError(t, err)
				require.NotNil(t, e, "%s in %s", id, s.region)
			}
		}
		require.Equal(t, event.ID{Origin: "aa.2", Seq: 1}, aa.say(room, "a0", "on"))
	})

	interleave(t, "a log recovered from an old copy while the others talk on", func(_ *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.room("a0", "b0")
		aa.save()
		aa.w.replicateAll(true)
		aa.say(room, "a0", "lost to aa")
		bb.pull(aa, all, true)
		bb.say(room, "b0", "said meanwhile")
		bb.add(room, "b0", "c0")
		aa.lose(0)
		cc.pull(bb, all, true)
		cc.say(room, "c0", "said by one whom aa does not know")
		aa.say(room, "a0", "said by one who knows nothing")
		aa.pull(cc, all, true)
	})

	interleave(t, "a region's own former events known to one other region only", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.room("a0", "b0", "c0")
		aa.w.replicateAll(true)
		only := aa.say(room, "a0", "only bb hears this")
		bb.pull(aa, all, true)
		aa.lose(0)
		cc.pull(aa, all, true) // aa has no events yet
		cc.pull(bb, all, true)
		aa.w.replicateAll(true)
		for _, s := range []*testRegion{aa, cc} {
			e, err := s.Event(room, only)
			require.NoError(t, err)
			require.NotNil(t, e, "in %s", s.region)
		}
	})

	interleave(t, "events are lost between those that a region has kept and those that others have", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0")
		aa.say(room, "a0", "kept")
		aa.save()
		lost := aa.say(room, "a0", "lost")
		aa.add(room, "a0", "b0")
		heard := aa.say(room, "a0", "heard")
		bb.pull(aa, all, true)
		aa.lose(0)
		aa.w.replicateAll(true)
		page, _, err := aa.Page(room, Query{Limit: 10})
		require.NoError(t, err)
		require.Equal(t, heard, page[len(page)-1].ID())
		require.False(t, aa.holds(&event.Event{Conv: room, Origin: lost.Origin, Seq: lost.Seq}))
	})

	interleave(t, "lost events turn up in a region that was cut off", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.room("a0", "c0")
		aa.save()
		found := aa.say(room, "a0", "only cc hears this")
		cc.pull(aa, all, true)
		aa.add(room, "a0", "b0")
		aa.say(room, "a0", "heard by bb")
		bb.pull(aa, all, true)
		aa.lose(0)
		aa.pull(bb, all, true)
		bb.pull(aa, all, true)
		require.False(t, aa.holds(&event.Event{Conv: room, Origin: found.Origin, Seq: found.Seq}))
		aa.w.replicateAll(true)
		require.True(t, aa.holds(&event.Event{Conv: room, Origin: found.Origin, Seq: found.Seq}))
	})

	interleave(t, "a message is deleted that a region holds again from a copy, and has nobody in the room", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0", "b0")
		id := aa.say(room, "a0", "secret")
		bb.pull(aa, all, true)
		bb.save()
		aa.remove(room, "a0", "b0")
		aa.refer(room, "a0", event.KindDelete, "delete", id)
		aa.w.replicateAll(true)
		bb.lose(0)
		bb.pull(aa, all, true)
		e, err := bb.Event(room, id)
		require.NoError(t, err)
		require.Empty(t, e.Text)
		convs, err := bb.Conversations("b0", 1)
		require.NoError(t, err)
		require.Empty(t, convs)
	})
}

// Reconcile returns its items in steps of limited size.
func TestReconcileIsSentInBoundedSteps(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.sites[0], rs.sites[1]
	var commands []*logpb.Command
	for i := range maxReconcileKeys + 10 {
		commands = append(commands, &logpb.Command{CreateConversation: membership(event.KeyedRoom("a0", fmt.Sprint(i)), "a0", "a0", "b0")})
	}
	aa.append(commands...)
	left := event.Conv(commands[0].GetCreateConversation().GetConv())
	id := aa.say(left, "a0", "secret")
	bb.pull(aa, 10*maxReconcileKeys, true)
	bb.save()
	aa.remove(left, "a0", "b0")
	aa.refer(left, "a0", event.KindDelete, "delete", id)
	bb.lose(0)
	_, next, err := aa.Reconcile("bb", nil)
	require.NoError(t, err)
	require.NotEmpty(t, next)
	rs.replicateAll(true)
	rs.check()
}
