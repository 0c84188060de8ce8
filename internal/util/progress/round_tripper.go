package progress

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

// RoundTripper reports the progress of HTTP requests to their contexts, and ends those that stall. The retry of an
// upload makes progress only once it gets further than the earlier attempts, or succeeds.
type RoundTripper struct {
	Base http.RoundTripper
	// Timeout is how long a request may wait for the server. Waits for the caller, who supplies the request body and
	// reads the response body, don't count.
	Timeout time.Duration
}

// RoundTrip implements http.RoundTripper.
func (t RoundTripper) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, timer := WithTimer(r.Context(), t.Timeout)
	caller := cmp.Or(observerOf(r.Context()), observerOf(ctx))
	r = r.WithContext(ctx)

	isUpload := r.Body != nil && r.Body != http.NoBody
	if isUpload {
		stored, _ := caller.uploads.LoadOrStore(r.URL.String(), new(atomic.Int64))
		furthest, _ := stored.(*atomic.Int64)
		r.Body = &requestBody{ReadCloser: r.Body, ctx: ctx, timer: timer, furthest: furthest}
	}

	response, err := t.Base.RoundTrip(r)
	if err != nil {
		timer.Cancel()
		return nil, timer.explain(err)
	}
	timer.Pause()

	isWanted := response.StatusCode < http.StatusMultipleChoices
	if isUpload && isWanted {
		caller.uploads.Delete(r.URL.String())
		Report(ctx)
	}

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

	ctx      context.Context // of the request
	timer    *Timer
	offset   int64
	furthest *atomic.Int64 // the highest offset of all attempts
}

// Read implements io.Reader.
func (b *requestBody) Read(p []byte) (int, error) {
	if b.offset > b.furthest.Load() {
		b.furthest.Store(b.offset)
		Report(b.ctx)
	}
	b.timer.Pause()
	defer b.timer.Restart()
	n, err := b.ReadCloser.Read(p)
	b.offset += int64(n)
	return n, err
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
