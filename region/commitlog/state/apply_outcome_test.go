package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A request that is repeated after the loss of a leader returns its first outcome, whatever has happened in between,
// and changes nothing. A later request with the same content is a new one.
func TestRequestSentAgainGetsTheSameAnswer(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "a1", "b0")
	id := aa.say(room, "a0", "said")
	other := event.KeyedRoom("a1", "other")
	below := aa.room("a3")
	aa.say(below, "a3", "old")
	aa.add(below, "a3", "b0", "b1")
	rs.replicateAll(true)
	erase := &logpb.EraseEvents{Conv: room[:], User: "a0", Events: []*logpb.Pos{{Origin: id.Origin, Seq: id.Seq}}}

	for _, test := range []struct {
		name     string
		command  *logpb.Command
		between  func()
		opposite bool // between reverses the request, so that the next request applies again
	}{
		{"leave", &logpb.Command{RemoveMembers: membership(room, "a1", "a1")}, func() { aa.add(room, "a0", "a1") }, true},
		{"leave for good", &logpb.Command{RemoveMembers: membership(room, "a1", "a1")}, func() {}, false},
		{"add", &logpb.Command{AddMembers: membership(room, "a0", "a1")}, func() { aa.remove(room, "a1", "a1") }, true},
		{"remove", &logpb.Command{RemoveMembers: membership(room, "a0", "a1")}, func() { aa.add(room, "a0", "a1") }, true},
		{"create", &logpb.Command{CreateConversation: membership(other, "a1", "a1", "a2")}, func() { aa.remove(other, "a1", "a1") }, false},
		{"meet", &logpb.Command{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}}, func() {}, false},
		{"move", &logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", NextHome: "bb", Moves: 1}}, func() {
			aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", Moves: 2}})
		}, false},
		{"erase", &logpb.Command{EraseEvents: erase}, func() {}, false},
		{"mark", &logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "b0", Upto: logpb.FromCursor(event.Cursor{{Origin: aa.origin, Seq: 2}})}}, func() {
			aa.remove(room, "a0", "b0")
		}, false},
		{"release", &logpb.Command{TrimContent: &logpb.TrimContent{Upto: 1, Before: 2_000}}, func() {
			aa.do(&logpb.Command{TrimContent: &logpb.TrimContent{Upto: 4, Before: 2_000}})
		}, false},
		{"measured", &logpb.Command{Measurements: &logpb.Measurements{By: "aa-1", Rows: true, After: 0, Upto: 1}}, func() {}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.command.RequestId = []byte(test.name)
			first := aa.apply(&logpb.Entry{ReceivedAt: 1, Commands: []*logpb.Command{test.command}})
			require.Nil(t, first[0].Refusal)
			test.between()
			rows := len(aa.live)
			require.Equal(t, first, aa.apply(&logpb.Entry{ReceivedAt: 1, Commands: []*logpb.Command{test.command}}))
			require.Len(t, aa.live, rows, "it changes nothing")
			test.command.RequestId = []byte(test.name + "2")
			later := aa.apply(&logpb.Entry{ReceivedAt: 1, Commands: []*logpb.Command{test.command}})[0]
			require.Equal(t, test.opposite, !later.ID.IsZero(), "a later request is judged anew")
		})
	}

	// Regions backfill and drop older events in steps.
	bb.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "b0", Home: "bb"}})
	view, err := bb.Conversation(below)
	require.NoError(t, err)
	page, _, err := aa.Page(below, Query{Limit: 10, Upto: view.HistoryStart})
	require.NoError(t, err)
	fill := &logpb.Backfill{Conv: below[:], HistoryStart: logpb.FromCursor(view.HistoryStart), DroppedRow: view.DroppedRow}
	for _, e := range page {
		fill.Events = append(fill.Events, logpb.FromEvent(e))
	}
	aa.remove(below, "a3", "a3")
	bb.pull(aa, all, true)
	for _, step := range []struct {
		at      *testRegion
		command *logpb.Command
	}{
		{bb, &logpb.Command{RequestId: []byte("fill"), Backfill: fill}},
		{aa, &logpb.Command{RequestId: []byte("part"), DropReplica: &logpb.DropReplica{Conv: below[:], HistoryRegion: "bb", Upto: logpb.FromCursor(view.Head)}}},
	} {
		first := step.at.apply(&logpb.Entry{Commands: []*logpb.Command{step.command}})
		require.Nil(t, first[0].Refusal)
		require.Equal(t, first, step.at.apply(&logpb.Entry{Commands: []*logpb.Command{step.command}}))
	}
}

// A user whose client repeats a leave gets a successful answer. Other users learn nothing.
func TestLeavingTwiceSucceeds(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0", "a1")
	aa.remove(room, "a1", "a1")
	require.True(t, aa.remove(room, "a1", "a1").IsZero())
	require.Equal(t, coded.NotFound, aa.append(&logpb.Command{RemoveMembers: membership(room, "a2", "a2")})[0].Refusal.Code)
	require.Equal(t, coded.NotFound, aa.append(&logpb.Command{RemoveMembers: membership(room, "a1", "a0")})[0].Refusal.Code)
}

// Outcomes are kept for some minutes, and up to a maximum number.
func TestOutcomesExpire(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	for i := range 10 {
		aa.clock += outcomeBucketSpan + 1
		aa.do(&logpb.Command{RequestId: []byte{byte(i)}, RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}})
	}
	kept := 0
	require.NoError(t, aa.scan([]byte{tableOutcome}, []byte{tableOutcome + 1}, func(_, _ []byte) (bool, error) {
		kept++
		return true, nil
	}))
	require.Equal(t, 2, kept)
}
