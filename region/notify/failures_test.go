package notify

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/pushtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

type hookRequest struct {
	id   string
	body map[string]any
}

// useWebhook replaces Web Push by a webhook, and returns its requests.
func (r *testRegion) useWebhook() chan hookRequest {
	r.t.Helper()
	requests := make(chan hookRequest, 2*maxStep)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		x := hookRequest{id: request.Header.Get("webhook-id")}
		if err := json.NewDecoder(request.Body).Decode(&x.body); err != nil {
			r.t.Errorf("invalid request: %v", err)
		}
		requests <- x
	}))
	r.t.Cleanup(hook.Close)
	var err error
	r.cfg.Push = nil
	r.cfg.Webhook, err = NewWebhook(hook.URL, base64.StdEncoding.EncodeToString([]byte(strings.Repeat("k", 32))))
	require.NoError(r.t, err)
	return requests
}

func (r *testRegion) waitForNotice(conv event.Conv, user string, isWanted func(*logpb.Notice) bool) {
	r.t.Helper()
	require.Eventually(r.t, func() bool {
		notices, err := r.ShardOf(conv).NoticesOf(r.t.Context(), user)
		return err == nil && slices.ContainsFunc(notices, func(n *logpb.Notice) bool { return string(n.GetConv()) == string(conv[:]) && isWanted(n) })
	}, time.Minute, 10*time.Millisecond)
}

// setQuiet begins quiet hours that end in an hour.
func (r *testRegion) setQuiet(user string) {
	now := r.cfg.Now().UTC()
	minute := uint32(now.Hour()*60 + now.Minute())
	r.change(&logpb.NotificationChange{User: user, Quiet: &logpb.QuietHours{From: (minute + 1380) % 1440, To: (minute + 60) % 1440, Zone: "UTC"}})
}

func TestWebhookRequestsWithoutContentHaveTheirOwnIDs(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	r.cfg.HidesContent = true
	requests := r.useWebhook()
	conv := r.conversation(event.ConvDM, "ann", "bob")
	r.startFirst()
	ids := make(map[string]bool)
	for range 2 {
		id := r.say(conv, "hello")
		x := <-requests
		require.Equal(t, 1.0, x.body["count"])
		ids[x.id] = true
		r.waitForNotice(conv, "bob", func(*logpb.Notice) bool { return true })
		r.read(conv, "bob", id)
		x = <-requests
		require.Equal(t, true, x.body["read"])
		ids[x.id] = true
		require.Eventually(t, func() bool {
			notices, err := r.ShardOf(conv).NoticesOf(t.Context(), "bob")
			return err == nil && len(notices) == 0
		}, time.Minute, 10*time.Millisecond)
	}
	require.Len(t, ids, 4)
}

func TestNotificationFromBeforeQuietHoursIsTakenBack(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	requests := r.useWebhook()
	conv := r.conversation(event.ConvDM, "ann", "bob")
	r.startFirst()
	first := r.say(conv, "one")
	require.Equal(t, "one", (<-requests).body["text"])
	r.waitForNotice(conv, "bob", func(n *logpb.Notice) bool { return len(n.GetNotified()) > 0 })
	r.setQuiet("bob")
	second := r.say(conv, "two")
	r.waitForNotice(conv, "bob", func(n *logpb.Notice) bool { return n.GetDue() > 0 })
	r.read(conv, "bob", first) // the second is still to be notified of
	r.read(conv, "bob", second)
	require.Equal(t, true, (<-requests).body["read"])
}

func TestRetryAfterQuietHoursReachesOnlyTheFailedDevice(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	conv := r.conversation(event.ConvDM, "ann", "bob")
	r.startFirst()
	phone, laptop := r.subscribe("bob"), r.subscribe("bob")
	laptop.AnswerNext(pushtest.Answer{Status: http.StatusServiceUnavailable})
	r.say(conv, "one")
	phone.Next()
	r.waitForNotice(conv, "bob", func(n *logpb.Notice) bool { return n.GetAttempts() == 1 })
	r.setQuiet("bob")
	r.ahead.Store(int64(time.Minute))
	r.waitForNotice(conv, "bob", func(n *logpb.Notice) bool { return time.UnixMilli(n.GetDue()).Sub(r.cfg.Now()) > 30*time.Minute })
	r.ahead.Store(int64(time.Hour + time.Minute))
	require.Equal(t, "one", laptop.Next().Content["text"])
	r.waitForNotice(conv, "bob", func(n *logpb.Notice) bool { return n.GetDue() == 0 })
	require.Zero(t, phone.Received())
}

func TestMentionIsNotLostBehindManyMessages(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	room := r.conversation(event.ConvRoom, "ann", "bob")
	r.startFirst()
	phone := r.subscribe("bob")
	r.setQuiet("bob")
	r.say(room, "bob?", "bob")
	r.waitForNotice(room, "bob", func(n *logpb.Notice) bool { return n.GetDue() > 0 })
	for range MaxCount {
		r.say(room, "noise")
	}
	r.ahead.Store(int64(time.Hour + time.Minute))
	p := phone.Next()
	require.Equal(t, "bob?", p.Content["text"])
	require.Equal(t, 1.0, p.Content["count"])
}

func TestMentionFromBeforeALongCutNotifiesWhenItArrives(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	room := r.conversation(event.ConvRoom, "ann", "bob")
	r.startFirst()
	phone := r.subscribe("bob")
	const origin = "bb.1"
	items := make([]*logpb.ReplicationItem, 1+MaxCount)
	for i := range items {
		e := &event.Event{
			Conv: room, Origin: origin, Seq: uint64(i) + 1, Stamp: event.Stamp{TS: r.cfg.Now().Add(-time.Minute).UnixMilli()},
			From: "ann", Key: event.NewRoom().String(), Kind: event.KindMessage, Text: "noise",
		}
		if i == 0 {
			e.Stamp.TS, e.Text, e.Mentions = r.cfg.Now().Add(-time.Hour).UnixMilli(), "bob?", []string{"bob"}
		}
		items[i] = &logpb.ReplicationItem{Event: logpb.FromEvent(e)}
	}
	for _, batch := range []*logpb.ReplicationBatch{{Reconciliation: &logpb.Reconciliation{Done: true}}, {Upto: 1, Items: items}} {
		batch.Origin = origin
		r.replicate(room, batch)
	}
	p := phone.Next()
	require.Equal(t, "bob?", p.Content["text"])
	require.Equal(t, 1.0, p.Content["count"])
}

func TestHangingWebhookDoesNotDelayTheEndOfTheLeadership(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	r.useWebhook()
	w := newWorker(New(r.cfg, r.Region), 0, r.Shards()[0])
	for range maxUserSends {
		require.NoError(t, w.sends.TryAcquire("bob")) // requests without an answer
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	next := &logpb.Notice{User: "bob"}
	require.False(t, w.sendTo(ctx, &logpb.NotificationSettings{User: "bob"}, next, nil, content{}, false))
}

func TestGroupedNoticesCanBeStoredAgain(t *testing.T) {
	t.Parallel()
	all := []*logpb.Notice{{User: "a"}, {User: "b"}, {User: "c"}}
	for range 2 {
		grouped := groupNotices(all)
		require.Len(t, grouped, 1)
		require.Equal(t, []string{"b", "c"}, grouped[0].GetOthers())
	}
}
