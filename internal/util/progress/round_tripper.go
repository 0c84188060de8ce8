package progress

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"
)

// RoundTripper reports the progress of HTTP requests to their contexts, and ends those that stall.
type RoundTripper struct {
	Base http.RoundTripper
	// Timeout is how long a request may wait for the server. Waits for the caller, who supplies the request's body and
	// reads that of the response, don't count.
	Timeout time.Duration
}

// RoundTrip implements http.RoundTripper.
func (t RoundTripper) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, timer := WithTimer(r.Context(), t.Timeout)
	r = r.WithContext(ctx)
	if r.Body != nil && r.Body != http.NoBody {
		r.Body = &requestBody{ReadCloser: r.Body, ctx: ctx, timer: timer}
	}
	response, err := t.Base.RoundTrip(r)
	if err != nil {
		timer.Cancel()
		return nil, timer.explain(err)
	}
	timer.Pause()
	isWanted := response.StatusCode < http.StatusMultipleChoices
	response.Body = &responseBody{ReadCloser: response.Body, ctx: ctx, timer: timer, isWanted: isWanted}
	return response, nil
}

// explain replaces an error that the timer has caused.
func (t *Timer) explain(err error) error {
	if err != nil && t.HasExpired() {
		return fmt.Errorf("no progress for %v: %w", t.timeout, context.DeadlineExceeded)
	}
	return err
}

// requestBody takes each read as a sign that the network has taken the previous piece.
type requestBody struct {
	io.ReadCloser

	ctx   context.Context // of the request
	timer *Timer
}

// Read implements io.Reader.
func (b *requestBody) Read(p []byte) (int, error) {
	Report(b.ctx)
	b.timer.Pause()
	defer b.timer.Restart()
	return b.ReadCloser.Read(p)
}

// responseBody runs the timer only during reads.
type responseBody struct {
	io.ReadCloser

	ctx      context.Context // of the request
	timer    *Timer
	isWanted bool // the text of an error is no progress
}

// Read implements io.Reader.
func (b *responseBody) Read(p []byte) (int, error) {
	b.timer.Restart()
	defer b.timer.Pause()
	n, err := b.ReadCloser.Read(p)
	if n > 0 && b.isWanted {
		Report(b.ctx)
	}
	return n, b.timer.explain(err)
}

// Close implements io.Closer.
func (b *responseBody) Close() error {
	defer b.timer.Cancel()
	return b.ReadCloser.Close()
}
