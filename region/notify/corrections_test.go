package notify

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// relay receives bob's notifications by the webhook.
type relay struct {
	*testRegion
	requests chan hookRequest
	ids      map[string]bool
	failures atomic.Int32 // how many of the next requests arrive, but get an error as their response
}

// newRelay returns a relay whose region is not notifying yet.
func newRelay(r *testRegion) *relay {
	h := &relay{testRegion: r, requests: r.useWebhook(), ids: make(map[string]bool)}
	next := r.cfg.Webhook.client.Transport
	r.cfg.Webhook.client.Transport = roundTripper(func(q *http.Request) (*http.Response, error) {
		mustFail := h.failures.Add(-1) >= 0
		response, err := next.RoundTrip(q)
		if err == nil && mustFail {
			_ = response.Body.Close()
			return nil, io.ErrUnexpectedEOF
		}
		return response, err
	})
	return h
}

// startRelay returns a relay, and a room of ann and bob in another shard than his settings and his blocks of her.
func startRelay(t *testing.T) (*relay, event.Conv) {
	const shards = 3
	h := newRelay(newTestRegionWith(t, commitlog.Config{Shards: shards}))
	h.startFirst()
	for {
		room := h.conversation(event.ConvRoom, "ann", "bob", "cid")
		if n := room.Shard(shards); n != event.UserShard("bob", shards) && n != event.Direct("ann", "bob").Shard(shards) {
			return h, room
		}
	}
}

// summary returns "alert 2 text", "silent 2 text" or "withdrawn".
func (x hookRequest) summary() string {
	if x.body["read"] == true {
		return "withdrawn"
	}
	kind := map[any]string{nil: "alert", true: "silent"}[x.body["silent"]]
	return strings.TrimSpace(fmt.Sprint(kind, " ", x.body["count"], " ", cmp.Or(x.body["text"], "")))
}

// next returns the next request for bob.
func (h *relay) next() hookRequest {
	h.t.Helper()
	for deadline := time.After(parleytest.Patience); ; {
		select {
		case x := <-h.requests:
			if x.body["user"] == "bob" {
				return x
			}
		case <-deadline:
			require.FailNow(h.t, "the webhook got no request")
		}
	}
}

// expect requires that the next request has a summary, and an ID of its own.
func (h *relay) expect(want string) hookRequest {
	h.t.Helper()
	x := h.next()
	require.Equal(h.t, want, x.summary())
	require.False(h.t, h.ids[x.id], "a relay would ignore %q as a repetition", want)
	h.ids[x.id] = true
	return x
}

// expectRetry lets the time of a retry come, and requires that it repeats a request.
func (h *relay) expectRetry(conv event.Conv, first hookRequest) {
	h.t.Helper()
	h.waitForNotice(conv, "bob", func(n *logpb.Notice) bool { return n.GetAttempts() > 0 })
	h.ahead.Add(int64(time.Minute))
	again := h.next()
	require.Equal(h.t, []string{first.summary(), first.id}, []string{again.summary(), again.id})
}

// expectNothing requires that the rows up to now cause no further request for bob.
func (h *relay) expectNothing() {
	h.t.Helper()
	h.settle()
	for len(h.requests) > 0 {
		x := <-h.requests
		require.NotEqual(h.t, "bob", x.body["user"], x.summary())
	}
}

// settle waits until the workers have acted on all rows.
func (r *testRegion) settle() {
	r.t.Helper()
	require.Eventually(r.t, func() bool {
		for _, s := range append(r.Shards(), r.Shards()...) { // twice, because one shard can add a row to another
			last, _ := s.LastRow(r.t.Context())
			if p, err := s.ExportPosition(r.t.Context(), positionName); err != nil || p.GetRow() < last {
				return false
			}
		}
		return true
	}, time.Minute, 10*time.Millisecond)
}

// mention has ann mention bob, and expects his notification.
func (h *relay) mention(conv event.Conv, text string, count int) event.ID {
	h.t.Helper()
	id := h.say(conv, text, "bob")
	h.expect(fmt.Sprint("alert ", count, " ", text))
	return id
}

func (r *testRegion) remove(conv event.Conv, id event.ID) {
	r.t.Helper()
	e := &event.Event{Conv: conv, From: "ann", Key: event.NewRoom().String(), Kind: event.KindDelete, Ref: id}
	r.do(conv, &logpb.Command{PostEvent: logpb.FromEvent(e)})
}

func (r *testRegion) deleteRoom(room event.Conv) {
	change := &logpb.ConversationChange{Conv: room[:], By: "ann", Settings: []string{event.SettingDeleted}}
	r.do(room, &logpb.Command{ConfigureRoom: change})
}

func (r *testRegion) renameAnn() {
	profile := &logpb.Profile{User: "ann", Name: "Ann Lee", Ts: 1}
	regiontest.Execute(r.t, r.UserShard("ann"), &logpb.Command{PutProfile: profile})
}

func TestDeletionCorrectsAndThenWithdraws(t *testing.T) {
	t.Parallel()
	for name, remove := range map[string]func(*testRegion, event.Conv, event.ID){
		"author": (*testRegion).remove,
		"moderator": func(r *testRegion, conv event.Conv, id event.ID) {
			r.do(conv, &logpb.Command{DeleteMessage: &logpb.ConversationChange{Conv: conv[:], Event: logpb.FromID(id)}})
		},
		"erasure": func(r *testRegion, conv event.Conv, id event.ID) {
			x := &logpb.EraseEvents{Conv: conv[:], User: "ann", Events: logpb.FromIDs([]event.ID{id})}
			r.do(conv, &logpb.Command{EraseEvents: x})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, room := startRelay(t)
			one, two, three := h.mention(room, "one", 1), h.mention(room, "two", 2), h.mention(room, "three", 3)
			remove(h.testRegion, room, three)
			require.Equal(t, two.String(), h.expect("silent 2 two").body["event"])
			remove(h.testRegion, room, one)
			h.expect("silent 1 two")
			remove(h.testRegion, room, two)
			require.Equal(t, map[string]any{"user": "bob", "conv": room.String(), "read": true}, h.expect("withdrawn").body)
			h.expectNothing()
		})
	}
}

func TestExpiryWithdraws(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	steady := clock.NewSteady(now)
	h := newRelay(newTestRegionWith(t, commitlog.Config{Shards: 1, Now: now, StampClock: steady}))
	room := h.conversation(event.ConvRoom, "ann", "bob")
	h.do(room, &logpb.Command{SetRetention: &logpb.Retention{Days: 1}})
	h.startFirst()
	h.mention(room, "old", 1)

	ahead.Store(int64(3 * maxAge))
	steady.Confirm(now())
	h.do(room, &logpb.Command{AdvanceRetention: 3 * maxAge.Milliseconds()})
	h.do(room, &logpb.Command{ExpireEvents: [][]byte{room[:]}})
	h.expect("withdrawn")
}

func TestEditCorrectsOnlyWhatIsShown(t *testing.T) {
	t.Parallel()
	h, room := startRelay(t)
	one, two := h.mention(room, "one", 1), h.mention(room, "the password is 1234", 2)
	h.edit(room, one, "first", "bob")
	h.expectNothing()
	h.edit(room, two, "ask me", "bob")
	h.expect("silent 2 ask me")
	h.edit(room, two, "not for bob")
	h.expect("silent 1 first")
}

func TestLosingAConversationWithdraws(t *testing.T) {
	t.Parallel()
	removeBob := func(by string) func(*testRegion, event.Conv) {
		return func(r *testRegion, room event.Conv) {
			change := &logpb.ConversationChange{Conv: room[:], By: by, Members: []*logpb.Member{{User: "bob"}}}
			r.do(room, &logpb.Command{RemoveMembers: change})
		}
	}
	for name, lose := range map[string]func(*testRegion, event.Conv){
		"leaving":       removeBob("bob"),
		"being removed": removeBob("ann"),
		"deleted room":  (*testRegion).deleteRoom,
		"hidden room": func(r *testRegion, room event.Conv) { // another region may void the deletion
			r.replicate(room, &logpb.ReplicationBatch{Origin: "bb.1", Reconciliation: &logpb.Reconciliation{Done: true}})
			r.deleteRoom(room)
		},
		"deactivation": func(r *testRegion, room event.Conv) {
			r.do(room, &logpb.Command{PutAccount: &logpb.Account{User: "bob", Deactivated: time.Now().UnixMilli()}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, room := startRelay(t)
			h.mention(room, "secret", 1)
			lose(h.testRegion, room)
			h.expect("withdrawn")
			h.expectNothing()
		})
	}
}

func TestLeavingADirectConversationWithdraws(t *testing.T) {
	t.Parallel()
	h, _ := startRelay(t)
	conv := h.conversation(event.ConvDM, "ann", "bob")
	h.mention(conv, "hello", 1)
	h.do(conv, &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: conv[:], By: "bob", Kind: state.LeaveDM}})
	h.expect("withdrawn")
}

func TestAgeLimitsWhatNotifiesButNotTheCount(t *testing.T) {
	t.Parallel()
	h, room := startRelay(t)
	h.arrive(room, "bb.1", 25*time.Hour, "one", "two", "three")
	h.expectNothing()
	four := h.mention(room, "four", 4)

	h.ahead.Store(int64(25 * time.Hour))
	h.read(room, "bob", event.ID{Origin: "bb.1", Seq: 1})
	h.expect("silent 3 four")
	h.read(room, "bob", four)
	h.expect("silent 2 three")
}

func TestCountIncludesMessagesFarBehindTheLatest(t *testing.T) {
	t.Parallel()
	for level, want := range map[string]int{state.NotifyMentions: 4, state.NotifyAll: 6} {
		t.Run(level, func(t *testing.T) {
			t.Parallel()
			h := newRelay(newTestRegion(t))
			room := h.conversation(event.ConvRoom, "ann", "bob")
			h.change(&logpb.NotificationChange{User: "bob", Level: level})
			h.reply(room, "ann", "in his thread", h.post(event.Event{Conv: room, From: "bob", Text: "tea?"}))
			h.say(room, "to him", "bob")
			h.say(room, "to the room", event.MentionRoom)
			h.say(room, "to nobody")
			other := h.say(room, "another thread")
			for i := range MaxCount {
				h.reply(room, "ann", fmt.Sprint("noise ", i), other)
			}
			h.startFirst()
			h.next()
			h.settle()

			h.mention(room, "again", want)
			h.expectNothing()
		})
	}
}

func TestPartialReadsCorrectTheCount(t *testing.T) {
	t.Parallel()
	h, room := startRelay(t)
	one, two := h.mention(room, "one", 1), h.mention(room, "two", 2)
	reply := h.reply(room, "ann", "reply", one, "bob")
	h.expect("alert 3 reply")

	h.readRoom(room, "bob", one)
	h.expect("silent 2 reply")
	upto := logpb.FromIDs([]event.ID{reply})
	h.do(room, &logpb.Command{MarkThread: &logpb.MarkThread{Conv: room[:], User: "bob", Event: logpb.FromID(one), Upto: upto}})
	require.NotContains(t, h.expect("silent 1 two").body, "thread")
	h.start() // the next leader knows what was sent
	h.expectNothing()
	h.readRoom(room, "bob", two)
	h.expect("withdrawn")
}

func TestMutesAndBlocksCorrectTheCount(t *testing.T) {
	t.Parallel()
	h, room := startRelay(t)
	h.post(event.Event{Conv: room, From: "cid", Text: "from cid", Mentions: []string{"bob"}})
	h.expect("alert 1 from cid")
	h.mention(room, "from ann", 2)

	for range 2 { // the same content needs a new ID each time
		h.change(&logpb.NotificationChange{User: "bob", Conv: room[:], Level: state.NotifyNone})
		h.expect("withdrawn")
		h.change(&logpb.NotificationChange{User: "bob", Conv: room[:], Level: state.NotifyDefault})
		h.expect("silent 2 from ann")
	}

	direct := h.conversation(event.ConvDM, "ann", "bob")
	h.blockAnn("bob")
	h.expect("silent 1 from cid")
	h.do(direct, &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: direct[:], By: "bob", Kind: state.UnblockUser}})
	h.expect("silent 2 from cid")
	h.expectNothing()
}

func TestRetriesKeepTheirID(t *testing.T) {
	t.Parallel()
	h, room := startRelay(t)
	one := h.mention(room, "one", 1)

	h.failures.Store(1)
	two := h.say(room, "two", "bob")
	alert := h.expect("alert 2 two")
	h.renameAnn()
	h.expectRetry(room, alert)
	h.settle()

	for i, id := range []event.ID{two, one} {
		h.waitForNotice(room, "bob", func(n *logpb.Notice) bool { return n.GetDue() == 0 })
		h.failures.Store(1)
		h.remove(room, id)
		first := h.expect([]string{"silent 1 one", "withdrawn"}[i])
		h.settle()
		h.start()
		h.expectRetry(room, first)
	}
	h.expectNothing()
}

func TestRetryAfterADeletionHasANewID(t *testing.T) {
	t.Parallel()
	h, room := startRelay(t)
	h.mention(room, "one", 1)
	h.failures.Store(1)
	h.remove(room, h.mention(room, "two", 2))
	h.expect("silent 1 one")
	h.ahead.Store(int64(time.Minute))
	h.expect("alert 1 one") // its message_key tells the relay whether it has alerted
}

func TestCorrectionInQuietHoursRevealsNoNewMessage(t *testing.T) {
	t.Parallel()
	h, room := startRelay(t)
	h.mention(room, "one", 1)
	two := h.mention(room, "two", 2)
	h.setQuiet("bob")
	h.say(room, "three", "bob")
	h.waitForNotice(room, "bob", func(n *logpb.Notice) bool { return n.GetDue() > 0 })

	h.failures.Store(1)
	h.remove(room, two)
	h.expectRetry(room, h.expect("silent 1 one"))
	h.ahead.Add(int64(time.Hour))
	h.expect("alert 2 three")
}

func TestNotificationWaitsForTheWithdrawalBeforeIt(t *testing.T) {
	t.Parallel()
	h := newRelay(newTestRegion(t))
	room := h.conversation(event.ConvRoom, "ann", "bob", "cid")
	arrived, resume := h.stallReads()
	defer resume()
	h.startFirst()
	h.read(room, "bob", h.mention(room, "one", 1))
	<-arrived

	h.say(room, "two", "bob", "cid")
	require.Equal(t, "cid", (<-h.requests).body["user"])
	h.waitForNotice(room, "cid", func(*logpb.Notice) bool { return true })
	resume()
	h.expect("withdrawn")
	h.expect("alert 1 two")
}

func TestNotificationHasTheSendersUsername(t *testing.T) {
	t.Parallel()
	h, room := startRelay(t)
	h.renameAnn()
	h.say(room, "hello", "bob")
	body := h.next().body
	require.Equal(t, []any{"Ann Lee", "ann"}, []any{body["from"], body["sender"]})
}

func TestBrowsersGetOnlyTheCorrectionsOfDeletedText(t *testing.T) {
	t.Parallel()
	r := newTestRegion(t)
	room := r.conversation(event.ConvRoom, "ann", "bob")
	browser := r.subscribe("bob")
	r.startFirst()
	var ids []event.ID
	for _, text := range []string{"one", "two", "three"} {
		ids = append(ids, r.say(room, text, "bob"))
		browser.Next()
	}
	r.read(room, "bob", ids[0])
	r.edit(room, ids[2], "edited", "bob")
	r.settle()
	require.Zero(t, browser.Received())

	r.remove(room, ids[2])
	require.Equal(t, "silent 1 two", hookRequest{body: browser.Next().Content}.summary())
	r.deleteRoom(room)
	want := map[string]any{
		"conv": room.String(), "event": ids[1].String(), "silent": true,
		"text": "This message was deleted.", "text_id": "push_message_deleted",
	}
	require.Equal(t, want, withoutOrder(t, browser.Next()))
}

// The notice is from the standby, and its messages from a third region.
func TestNoticeThatPrecedesItsMessagesWaitsForThem(t *testing.T) {
	t.Parallel()
	h, room := startRelay(t)
	latest := &logpb.Pos{Origin: "cc.1", Seq: 2}
	h.do(room, &logpb.Command{Notices: &logpb.Notices{Review: []string{"bob"}, Put: []*logpb.Notice{{
		User: "bob", Conv: room[:], Notified: []*logpb.Pos{latest}, Latest: latest, Shown: &logpb.Shown{Message: latest, Count: 1},
	}}}})
	h.expectNothing()
	h.arrive(room, "cc.1", time.Minute, "one", "two")
	h.expect("silent 2 two")
}

// copyArrives replicates an earlier copy of a message, which turns the message here into a dup.
func (r *testRegion) copyArrives(e event.Event) {
	r.t.Helper()
	e.Origin, e.Seq, e.Stamp = "bb.1", 1, event.Stamp{TS: time.Now().Add(-time.Minute).UnixMilli()}
	r.replicate(e.Conv, &logpb.ReplicationBatch{Origin: e.Origin, Reconciliation: &logpb.Reconciliation{Done: true}})
	items := []*logpb.ReplicationItem{{Event: logpb.FromEvent(&e)}}
	r.replicate(e.Conv, &logpb.ReplicationBatch{Origin: e.Origin, Upto: 1, Items: items})
}

func TestEarlierCopyOfAMessageDoesNotNotifyAgain(t *testing.T) {
	t.Parallel()
	for name, isRead := range map[string]bool{"unread": false, "read": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, room := startRelay(t)
			e := event.Event{Conv: room, From: "ann", Key: "k", Kind: event.KindMessage, Text: "twice", Mentions: []string{"bob"}}
			dup := h.do(room, &logpb.Command{PostEvent: logpb.FromEvent(&e)})
			h.expect("alert 1 twice")
			if isRead {
				h.read(room, "bob", dup)
				h.expect("withdrawn")
			}

			h.copyArrives(e)
			h.expectNothing()
			if !isRead {
				h.remove(room, dup)
				h.expect("withdrawn")
			}
		})
	}
}
