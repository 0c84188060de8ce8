package node

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"path"
	"strconv"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// keepEventSources turns a temporary failure of an EventSource's request into an empty stream with a retry delay. An
// EventSource reconnects when a stream ends, but gives up for good on any status other than 200. Clients that don't ask
// for text/event-stream get the failure as it is.
func keepEventSources(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/event-stream") {
			if isStream, _ := path.Match("/v1/conversations/*/stream", r.URL.Path); isStream { // a valid pattern
				w = &eventSourceWriter{ResponseWriter: w, request: r}
			}
		}
		next.ServeHTTP(w, r)
	})
}

// eventSourceWriter is the response to an EventSource.
type eventSourceWriter struct {
	http.ResponseWriter

	request    *http.Request
	isReplaced bool // the body of the failure is discarded
}

// WriteHeader implements http.ResponseWriter.
func (w *eventSourceWriter) WriteHeader(status int) {
	isTemporary := status == http.StatusTooManyRequests || (status/100 == 5 && status != http.StatusNotImplemented)
	if !isTemporary {
		w.ResponseWriter.WriteHeader(status)
		return
	}

	w.isReplaced = true
	header := w.Header()
	header.Set("Content-Type", "text/event-stream")
	header.Set("Cache-Control", "no-store")
	// A starting node doesn't know the allowed origins yet, and browsers also give up on a response that the page may
	// not read. This one reveals nothing, and the next request is checked as usual.
	if origin := w.request.Header.Get("Origin"); origin != "" {
		header.Set("Access-Control-Allow-Origin", origin)
		header.Set("Access-Control-Allow-Credentials", "true")
	}

	seconds, _ := strconv.Atoi(header.Get("Retry-After")) // 0 without the header
	delay := 1000 * max(seconds, 1)
	delay += rand.N(delay) //nolint:gosec // jitter
	body := fmt.Sprintf(": %d %s\nretry: %d\n", status, http.StatusText(status), delay)
	// By the HTML standard, the end of an event without an ID in a new stream resets the client's position.
	if cursor, err := event.ParseCursor(w.request.Header.Get("Last-Event-ID")); err == nil && len(cursor) > 0 {
		body += "id: " + cursor.String() + "\n"
	}

	w.ResponseWriter.WriteHeader(http.StatusOK)
	_, _ = w.ResponseWriter.Write([]byte(body + "\n"))
}

// Write implements http.ResponseWriter.
func (w *eventSourceWriter) Write(p []byte) (int, error) {
	if w.isReplaced {
		return len(p), nil
	}
	return w.ResponseWriter.Write(p)
}

// Unwrap lets an http.ResponseController flush the stream and set its deadlines.
func (w *eventSourceWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
