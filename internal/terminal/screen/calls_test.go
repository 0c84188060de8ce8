package screen

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestCallsAreShownOnceAndMissedOnesAreUnread(t *testing.T) {
	conv := newConversation(event.Direct("ann", "bob"))
	for i, e := range []event.Event{
		{From: "ann", Key: "call/a/start", Kind: event.KindCallStarted, Text: "video"},
		{From: "ann", Key: "call/a/end", Kind: event.KindCallEnded, Text: "video 125"},
		{From: "bob", Key: "call/a/end", Kind: event.KindCallEnded, Text: "video 126"},
		{From: "ann", Key: "call/b/start", Kind: event.KindCallStarted, Text: "voice"},
		{From: "ann", Key: "call/b/end", Kind: event.KindCallMissed, Text: "voice"},
		{From: "ann", Key: "k", Kind: event.KindDelete, Ref: event.ID{Origin: "aa.1", Seq: 4}},
	} {
		e.Origin, e.Seq, e.Stamp = "aa.1", uint64(i+1), event.Stamp{TS: int64(i + 1)}
		conv.addDelivered(&e, "bob")
	}
	m := &model{}
	m.user = "bob"
	var texts []string
	for _, r := range rowsOf(conv.events) {
		texts = append(texts, m.callText(r.Event))
	}
	want := []string{"ann started a video call", "ann ended a video call after 2:05", "Missed voice call from ann"}
	require.Equal(t, want, texts)
	require.Equal(t, 1, conv.unread("bob"))
}
