package hub

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestClientsAskOnceAfterAChangeThatWasNotDelivered(t *testing.T) {
	join := func(seq uint64) *event.Event {
		return &event.Event{Kind: event.KindJoin, Origin: "x.1", Seq: seq, Before: event.Cursor(nil).With("x.1", seq-1)}
	}
	var c roomChanges
	c.skip(join(2))
	require.Nil(t, c.add(join(5), &state.ConversationInfo{}, "x"))
	require.NotNil(t, c.add(join(6), &state.ConversationInfo{}, "x"))
}

func TestLeaveFromAnEarlierVersionHasNoEffect(t *testing.T) {
	c := roomChanges{others: event.Cursor(nil).With("x.1", 1)}
	withoutBefore := &event.Event{Kind: event.KindLeave, Origin: "x.1", Seq: 2}
	require.Nil(t, c.add(withoutBefore, &state.ConversationInfo{}, "x"))
}

func TestOnlyALocalRenameHasAnEffect(t *testing.T) {
	rename := &event.Event{Kind: event.KindRename, Origin: "x.1", Seq: 2, Before: event.Cursor(nil).With("x.1", 1)}
	require.NotNil(t, new(roomChanges).add(rename, nil, "x"))
	require.Nil(t, new(roomChanges).add(rename, nil, "y"))
	require.Nil(t, (&roomChanges{isUnknown: true}).add(rename, nil, "x"), "after missed rows")
}

func TestChangeOfAHomeDoesNotMakeClientsAsk(t *testing.T) {
	c := roomChanges{members: 3}
	c.skipMembers(&state.ConversationInfo{Members: 3, Joined: []string{"ann"}})
	require.False(t, c.hasUndelivered)
	c.skipMembers(&state.ConversationInfo{Members: 4, Joined: []string{"ben"}})
	require.True(t, c.hasUndelivered)
}
