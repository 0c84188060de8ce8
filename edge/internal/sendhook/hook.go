package sendhook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/webhook"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/residency"
)

const (
	// maxResponseBytes bounds the body of a response.
	maxResponseBytes = 1 << 20
	// maxReasonRunes is how much of a rejection's message the user gets.
	maxReasonRunes = 500
	// idleConnections is how many connections to the hook are kept for later requests.
	idleConnections = 256
)

// Config configures a Hook.
type Config struct {
	URL     string
	Secret  string // signs the requests
	Timeout time.Duration
	// AcceptsOnFailure lets messages pass while the hook fails.
	AcceptsOnFailure bool
	// Place says where the hook runs. It gets no content of pinned rooms that it may not hold.
	Place residency.Place
}

// Hook is the URL that decides about messages.
type Hook struct {
	cfg    Config
	key    webhook.Key
	client *http.Client
	health health
}

// New returns a hook. It fails only for an invalid secret.
func New(cfg Config) (*Hook, error) {
	key, err := webhook.ParseKey(cfg.Secret)
	if err != nil {
		return nil, err
	}

	client := &http.Client{
		Timeout: cfg.Timeout,
		Transport: &http.Transport{
			Proxy:               http.ProxyFromEnvironment,
			DialContext:         dial,
			ForceAttemptHTTP2:   true,
			MaxIdleConnsPerHost: idleConnections,
			IdleConnTimeout:     time.Minute,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return &Hook{cfg: cfg, key: key, client: client}, nil
}

// AcceptsOnFailure reports whether a message passes if Ask fails.
func (h *Hook) AcceptsOnFailure() bool { return h.cfg.AcceptsOnFailure }

// Question is a message that a user wants to send.
type Question struct {
	Event  *event.Event // without an ID or a stamp
	Role   auth.Role    // of the sender's token
	Region string       // that serves the sender
	Zone   *logpb.Zone  // to which the room is pinned, or nil
}

// Ask returns the sentence with which the hook rejects a message, or "" if it accepts it.
func (h *Hook) Ask(ctx context.Context, q Question) (rejection sentence.Text, err error) {
	rejection, err = h.post(ctx, q)
	if ctx.Err() == nil { // a sender who disconnects says nothing about the hook
		h.health.record(err)
	}
	return rejection, err
}

// post sends one request, and reads its verdict.
func (h *Hook) post(ctx context.Context, q Question) (rejection sentence.Text, err error) {
	body, err := h.encode(q)
	if err != nil {
		return rejection, err
	}
	request, err := h.key.NewRequest(ctx, h.cfg.URL, "application/json", body, "")
	if err != nil {
		return rejection, err
	}

	// This lets the transport repeat the request if the hook has just closed an idle connection. A nil header isn't
	// sent.
	request.Header["Idempotency-Key"] = nil
	response, err := h.client.Do(request)
	if failure := (*url.Error)(nil); errors.As(err, &failure) {
		return rejection, failure.Err // without the URL, which may contain a secret
	}
	if err != nil {
		return rejection, err
	}
	defer response.Body.Close()

	return readVerdict(response)
}

// encode returns the body of a request. It starts from the event's frame, so that it lacks no field that members get.
func (h *Hook) encode(q Question) ([]byte, error) {
	var fields map[string]any
	if err := json.Unmarshal(wire.AppendEvent(nil, q.Event), &fields); err != nil {
		return nil, fmt.Errorf("encode the message: %w", err)
	}

	omitted := []string{"t", "origin", "seq", "ts", "n"}
	if withheld := h.reasonToWithhold(q); withheld != "" {
		fields["withheld"] = withheld
		omitted = append(omitted, "text", "data", "files", "mentions", "forwarded")
	}
	for _, name := range omitted {
		delete(fields, name)
	}

	fields["region"] = q.Region
	if q.Role != "" {
		fields["role"] = q.Role
	}
	return json.Marshal(fields)
}

// reasonToWithhold returns why the hook doesn't get a message's content, or "".
func (h *Hook) reasonToWithhold(q Question) string {
	switch {
	case q.Event.Conv.IsEncrypted():
		return "encrypted"
	case !h.cfg.Place.MayHold(q.Zone):
		return "zone"
	}
	return ""
}

func readVerdict(response *http.Response) (rejection sentence.Text, err error) {
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusNoContent:
		return rejection, nil
	case http.StatusRequestEntityTooLarge: // as a failure, it would let a sender pad a message to avoid the check
		return sentence.MessageTooLongToCheck, nil
	default:
		return rejection, responseError(fmt.Sprintf("status %d: want 200 or 204", response.StatusCode))
	}

	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err != nil {
		return rejection, err
	}
	var verdict struct {
		Accept  *bool `json:"accept"`
		Message any   `json:"message"`
	}
	if err := json.Unmarshal(body, &verdict); err != nil || verdict.Accept == nil {
		return rejection, responseError(
			`invalid response: want {"accept": true}, or {"accept": false, "message": "..."}`)
	}

	if *verdict.Accept {
		return rejection, nil
	}
	message, _ := verdict.Message.(string)
	if line := asSentence(message); line != "" {
		return sentence.Plain(line), nil
	}
	return sentence.MessageRejected, nil
}

// asSentence returns a text as one line of at most maxReasonRunes, without control characters.
func asSentence(text string) string {
	isBreak := func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }
	line := []rune(strings.Join(strings.FieldsFunc(text, isBreak), " "))
	if len(line) > maxReasonRunes {
		return string(line[:maxReasonRunes-1]) + "…"
	}
	return string(line)
}
