package export

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// testRegion is a region with one node and two shards.
type testRegion struct {
	*region.Region
	t   testing.TB
	log *regiontest.Log
	*Exporter
}

func newTestRegion(t testing.TB) *testRegion {
	t.Helper()
	l := regiontest.OpenLog(t, commitlog.Config{Shards: 2})
	r := &testRegion{t: t, log: l, Region: region.New("aa", l.Set, nil)}
	r.restart()
	t.Cleanup(func() { r.Exporter.Close() })
	return r
}

// restart replaces the Exporter, as the start of a node does.
func (r *testRegion) restart(targets ...Target) {
	if r.Exporter != nil {
		r.Exporter.Close()
	}
	r.Exporter = New(Config{
		Node: "aa-1", AppendEvent: func(dst []byte, e *event.Event) []byte { return fmt.Appendf(dst, "%q", e.Text) }, Logger: slog.New(slog.NewTextHandler(r.t.Output(), nil)),
	}, r.Region, r.log.Leads)
	r.SetTargets(targets)
}

// begun waits until the log knows all targets.
func (r *testRegion) begun(targets ...string) {
	r.t.Helper()
	for _, shard := range r.Shards() {
		for _, target := range targets {
			for p := (*logpb.ExportPosition)(nil); p == nil; {
				var err error
				p, err = shard.ExportPosition(r.t.Context(), target)
				require.NoError(r.t, err)
			}
		}
	}
}

func (r *testRegion) do(conv event.Conv, cmd *logpb.Command) event.ID {
	r.t.Helper()
	return regiontest.Execute(r.t, r.ShardOf(conv), cmd)
}

// room creates a room of ann, and returns what receivers get of that.
func (r *testRegion) room() (event.Conv, string) {
	r.t.Helper()
	conv := event.NewRoom()
	r.do(conv, &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: conv[:], By: "ann", Kind: event.ConvRoom, Name: "a room", Members: []*logpb.Member{{User: "ann", Home: "aa", Role: event.RoleOwner}},
	}})
	return conv, "join ann"
}

func (r *testRegion) say(conv event.Conv, text string) event.ID {
	r.t.Helper()
	return r.do(conv, &logpb.Command{PostEvent: &logpb.Event{Conv: conv[:], From: "ann", Key: event.NewRoom().String(), Kind: event.KindMessage, Text: text}})
}

// replicate writes the first event of region bb.
func (r *testRegion) replicate(conv event.Conv, e *logpb.Event) {
	r.t.Helper()
	shard := uint32(conv.Shard(len(r.Shards())))
	for _, batch := range []*logpb.ReplicationBatch{{Reconciliation: &logpb.Reconciliation{Done: true}}, {Upto: 1, Items: []*logpb.ReplicationItem{{Event: e}}}} {
		batch.Origin, batch.Shard = e.GetOrigin(), shard
		result, err := r.ShardOf(conv).Replicate(r.t.Context(), batch)
		require.NoError(r.t, err)
		require.Nil(r.t, result.Refusal)
	}
}

// inbox has the events that a target has received, without repeated ones.
type inbox struct {
	t       testing.TB
	mu      sync.Mutex
	ids     map[string]bool
	events  map[string][]string // the kind and the text, by conversation
	total   int                 // with repeated ones
	arrived chan struct{}
}

func newInbox(t testing.TB) *inbox {
	return &inbox{t: t, ids: make(map[string]bool), events: make(map[string][]string), arrived: make(chan struct{}, 1)}
}

func (b *inbox) add(events ...cloudEvent) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, e := range events {
		b.total++
		if id := e.Source + " " + e.ID; !b.ids[id] {
			b.ids[id] = true
			var text string
			if e.Type == typePrefix+kindExpired {
				e.Data = strconv.AppendQuote(nil, string(e.Data))
			}
			if err := json.Unmarshal(e.Data, &text); err != nil || e.SpecVersion != "1.0" || e.Source != "/regions/aa" {
				b.t.Errorf("invalid event: %+v", e)
			}
			b.events[e.Subject] = append(b.events[e.Subject], strings.TrimPrefix(e.Type, typePrefix)+" "+text)
		}
	}
	select {
	case b.arrived <- struct{}{}:
	default:
	}
}

// expect waits for as many events of a conversation, and compares them.
func (b *inbox) expect(conv event.Conv, want ...string) {
	b.t.Helper()
	for {
		b.mu.Lock()
		got := b.events[conv.String()]
		b.mu.Unlock()
		if len(got) >= len(want) {
			require.Equal(b.t, want, got)
			return
		}
		select {
		case <-b.arrived:
		case <-b.t.Context().Done():
			require.Equal(b.t, want, got)
		}
	}
}

// testKey signs the requests of the tests.
const testKey = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"

// webhookTarget returns a webhook whose answers refuse decides.
func (b *inbox) webhook(name string, refuse func(request int) bool) Target {
	key, err := webhooks.NewWebhook(testKey)
	require.NoError(b.t, err)
	requests := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		var events []cloudEvent
		if err != nil || key.Verify(body, r.Header) != nil || json.Unmarshal(body, &events) != nil {
			b.t.Errorf("invalid request: %s", body)
		}
		b.mu.Lock()
		requests++
		n := requests
		b.mu.Unlock()
		if refuse(n) {
			http.Error(w, "busy", http.StatusServiceUnavailable)
			return
		}
		b.add(events...)
	}))
	b.t.Cleanup(server.Close)
	return Target{Name: name, URL: server.URL, Secret: testKey}
}

// Each target gets all events of this region, and no other, in the order of their conversation, whichever requests fail, while other
// targets come and go, and while the node restarts.
func TestWebhooksGetAllEventsInOrder(t *testing.T) {
	r := newTestRegion(t)
	early, _ := r.room()
	r.say(early, "before the target")
	first, second := newInbox(t), newInbox(t)
	one := first.webhook("one", func(request int) bool { return request%3 == 1 })
	two := second.webhook("two", func(int) bool { return false })
	r.SetTargets([]Target{one})
	r.begun("one")
	room, joined := r.room()
	want := []string{joined}
	say := func() {
		for range 20 {
			text := fmt.Sprint(len(want))
			r.say(room, text)
			want = append(want, "message "+text)
		}
	}
	say()
	r.SetTargets([]Target{one, two})
	r.begun("two")
	since := len(want)
	say()
	second.expect(room, want[since:]...)
	r.SetTargets([]Target{one})
	say()
	r.do(room, &logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "ann", Key: "twice", Kind: event.KindMessage, Text: "twice"}})
	want = append(want, "message twice", "dup ")
	first.expect(room, want[:len(want)-1]...)
	r.replicate(room, &logpb.Event{Conv: room[:], Origin: "bb.1", Seq: 1, Ts: 1, From: "ann", Key: "twice", Kind: event.KindMessage, Text: "twice"}) // bb exports it
	first.expect(room, want...)
	r.restart()
	say()
	secret := r.say(room, "secret")
	r.restart(one, two)
	want = append(want, "message secret", "delete ")
	r.do(room, &logpb.Command{EraseEvents: &logpb.EraseEvents{Conv: room[:], User: "ann", Events: []*logpb.Pos{{Origin: secret.Origin, Seq: secret.Seq}}}})
	first.expectErased(room, want)
	second.expectErased(room, want[since:])
	require.NotContains(t, first.events, early.String())
}

// expectErased is expect for events of which the last but one is deleted: it may have been sent with its text or after it
// was erased.
func (b *inbox) expectErased(conv event.Conv, want []string) {
	b.t.Helper()
	for complete := false; !complete; {
		b.mu.Lock()
		got := b.events[conv.String()]
		if complete = len(got) >= len(want); complete && got[len(want)-2] == "message " {
			got[len(want)-2] = want[len(want)-2]
		}
		b.mu.Unlock()
		if !complete {
			<-b.arrived
		}
	}
	b.expect(conv, want...)
}

// A target that was away for longer than the log keeps its rows gets the events from the conversations.
func TestFailingTargetKeepsItsErrorDuringARetry(t *testing.T) {
	r, received := newTestRegion(t), newInbox(t)
	var requests atomic.Int32
	retrying, checked := make(chan struct{}), make(chan struct{})
	r.SetTargets([]Target{received.webhook("one", func(int) bool {
		n := requests.Add(1)
		if n == 2 {
			close(retrying)
			<-checked
		}
		return n == 1
	})})
	r.begun("one")
	room, joined := r.room()
	<-retrying
	during := r.Backlogs(t.Context(), room.Shard(2))
	close(checked)
	require.Error(t, during[0].Err)
	received.expect(room, joined)
	require.Eventually(t, func() bool { return r.Backlogs(t.Context(), room.Shard(2))[0].Err == nil },
		time.Minute, time.Millisecond)
}

func TestTargetCatchesUpAfterCompaction(t *testing.T) {
	r, received := newTestRegion(t), newInbox(t)
	target := received.webhook("one", func(int) bool { return false })
	r.SetTargets([]Target{target})
	r.begun("one")
	room, joined := r.room()
	r.say(room, "one")
	received.expect(room, joined, "message one")
	r.restart()
	r.say(room, "two")
	other, _ := r.room()
	for _, shard := range r.Shards() {
		end, err := shard.LastRow(t.Context())
		require.NoError(t, err)
		result, err := shard.AppendSync(t.Context(), &logpb.Command{Compact: &logpb.Compact{Upto: end, Exports: []string{"one"}}}) // without limits
		require.NoError(t, err)
		require.Equal(t, max(end, 1)-1, result.Progress)
	}
	r.restart(target)
	received.expect(other, joined)
	received.expect(room, joined, "message one", "message two")
	r.say(room, "three")
	received.expect(room, joined, "message one", "message two", "message three")
}

// A batch has the events of one conversation in their order, and a limited number and size of them.
func TestBatchesKeepTheOrderOfConversations(t *testing.T) {
	a, b := event.NewRoom(), event.NewRoom()
	var messages []*message
	for i := range maxRequestEvents + 2 {
		messages = append(messages, &message{conv: a, id: fmt.Sprint("a", i), body: fmt.Append(nil, i)})
	}
	large := strings.Repeat("1", maxRequestBytes/2)
	messages = append(messages, &message{conv: b, id: "b0", body: []byte(large)}, &message{conv: a, id: "last", body: []byte("7")}, &message{conv: b, id: "b1", body: []byte(large)})
	var found []string
	for _, m := range batches(messages) {
		var events []json.Number
		require.NoError(t, json.Unmarshal(m.body, &events))
		found = append(found, fmt.Sprintf("%s: %d from %.3s to %.3s", m.id, len(events), events[0], events[len(events)-1]))
	}
	require.Equal(t, []string{"a0: 100 from 0 to 99", "a100: 3 from 100 to 7", "b0: 1 from 111 to 111", "b1: 1 from 111 to 111"}, found)
}
