package export

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// serveWebhook returns a target whose requests go to a handler.
func serveWebhook(t *testing.T, handle func(w http.ResponseWriter, body []byte)) Target {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if assert.NoError(t, err) {
			handle(w, body)
		}
	}))
	t.Cleanup(server.Close)
	return Target{Name: "one", URL: server.URL, Secret: testKey}
}

// The backlog needs more requests than the rate limit allows in a row, so no attempt may start over.
func TestWebhookWithBodyAndRateLimitsGetsEachEventOnce(t *testing.T) {
	r, received := newTestRegion(t), newInbox(t)
	var requests atomic.Int32
	target := serveWebhook(t, func(w http.ResponseWriter, body []byte) {
		var events []cloudEvent
		switch {
		case requests.Add(1)%4 == 0:
			w.WriteHeader(http.StatusTooManyRequests)
		case len(body) > 1000:
			w.WriteHeader(http.StatusRequestEntityTooLarge)
		case assert.NoError(t, json.Unmarshal(body, &events)): //nolint:testifylint // not the test's goroutine
			received.add(events...)
		}
	})
	r.SetTargets([]Target{target})
	r.begun("one")
	r.restart()
	room, joined := r.room()
	want := []string{joined}
	for i := range 11 {
		r.say(room, strconv.Itoa(i))
		want = append(want, fmt.Sprint("message ", i))
	}
	r.restart(target)
	received.expect(room, want...)
	require.Equal(t, len(want), received.total)
}

func TestWebhookGetsAnOversizedEventOnceItsLimitIsRaised(t *testing.T) {
	var limit atomic.Int64
	limit.Store(50)
	bodies := make(chan string, 10)
	w, err := newWebhook(serveWebhook(t, func(w http.ResponseWriter, body []byte) {
		if int64(len(body)) > limit.Load() {
			w.WriteHeader(http.StatusRequestEntityTooLarge)
			return
		}
		bodies <- string(body)
	}))
	require.NoError(t, err)
	defer w.close()
	large := strings.Repeat("2", 98)
	var messages []*message
	for i, body := range []string{"1", large, "3", large} {
		messages = append(messages, &message{id: fmt.Sprint("e", i), body: []byte(body)})
	}
	for range 2 {
		require.ErrorContains(t, w.send(t.Context(), messages),
			"event e1 is too large for the webhook: raise its body limit to at least 100 bytes")
	}
	limit.Store(1000)
	require.NoError(t, w.send(t.Context(), messages))
	require.Len(t, bodies, 3)
	require.Equal(t, []string{"[1]", "[" + large + "]", "[3," + large + "]"}, []string{<-bodies, <-bodies, <-bodies})
}

func TestWebhookCanAskToWaitUntilADate(t *testing.T) {
	for _, status := range []int{http.StatusServiceUnavailable, http.StatusRequestEntityTooLarge} {
		var requests atomic.Int32
		w, err := newWebhook(serveWebhook(t, func(w http.ResponseWriter, _ []byte) {
			requests.Add(1)
			w.Header().Set("Date", "Mon, 02 Mar 2026 09:14:00 GMT")
			w.Header().Set("Retry-After", "Mon, 02 Mar 2026 09:16:00 GMT")
			w.WriteHeader(status)
		}))
		require.NoError(t, err)
		var refused *statusError
		require.ErrorAs(t, w.send(t.Context(), []*message{{body: []byte("1")}, {body: []byte("2")}}), &refused)
		require.Equal(t, 2*time.Minute, refused.wait)
		require.EqualValues(t, 1, requests.Load())
		w.close()
	}
}
