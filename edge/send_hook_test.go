package edge

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// hookRequest is a request that waits until the test responds to it.
type hookRequest struct {
	From, Kind, Text string

	response chan string
}

func (r hookRequest) accept() { r.response <- `{"accept":true}` }
func (r hookRequest) reject() { r.response <- `{"accept":false,"message":"No phone numbers."}` }
func (r hookRequest) fail()   { r.response <- `Bad Gateway` }

// backend has the requests of a send hook.
type backend chan hookRequest

// startWithHook starts a node with a send hook.
func startWithHook(t *testing.T, acceptsOnFailure bool) (*node, backend) {
	t.Helper()
	requests := make(backend, 1000)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request := hookRequest{response: make(chan string, 1)}
		assert.NoError(t, json.NewDecoder(r.Body).Decode(&request))
		requests <- request
		select {
		case body := <-request.response:
			_, _ = w.Write([]byte(body))
		case <-t.Context().Done():
		}
	}))
	t.Cleanup(server.Close)
	hook, err := NewSendHook(SendHookConfig{
		URL:              server.URL,
		Secret:           base64.StdEncoding.EncodeToString(secret),
		Timeout:          time.Hour,
		AcceptsOnFailure: acceptsOnFailure,
	})
	require.NoError(t, err)
	return start(t, func(c *Config) { c.SendHook, c.Limits.SendBurst = hook, 1000 }), requests
}

// next returns the next requests by their text.
func (b backend) next(count int) map[string]hookRequest {
	requests := make(map[string]hookRequest)
	for range count {
		r := <-b
		requests[r.Text] = r
	}
	return requests
}

func TestRejectedMessageReachesNobody(t *testing.T) {
	t.Parallel()
	n, hook := startWithHook(t, true)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	conv := ann.room(ben)

	id := ann.say(conv, "555-0100")
	(<-hook).reject()
	refusal := answer[*wire.Error](ann, id)
	require.Equal(t, []string{wire.CodeForbidden, "No phone numbers."}, []string{refusal.Code, refusal.Message})

	id = ann.say(conv, "hello")
	(<-hook).accept()
	sent := answer[*wire.Sent](ann, id)
	require.Equal(t, "hello", next[*wire.Event](ben).Event.Text)

	for _, kind := range []string{event.KindEdit, event.KindReaction, event.KindDelete} {
		ann.send(&wire.Send{ID: 100, Conv: conv, Key: kind, Kind: kind, Ref: sent.ID, Text: "555"})
		request := <-hook
		require.Equal(t, []string{kind, "555"}, []string{request.Kind, request.Text})
		request.reject()
		require.Equal(t, wire.CodeForbidden, answer[*wire.Error](ann, 100).Code)
	}
}

func TestHookHearsFromBotsButNotFromServicesOrStrangers(t *testing.T) {
	t.Parallel()
	n, hook := startWithHook(t, false)
	o := n.newOrder()
	o.post(o.shop, "Your order has shipped")
	n.apiUser("cyd").isRefused(http.StatusNotFound, "POST", o.path+"/messages", `{"text":"let me in"}`)
	require.Empty(t, hook)

	bot := o.shop.must("POST", "/v1/bots", `{"name":"tracker","convs":["`+o.conv.String()+`"]}`)
	go func() {
		request := <-hook
		assert.Equal(t, "shop:tracker", request.From)
		request.reject()
	}()
	o.shop.doc = nil
	path := "/v1/hooks/" + o.conv.String() + "/" + bot["token"].(string)
	require.Equal(t, "No phone numbers.", o.shop.isRefused(http.StatusForbidden, "POST", path, `{"text":"555"}`))
}

func TestRetryOfACommittedMessageSucceedsWhateverTheHookSays(t *testing.T) {
	t.Parallel()
	n, hook := startWithHook(t, false)
	o := n.newOrder()
	ann, _ := n.connectWith(participantKey, "ann")
	message := &wire.Send{ID: 2, Conv: o.conv, Key: "k", Kind: event.KindMessage, Text: "hello"}
	ann.send(message)
	(<-hook).accept()
	first := answer[*wire.Sent](ann, 2)

	for _, respond := range []func(hookRequest){hookRequest.reject, hookRequest.fail} {
		ann.send(message)
		respond(<-hook)
		require.Equal(t, first.ID, answer[*wire.Sent](ann, 2).ID)
	}
	ann.send(&wire.Send{ID: 3, Conv: o.conv, Key: "k", Kind: event.KindMessage, Text: "555-0100"})
	(<-hook).reject()
	require.Equal(t, wire.CodeConflict, answer[*wire.Error](ann, 3).Code, "a used key lets no other text pass")

	o.shop.must("DELETE", o.path+"/members/ann", "")
	ann.send(message)
	require.Equal(t, first.ID, answer[*wire.Sent](ann, 2).ID)
	require.Empty(t, hook)
}

func TestSlowHookKeepsTheOrderAndDelaysNothingElse(t *testing.T) {
	t.Parallel()
	n, hook := startWithHook(t, false)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	conv := ann.room(ben)
	ann.say(conv, "first")
	ann.say(conv, "second")
	fromBen := ben.say(conv, "from ben")
	requests := hook.next(3)
	requests["second"].accept()
	requests["from ben"].accept()
	answer[*wire.Sent](ben, fromBen)
	ann.send(&wire.Ping{ID: 100})
	answer[*wire.Pong](ann, 100)

	requests["first"].accept()
	var texts []string
	for len(texts) < 2 {
		if e, ok := ben.read().(*wire.Event); ok && e.Event.From == "ann" {
			texts = append(texts, e.Event.Text)
		}
	}
	require.Equal(t, []string{"first", "second"}, texts)
}

func TestNoMessageOvertakesOneThatMustBeRepeated(t *testing.T) {
	t.Parallel()
	n, hook := startWithHook(t, false)
	ann, _ := n.connect("ann")
	conv := ann.room()
	ids := []uint64{ann.say(conv, "first"), ann.say(conv, "second")}
	requests := hook.next(2)
	requests["second"].accept()
	requests["first"].fail()
	for _, id := range ids {
		require.Equal(t, wire.CodeUnavailable, answer[*wire.Error](ann, id).Code)
	}
	id := ann.say(conv, "first")
	(<-hook).accept()
	require.EqualValues(t, 2, answer[*wire.Sent](ann, id).ID.Seq)
}

func TestFailureCanAcceptButAFloodCannot(t *testing.T) {
	t.Parallel()
	n, hook := startWithHook(t, true)
	ann, _ := n.connect("ann")
	conv := ann.room()
	id := ann.say(conv, "unchecked")
	(<-hook).fail()
	answer[*wire.Sent](ann, id)

	flooder, _ := n.connect("ann")
	flooder.id = 100 // the same user needs other keys
	for range 257 {
		id = flooder.say(conv, strings.Repeat("5", 7))
	}
	require.Equal(t, wire.CodeRateLimited, answer[*wire.Error](flooder, id).Code)
}
