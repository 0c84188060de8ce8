package retry

import (
	"context"
	"errors"
	"time"

	"github.com/cenkalti/backoff/v5"
)

// Delays are the delays between attempts. They are not safe for concurrent use.
type Delays struct {
	backoff.ExponentialBackOff // Reset begins with the first delay again, NextBackOff returns the next one
}

// New returns delays that begin with first and double up to limit.
func New(first, limit time.Duration) *Delays {
	d := &Delays{
		backoff.ExponentialBackOff{InitialInterval: first, MaxInterval: limit, Multiplier: 2, RandomizationFactor: 0.3},
	}
	d.Reset()
	return d
}

// Wait waits for the next delay. It returns false if ctx ends first.
func (d *Delays) Wait(ctx context.Context) bool { return Sleep(ctx, d.NextBackOff()) }

// Sleep waits for the duration d. It returns false if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) bool {
	if d <= 0 {
		return ctx.Err() == nil
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// Until calls isDone with increasing delays until it returns true. If ctx is done first, Until returns isDone's last
// error together with the context's error.
func Until(ctx context.Context, isDone func() (bool, error)) error {
	for delays := New(20*time.Millisecond, time.Second); ; {
		done, err := isDone()
		if done {
			return nil
		}
		if !delays.Wait(ctx) {
			return errors.Join(err, ctx.Err())
		}
	}
}
