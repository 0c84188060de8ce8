package request

import (
	"cmp"
	"context"
)

const (
	// maxRequests is how many of a session's parallel requests are processed at a time. As many ordered ones may be in
	// progress. Sends do not count: they only wait for the log, in order.
	maxRequests = 8
	// maxParallelBacklog is how many parallel requests may be processed or waiting before the session stops reading.
	maxParallelBacklog = 32
)

// ordering schedules a session's requests that aren't handled inline. Only the goroutine that reads from the client may
// call begin.
type ordering struct {
	ordered    places        // of the requests with serial or afterChanges that have begun
	parallel   places        // of the other requests that have begun
	running    places        // of those in parallel that are being processed
	lastChange chan struct{} // closed when the latest request with serial has ended
	lastWatch  chan struct{} // closed when the latest request with afterChanges has ended
}

func newOrdering() ordering {
	return ordering{
		ordered:  make(places, maxRequests),
		parallel: make(places, maxParallelBacklog),
		running:  make(places, maxRequests),
	}
}

// places is a semaphore.
type places chan struct{}

// take waits for a place. It returns false if ctx ends first.
func (p places) take(ctx context.Context) bool {
	select {
	case p <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// tryTake is take for work that is dropped rather than delayed.
func (p places) tryTake() bool {
	select {
	case p <- struct{}{}:
		return true
	default:
		return false
	}
}

func (p places) release() { <-p }

// turn is a request's place in its session's request order. The zero value doesn't wait.
type turn struct {
	afterChange, afterWatch chan struct{}
	done                    chan struct{}
}

// begin waits until fewer than maxRequests ordered requests are in progress, and returns the turn of the next one. It
// returns false if ctx ends first. Otherwise end must follow.
func (o *ordering) begin(ctx context.Context, kind order) (t turn, ok bool) {
	if !o.ordered.take(ctx) {
		return t, false
	}

	switch kind {
	case serial:
		t = turn{afterChange: o.lastChange, done: make(chan struct{})}
		o.lastChange = t.done
	case afterChanges:
		t = turn{afterChange: o.lastChange, afterWatch: o.lastWatch, done: make(chan struct{})}
		o.lastWatch = t.done
	}
	return t, true
}

// end finishes a turn, and releases the requests that are waiting for it.
func (o *ordering) end(t turn) {
	o.ordered.release()
	close(t.done)
}

// wait waits until the requests before the turn have ended.
func (t turn) wait(ctx context.Context) error {
	return cmp.Or(waitFor(ctx, t.afterChange), waitFor(ctx, t.afterWatch))
}

// waitFor waits until a channel is closed. A nil channel counts as closed.
func waitFor(ctx context.Context, done <-chan struct{}) error {
	if done == nil {
		return nil
	}
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
