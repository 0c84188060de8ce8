package sendhook

import (
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/residency"
)

var secret = base64.StdEncoding.EncodeToString([]byte(strings.Repeat("k", 32)))

// newHook returns a hook in eu-west that a handler serves.
func newHook(t testing.TB, serve http.HandlerFunc) *Hook {
	t.Helper()
	backend := httptest.NewServer(serve)
	t.Cleanup(backend.Close)
	place := residency.Place{Regions: []string{"eu-west"}}
	hook, err := New(Config{URL: backend.URL + "/?key=private", Secret: secret, Timeout: time.Minute, Place: place})
	require.NoError(t, err)
	return hook
}

func question() Question {
	return Question{Role: auth.RoleParticipant, Region: "eu-west", Event: &event.Event{
		Conv:      event.Conv{15: 1},
		From:      "ann",
		Key:       "k1",
		Kind:      event.KindMessage,
		Text:      "Call <me>",
		Data:      []byte("hi"),
		Ref:       event.ID{Origin: "eu-west.1", Seq: 7},
		Mentions:  []string{"ben"},
		Files:     []event.File{{ID: "eu-west.f1", Name: "555-0100.png", Type: "image/png", Size: 90_000_000}},
		Forwarded: "cyd",
	}}
}

func TestRequestIsSignedAndHasWhatMembersGet(t *testing.T) {
	hook := newHook(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		verifier, _ := webhooks.NewWebhook(secret)
		assert.NoError(t, verifier.Verify(body, r.Header))
		assert.JSONEq(t, `{
			"region": "eu-west", "role": "participant", "conv": "00000000-0000-0000-0000-000000000001",
			"from": "ann", "key": "k1", "kind": "message", "text": "Call <me>", "data": "aGk=",
			"ref": "eu-west.1/7", "mentions": ["ben"], "forwarded": "cyd",
			"files": [{"id": "eu-west.f1", "name": "555-0100.png", "type": "image/png", "size": 90000000}]
		}`, string(body))
		w.WriteHeader(http.StatusNoContent)
	})
	rejection, err := hook.Ask(t.Context(), question())
	require.NoError(t, err)
	require.Empty(t, rejection)
}

func TestContentIsWithheldIfEncryptedOrPinnedElsewhere(t *testing.T) {
	hook := newHook(t, nil)
	encrypted, elsewhere, here := question(), question(), question()
	encrypted.Event.Conv = event.Conv{6: 0xe0, 8: 0x80}
	elsewhere.Zone = &logpb.Zone{Name: "us", Regions: []string{"us-east"}}
	here.Zone = &logpb.Zone{Name: "eu", Regions: []string{"eu-central", "eu-west"}}
	for reason, q := range map[string]Question{"encrypted": encrypted, "zone": elsewhere} {
		body, err := hook.encode(q)
		require.NoError(t, err)
		require.Contains(t, string(body), `"withheld":"`+reason+`"`)
		require.NotContains(t, string(body), "mentions")
		require.NotRegexp(t, `"(text|data|files)"`, string(body))
	}
	body, err := hook.encode(here)
	require.NoError(t, err)
	require.Contains(t, string(body), "555-0100")
}

func TestOnlyAClearResponseIsAVerdict(t *testing.T) {
	long := strings.Repeat("ä", 600)
	for _, c := range []struct {
		status                   int
		body, rejection, failure string
	}{
		{status: 200, body: `{"accept":true,"text":"rewritten"}`},
		{status: 200, body: `{"accept":false,"message":"No phone\nnumbers.\u001b"}`, rejection: "No phone numbers."},
		{status: 200, body: `{"accept":false}`, rejection: sentence.MessageRejected.Message},
		{status: 200, body: `{"accept":false,"message":7}`, rejection: sentence.MessageRejected.Message},
		{status: 200, body: `{"accept":false,"message":"` + long + `"}`, rejection: long[:2*499] + "…"},
		{status: 413, body: `<h1>Too Large</h1>`, rejection: sentence.MessageTooLongToCheck.Message},
		{status: 200, body: `{}`, failure: "invalid response"},
		{status: 200, body: `<h1>Welcome</h1>`, failure: "invalid response"},
		{status: 302, failure: "status 302"},
		{status: 403, body: `{"accept":true}`, failure: "status 403"},
	} {
		rejection, err := newHook(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", "/")
			w.WriteHeader(c.status)
			_, _ = io.WriteString(w, c.body)
		}).Ask(t.Context(), question())
		require.Equal(t, c.rejection, rejection.Message, c.body)
		if c.failure == "" {
			require.NoError(t, err, c.body)
		} else {
			require.ErrorContains(t, err, c.failure)
		}
	}
}

// longest returns the longest valid string that consists of a prefix and letters.
func longest(prefix string, check func(string) error) string {
	for check(prefix+"a") == nil {
		prefix += "a"
	}
	return prefix
}

// largestQuestion has every field at its limit, filled with characters that take six bytes in JSON.
func largestQuestion() Question {
	region, user := longest("", event.CheckRegion), longest("", event.CheckUser)
	id := event.ID{Origin: longest(region+".", event.CheckOrigin), Seq: event.MaxSeq}
	file := event.File{
		ID:      longest(region+".", event.CheckFile),
		Name:    strings.Repeat("<", event.MaxFileName),
		Type:    strings.Repeat("<", event.MaxFileType),
		Size:    event.MaxSeq,
		Width:   1 << 20,
		Height:  1 << 20,
		Preview: make([]byte, event.MaxPreview),
	}
	return Question{Role: auth.RoleParticipant, Region: region, Event: &event.Event{
		From:      user,
		Key:       strings.Repeat("<", event.MaxKey),
		Kind:      event.KindMessage,
		Text:      strings.Repeat("\x00", event.MaxText),
		Data:      make([]byte, event.MaxData),
		Ref:       id,
		Thread:    id,
		InThread:  true,
		Mentions:  slices.Repeat([]string{user}, event.MaxMentions),
		Files:     slices.Repeat([]event.File{file}, event.MaxFiles),
		Forwarded: user,
	}}
}

func TestManualStatesTheLargestRequest(t *testing.T) {
	body, err := newHook(t, nil).encode(largestQuestion())
	require.NoError(t, err)
	manual, err := os.ReadFile("../../../docs/integrate/send-hook.md")
	require.NoError(t, err)

	require.Contains(t, string(manual), fmt.Sprintf("The largest request has %d KB", (len(body)+999)/1000))
	require.LessOrEqual(t, len(body), 256<<10, "backends are told to accept this much")
}

func TestResponseCountsEvenIfTheHookClosesWithoutReading(t *testing.T) {
	for response, want := range map[string]string{"HTTP/1.0 413 Too Large\r\n\r\n": sentence.MessageTooLongToCheck.Message, "": ""} {
		hook := newHook(t, func(w http.ResponseWriter, _ *http.Request) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			_, _ = io.WriteString(conn, response)
			_ = conn.Close()
		})
		for range 30 { // the response races with the failing write
			rejection, err := hook.Ask(t.Context(), largestQuestion())
			require.Equal(t, want, rejection.Message, err)
			require.Equal(t, want == "", err != nil, err)
			require.False(t, os.IsTimeout(err))
		}
	}
}

func TestSilentHookTimesOutWithoutRevealingItsURL(t *testing.T) {
	hook := newHook(t, func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
	})
	hook.client.Timeout = time.Millisecond
	_, err := hook.Ask(t.Context(), question())
	require.Error(t, err)
	require.NotContains(t, err.Error(), "private")
	require.Equal(t, "no response within send_hook.timeout", causeOf(err))
}

func BenchmarkAsk(b *testing.B) {
	hook := newHook(b, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })
	q := question()
	b.ReportAllocs()
	for b.Loop() {
		_, err := hook.Ask(b.Context(), q)
		require.NoError(b, err)
	}
}
