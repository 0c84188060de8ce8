package notify

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/pushtest"
	"github.com/parley-chat/parley/region/event"
)

// withoutOrder checks that a push has an order, and returns the rest of its content.
func withoutOrder(t *testing.T, p pushtest.Push) map[string]any {
	t.Helper()
	require.NotEmpty(t, p.Content["order"])
	delete(p.Content, "order")
	return p.Content
}

func TestLaterPushHasALaterOrderAlthoughEachLeaderHasASlowerClock(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	conv := r.conversation(event.ConvDM, "ann", "bob")
	r.startFirst()
	phone := r.subscribe("bob")
	last := ""
	expect := func(text string) {
		t.Helper()
		content := phone.Next().Content
		require.Equal(t, text, content["text"])
		require.Greater(t, content["order"], last, text)
		last = content["order"].(string)

		r.settle()
		r.ahead.Add(-int64(time.Minute))
		r.start()
	}

	one := r.say(conv, "one")
	expect("one")
	two := r.say(conv, "two")
	expect("two")
	r.remove(conv, two)
	expect("one")
	r.remove(conv, one) // and with it the notice
	expect("This message was deleted.")
	r.call(conv, "c", event.KindCallStarted)
	expect("Incoming video call")
	r.call(conv, "c", event.KindCallMissed)
	expect("Missed video call")
}

func TestMessageFromAPartitionHasALaterOrderAlthoughItsStampIsEarlier(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	room := r.conversation(event.ConvRoom, "ann", "bob")
	r.startFirst()
	phone := r.subscribe("bob")
	r.say(room, "here", "bob")
	first := phone.Next().Content

	r.arrive(room, "bb.1", time.Hour, "late")
	second := phone.Next().Content
	require.Equal(t, "late", second["text"])
	require.Greater(t, second["order"], first["order"])
}
