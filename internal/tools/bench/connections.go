package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// Connections is a load of clients that connect, each for another user.
type Connections struct {
	Connections int
	Rate        float64 // connections a second
	// Hold is how long all clients then stay connected without traffic.
	Hold     time.Duration
	Progress func(Progress)
	// Measured is called after Hold while all clients are connected. It may be nil.
	Measured func()
}

// Run connects all clients. It returns the times from when each connection was due until the client was signed in.
func (c *Connections) Run(ctx context.Context, service Service) (*Result, error) {
	if c.Connections < 1 || c.Rate <= 0 {
		return nil, fmt.Errorf("%d connections at %v per second: want both to be at least 1", c.Connections, c.Rate)
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	latency, begin := newLatencies(), time.Now()
	var (
		conns   = make([]Conn, c.Connections)
		open    atomic.Int64
		dialing errgroup.Group
	)
	defer closeAll(conns)

	stop := tellProgress(c.Progress, func() Progress {
		return Progress{Elapsed: time.Since(begin), Sent: open.Load(), Delivered: open.Load(), Second: latency.latest()}
	})
	defer stop()

	err := callAtRate(ctx, begin, c.Rate, c.Connections, func(i int) error {
		dialing.Go(func() (err error) {
			conns[i], err = service.Connect(ctx, i, user(i), func([]byte) {}, func(err error) { cancel(err) })
			if err != nil {
				cancel(err)
				return err
			}

			due := dueAt(begin, c.Rate, i)
			latency.record(due.Sub(begin), time.Since(due))
			open.Add(1)
			return nil
		})
		return nil
	})
	if err := errors.Join(err, dialing.Wait()); err != nil {
		return nil, cmp.Or(context.Cause(ctx), err) // the first failure ends the others
	}

	if c.Hold > 0 {
		select {
		case <-time.After(c.Hold):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}

	if c.Measured != nil {
		c.Measured()
	}
	return &Result{Sent: open.Load(), Latency: latency.Total(), Seconds: latency.Seconds()}, nil
}

// closeAll closes all connections that are open.
func closeAll(conns []Conn) {
	var closing errgroup.Group
	closing.SetLimit(32)
	for _, c := range conns {
		if c != nil {
			closing.Go(c.Close)
		}
	}
	_ = closing.Wait()
}

// tellProgress calls tell each second with the result of get, until stop is called.
func tellProgress(tell func(Progress), get func() Progress) (stop func()) {
	if tell == nil {
		return func() {}
	}

	done := make(chan struct{})
	var telling sync.WaitGroup
	telling.Go(func() {
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				tell(get())
			case <-done:
				return
			}
		}
	})

	return func() {
		close(done)
		telling.Wait()
	}
}
