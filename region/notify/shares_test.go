package notify

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/pushtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// stall makes the requests for some browsers hang, without a timeout, until resume is called. Each is announced on arrived.
// It must be called before the Notifier starts.
func (r *testRegion) stall(browsers ...*pushtest.Browser) (arrived <-chan struct{}, resume func()) {
	return stallClient(r.cfg.Push.client.client, func(q *http.Request) bool {
		return slices.ContainsFunc(browsers, func(b *pushtest.Browser) bool { return q.URL.String() == b.Endpoint })
	})
}

// stallReads is stall for the webhook's requests about read conversations.
func (r *testRegion) stallReads() (arrived <-chan struct{}, resume func()) {
	return stallClient(r.cfg.Webhook.client, func(q *http.Request) bool {
		body, err := io.ReadAll(q.Body)
		q.Body = io.NopCloser(bytes.NewReader(body))
		return err == nil && bytes.Contains(body, []byte(`"read":true`))
	})
}

func stallClient(client *http.Client, isStalled func(*http.Request) bool) (arrived <-chan struct{}, resume func()) {
	requests, resumed := make(chan struct{}, 10_000), make(chan struct{})
	next := client.Transport
	client.Timeout, client.Transport = 0, roundTripper(func(q *http.Request) (*http.Response, error) {
		if isStalled(q) {
			requests <- struct{}{}
			<-resumed
		}
		return next.RoundTrip(q)
	})
	return requests, sync.OnceFunc(func() { close(resumed) })
}

// roomsOfOneShard creates rooms that the same worker serves.
func (r *testRegion) roomsOfOneShard(count int, users ...string) (rooms []event.Conv) {
	for len(rooms) < count {
		if room := r.conversation(event.ConvRoom, users...); room.Shard(len(r.Shards())) == 0 {
			rooms = append(rooms, room)
		}
	}
	return rooms
}

func TestDeadPushServiceDelaysNoOtherUser(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	var dead []*pushtest.Browser
	rooms := r.roomsOfOneShard(maxSends/state.MaxSubscriptions+2, "ann", "bob", "cyd")
	for range state.MaxSubscriptions {
		dead = append(dead, r.subscribe("cyd"))
	}
	phone := r.subscribe("bob")
	arrived, resume := r.stall(dead...)
	defer resume()
	r.startFirst()
	for _, room := range rooms {
		r.say(room, "cyd?", "cyd")
	}
	for range maxUserSends {
		<-arrived
	}
	var postponed []*logpb.Notice
	require.Eventually(t, func() bool {
		postponed, _ = r.Shards()[0].NoticesOf(t.Context(), "cyd")
		return len(postponed) == len(rooms)-maxUserTasks
	}, time.Minute, 10*time.Millisecond)
	r.say(event.Conv(postponed[0].GetConv()), "bob?", "bob")
	require.Equal(t, "bob?", phone.Next().Content["text"])
	require.Empty(t, arrived)

	resume()
	notified := make(map[any]bool)
	for range rooms {
		notified[dead[0].Next().Content["conv"]] = true
	}
	require.Len(t, notified, len(rooms), "no notification is lost or repeated")
}

func TestBacklogOfOneUserHidesNoDueNotice(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	room := r.roomsOfOneShard(1, "ann", "bob", "cyd")[0]
	requests := r.useWebhook()
	arrived, resume := r.stallReads()
	defer resume()
	r.startFirst()
	backlog := &logpb.Notices{} // of notifications to take back
	for i := range maxStep + maxUserTasks {
		conv := event.KeyedRoom("cyd", strconv.Itoa(i))
		backlog.Put = append(backlog.Put, &logpb.Notice{
			User:     "cyd",
			Conv:     conv[:],
			Due:      1,
			Notified: []*logpb.Pos{{Origin: "aa.1", Seq: 1}},
			Devices:  []string{correctionDevice},
		})
	}
	r.do(room, &logpb.Command{Notices: backlog})
	<-arrived
	r.do(room, &logpb.Command{Notices: &logpb.Notices{Review: []string{"cyd"}}}) // as after a change of her settings
	r.setQuiet("bob")
	r.say(room, "bob?", "bob")
	r.waitForNotice(room, "bob", func(n *logpb.Notice) bool { return n.GetDue() > 0 })
	r.ahead.Store(int64(time.Hour + time.Minute))
	require.Equal(t, "bob?", (<-requests).body["text"])
	waiting, err := r.Shards()[0].NoticesOf(t.Context(), "cyd")
	require.NoError(t, err)
	require.False(t, slices.ContainsFunc(waiting, func(n *logpb.Notice) bool { return n.GetDue() != 1 }), "the backlog is not written again")
}

func TestPostponedNotificationsAreTakenBack(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	rooms := r.roomsOfOneShard(maxUserTasks+2, "ann", "bob")
	requests := r.useWebhook()
	r.startFirst()
	var ids []event.ID
	for _, room := range rooms {
		ids = append(ids, r.say(room, "bob?", "bob"))
	}
	for _, room := range rooms {
		<-requests
		r.waitForNotice(room, "bob", func(n *logpb.Notice) bool { return n.GetDue() == 0 })
	}
	r.stop()
	arrived, resume := r.stallReads()
	defer resume()
	for i, room := range rooms {
		r.read(room, "bob", ids[i])
	}
	r.start()
	<-arrived
	require.Eventually(t, func() bool {
		notices, _ := r.Shards()[0].NoticesOf(t.Context(), "bob")
		return len(slices.DeleteFunc(notices, func(n *logpb.Notice) bool { return n.GetDue() == 0 })) == 2
	}, time.Minute, 10*time.Millisecond)
	resume()
	for range rooms {
		require.Equal(t, true, (<-requests).body["read"])
	}
}
