package stall

import (
	"context"
	"errors"
	"time"
)

// Client is a client that reports its progress, such as a *client.Client.
type Client interface {
	LastProgress() time.Time
}

// WithTimeout is like context.WithTimeout, but the timeout starts again whenever the client makes progress.
func WithTimeout(parent context.Context, c Client, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(parent)
	go func() { // ends with ctx
		for left := timeout; left > 0; left = time.Until(c.LastProgress().Add(timeout)) {
			select {
			case <-time.After(left):
			case <-ctx.Done():
				return
			}
		}
		cancel(context.DeadlineExceeded)
	}()
	return timeoutContext{ctx}, func() { cancel(nil) }
}

// timeoutContext reports a timeout as such, although it has no deadline.
type timeoutContext struct{ context.Context }

// Err implements context.Context.
func (c timeoutContext) Err() error {
	err := c.Context.Err()
	if err != nil && errors.Is(context.Cause(c.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return err
}
