package screen

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestExpiredMessagesAreHiddenAndEndTheHistory(t *testing.T) {
	conv := event.NewRoom()
	message := func(seq uint64, ts int64) *event.Event {
		e := &event.Event{Conv: conv, Origin: "aa.1", Seq: seq, Stamp: event.Stamp{TS: ts}, Kind: event.KindMessage}
		e.From, e.Key = "ann", e.ID().String()
		return e
	}
	th := newConversation(conv)
	th.describe(&wire.Conversation{ID: conv, Kind: event.ConvRoom, RetentionDays: 30, ExpiredBefore: 100})
	th.addEarlierPage([]*event.Event{message(9, 100)}, true)
	require.False(t, th.hasFirstPage)
	th.addEarlierPage([]*event.Event{message(8, 99)}, true)
	require.True(t, th.hasFirstPage)
	require.Len(t, th.rows(), 1)
}
