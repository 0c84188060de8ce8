package notify

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// call records the start or the end of a video call from ann.
func (r *testRegion) call(conv event.Conv, id, kind string) event.ID {
	r.t.Helper()
	c := event.Call{Kind: kind, Video: true}
	x := &logpb.Event{Conv: conv[:], From: "ann", Key: c.Key(id), Kind: kind, Text: c.Text()}
	return r.do(conv, &logpb.Command{PostEvent: x})
}

func TestCallRingsOnceAndItsMissedCallReplacesTheRing(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	conv := r.conversation(event.ConvDM, "ann", "bob")
	r.startFirst()
	phone, own := r.subscribe("bob"), r.subscribe("ann")
	r.change(&logpb.NotificationChange{User: "bob", Level: "mentions"}) // a call is addressed to him

	start := r.call(conv, "c", event.KindCallStarted)
	ring := phone.Next()
	require.Equal(t, map[string]any{
		"conv": conv.String(), "event": start.String(), "title": "ann", "from": "ann", "sender": "ann",
		"text": "Incoming video call", "text_id": "push_incoming_video_call", "call": "ringing", "video": true,
	}, withoutKey(t, withoutOrder(t, ring)))
	require.Equal(t, "high", ring.Urgency)
	require.Equal(t, ringTime, ring.TTL)

	r.call(conv, "c", event.KindCallStarted)
	end := r.call(conv, "c", event.KindCallMissed)
	missed := phone.Next()
	require.Equal(t, map[string]any{
		"conv": conv.String(), "event": end.String(), "title": "ann", "from": "ann", "sender": "ann",
		"text": "Missed video call", "text_id": "push_missed_video_call", "call": "missed", "count": 1.0,
	}, withoutKey(t, withoutOrder(t, missed)))
	require.Equal(t, maxAge, missed.TTL)
	require.Zero(t, own.Received())
}

func TestCallRingsOnlyThoseWhoWantIt(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	r.cfg.HidesContent = true
	silent := []string{"muted", "quiet", "active", "ended"}
	convs := make(map[string]event.Conv)
	for _, user := range append(silent, "bob") {
		convs[user] = r.conversation(event.ConvDM, "ann", user)
	}
	phone := r.subscribe("bob")
	var received []func() int
	for _, user := range silent {
		received = append(received, r.subscribe(user).Received)
	}
	muted, minute := convs["muted"], uint32(time.Now().Unix()/60)
	r.change(&logpb.NotificationChange{User: "muted", Level: "none", Conv: muted[:]})
	quiet := &logpb.QuietHours{From: (minute - 60) % 1440, To: (minute + 60) % 1440, Zone: "UTC"}
	r.change(&logpb.NotificationChange{User: "quiet", Quiet: quiet})
	r.setActive("active", true)
	for _, user := range silent {
		r.call(convs[user], "c", event.KindCallStarted)
	}
	r.call(convs["ended"], "c", event.KindCallEnded)
	start := r.call(convs["bob"], "c", event.KindCallStarted)
	r.start()

	want := map[string]any{"conv": convs["bob"].String(), "event": start.String(), "call": "ringing"}
	require.Equal(t, want, withoutKey(t, withoutOrder(t, phone.Next())))
	for _, user := range silent { // a message in the same shard, which is decided after the ring
		marker := r.subscribe("ann")
		conv := convs[user]
		x := &logpb.Event{Conv: conv[:], From: user, Key: "k", Kind: event.KindMessage, Text: "later"}
		r.do(conv, &logpb.Command{PostEvent: x})
		marker.Next()
	}
	r.stop() // waits for the requests
	for i, count := range received {
		require.Zero(t, count(), silent[i])
	}
}

func TestRingIsNeitherLateNorReplacedByThePreviousMissedCall(t *testing.T) {
	t.Parallel()
	now, conv := time.Now(), event.Direct("ann", "bob")
	w := &worker{
		Notifier: &Notifier{cfg: Config{Delay: Delay, Now: func() time.Time { return now }}},
		convs:    make(map[event.Conv]*waitingConversation),
		rings:    make(map[readKey]ring),
	}
	at := func(kind string, age time.Duration) *event.Event {
		return &event.Event{Conv: conv, From: "ann", Kind: kind, Stamp: event.Stamp{TS: now.Add(-age).UnixMilli()}}
	}
	w.onMessageLocked(conv, arrival{at: now})
	w.onCallLocked(at(event.KindCallStarted, ringTime), now)
	require.Empty(t, w.rings)
	require.Equal(t, now.Add(Delay), w.convs[conv].checkAt)

	w.onCallLocked(at(event.KindCallStarted, 0), now)
	require.Len(t, w.rings, 1)
	require.WithinDuration(t, now.Add(ringTime), w.convs[conv].checkAt, time.Millisecond)
	w.onCallLocked(at(event.KindCallDeclined, 0), now)
	require.Equal(t, now.Add(Delay), w.convs[conv].checkAt)
}

func TestTheWebhookLearnsThatACallNoLongerRings(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	requests := r.useWebhook()
	conv := r.conversation(event.ConvDM, "ann", "bob")
	r.startFirst()
	for _, kind := range []string{event.KindAnswered, event.KindCallDeclined} {
		start := r.call(conv, kind, event.KindCallStarted)
		ring := <-requests
		require.Equal(t, "ringing", ring.body["call"])
		r.call(conv, kind, kind)
		stop := <-requests
		require.Equal(t, map[string]any{
			"user": "bob", "conv": conv.String(), "event": start.String(), "call": "stopped", "read": true,
		}, withoutKey(t, stop.body))
		require.NotEqual(t, ring.id, stop.id)
	}
}
