package progress

import (
	"context"
	"errors"
	"sync"
	"time"
)

// WithTimeout is like context.WithTimeout, except that each Report restarts the timeout.
func WithTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, timer := WithTimer(ctx, timeout)
	return ctx, timer.Cancel
}

// WithTimer is WithTimeout for a stream, whose reader pauses the timeout while it processes a message. The timer is
// running, and the caller must cancel it.
func WithTimer(ctx context.Context, timeout time.Duration) (context.Context, *Timer) {
	t := &Timer{timeout: timeout}
	t.lifetime, t.end = context.WithCancelCause(ctx)
	t.timer = time.AfterFunc(timeout, func() { t.end(errStalled) })
	return &timerContext{Context: WithObserver(ctx, t.extend), lifetime: t.lifetime}, t
}

// errStalled is the cause of a lifetime whose timer has expired.
var errStalled = errors.New("no progress")

// Timer ends a context after a time without progress. It is safe for concurrent use.
type Timer struct {
	timeout  time.Duration
	lifetime context.Context
	end      context.CancelCauseFunc

	mu       sync.Mutex
	timer    *time.Timer
	isPaused bool
}

// Pause stops the timer until Restart.
func (t *Timer) Pause() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.isPaused = true
	t.timer.Stop()
}

// Restart starts the whole timeout again.
func (t *Timer) Restart() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.isPaused = false
	t.timer.Reset(t.timeout)
}

// Cancel ends the context.
func (t *Timer) Cancel() {
	t.Pause()
	t.end(nil)
}

// HasExpired reports whether the timer has ended the context.
func (t *Timer) HasExpired() bool { return errors.Is(context.Cause(t.lifetime), errStalled) }

func (t *Timer) extend() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.isPaused {
		t.timer.Reset(t.timeout)
	}
}

// timerContext is the context of a Timer. It doesn't embed lifetime, because package context would then attach derived
// contexts directly to that, and they would end with Canceled instead of DeadlineExceeded.
type timerContext struct {
	context.Context // for Deadline and Value

	lifetime context.Context
}

// Done implements context.Context.
func (c *timerContext) Done() <-chan struct{} { return c.lifetime.Done() }

// Err implements context.Context.
func (c *timerContext) Err() error {
	err := c.lifetime.Err()
	if err != nil && errors.Is(context.Cause(c.lifetime), errStalled) {
		return context.DeadlineExceeded
	}
	return err
}

// AfterFunc saves package context a goroutine for each derived context.
func (c *timerContext) AfterFunc(f func()) (stop func() bool) {
	return context.AfterFunc(c.lifetime, f)
}
