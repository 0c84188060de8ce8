package notify

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestCallRingsAfterThreePeopleHaveSentEightMessagesEach(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	r.startFirst()
	phone := r.subscribe("bob")
	for _, from := range []string{"ann", "cid", "dan"} {
		conv := r.conversation(event.ConvDM, from, "bob")
		for i := range 8 {
			text := fmt.Sprint(from, i)
			r.post(event.Event{Conv: conv, From: from, Text: text})
			require.Equal(t, text, phone.Next().Content["text"])
		}
	}

	r.call(event.Direct("ann", "bob"), "c", event.KindCallStarted)
	require.Equal(t, callRinging, phone.Next().Content["call"])
}

// With a topic, the corrections of only four conversations would wait for the browser.
func TestDeletedTextsLeaveABrowserThatWasOffline(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	r.startFirst()
	phone := r.subscribe("bob")
	messages := make(map[event.Conv]event.ID)
	for range 5 {
		room := r.conversation(event.ConvRoom, "ann", "bob")
		messages[room] = r.say(room, "secret", "bob")
		phone.Next()
		r.waitForNotice(room, "bob", func(*logpb.Notice) bool { return true })
	}

	phone.SetOffline(true)
	for room, id := range messages {
		r.remove(room, id)
	}
	r.settle()
	require.Zero(t, phone.Received())

	phone.SetOffline(false)
	require.Equal(t, len(messages), phone.Received())
	for range messages {
		require.Equal(t, "This message was deleted.", phone.Next().Content["text"])
	}
}
