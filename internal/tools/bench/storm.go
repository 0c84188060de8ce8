package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
)

// Storm is a load of clients that all lose their connections at the same moment and reconnect, as after the loss of a
// node or of a network.
type Storm struct {
	Connections int
	Rate        float64 // connections a second before the cut
	Progress    func(Progress)
	// Cut is called when all clients are connected, right before they lose their connections. It may be nil.
	Cut func() error
	// Measured is called when all clients are connected again. It may be nil.
	Measured func()
}

// A client waits between minReconnect and maxReconnect before it reconnects, like package client. After a refusal it
// waits as long as the service says.
const minReconnect, maxReconnect = 125 * time.Millisecond, 375 * time.Millisecond

// Run connects all clients, cuts their connections, and returns the times from the cut until each client was signed in
// again. Result.Seconds has them by the second in which that happened.
func (s *Storm) Run(ctx context.Context, service Service) (*Result, error) {
	if s.Connections < 1 || s.Rate <= 0 {
		return nil, fmt.Errorf("%d connections at %v per second: want both to be at least 1", s.Connections, s.Rate)
	}

	conns := make([]Conn, s.Connections)
	defer func() { closeAll(conns) }()
	var connecting errgroup.Group
	err := callAtRate(ctx, time.Now(), s.Rate, s.Connections, func(i int) error {
		connecting.Go(func() (err error) {
			conns[i], err = reconnect(ctx, service, i)
			return err
		})
		return nil
	})
	if err := errors.Join(err, connecting.Wait()); err != nil {
		return nil, err
	}

	if s.Cut != nil {
		if err := s.Cut(); err != nil {
			return nil, err
		}
	}

	latency, cut := newLatencies(), time.Now()
	stop := tellProgress(s.Progress, func() Progress {
		back := latency.Total()
		return Progress{Elapsed: time.Since(cut), Sent: int64(s.Connections), Delivered: back.Count, Second: back}
	})
	defer stop()

	var reconnecting errgroup.Group
	for i := range conns {
		reconnecting.Go(func() (err error) {
			_ = conns[i].Close()                                                   // as if the network had ended it
			if !retry.Sleep(ctx, minReconnect+rand.N(maxReconnect-minReconnect)) { //nolint:gosec // not a secret
				return context.Cause(ctx)
			}
			if conns[i], err = reconnect(ctx, service, i); err != nil {
				return err
			}

			latency.record(time.Since(cut), time.Since(cut))
			return nil
		})
	}
	if err := reconnecting.Wait(); err != nil {
		return nil, err
	}

	if s.Measured != nil {
		s.Measured()
	}
	return &Result{Sent: int64(s.Connections), Latency: latency.Total(), Seconds: latency.Seconds()}, nil
}

// maxAttempts is how often a client tries to connect before the run fails.
const maxAttempts = 20

// reconnect signs a user in, with keepConnecting.
func reconnect(ctx context.Context, service Service, i int) (c Conn, err error) {
	err = keepConnecting(ctx, func() (err error) {
		c, err = service.Connect(ctx, i, user(i), func([]byte) {}, func(error) {})
		return err
	})
	return c, err
}

// keepConnecting calls connect until it succeeds. After a refusal it waits as long as the service says, and after any
// other failure longer each time.
func keepConnecting(ctx context.Context, connect func() error) error {
	for attempt := 1; ; attempt++ {
		err := connect()
		if err == nil || attempt == maxAttempts {
			return err
		}

		pause := time.Duration(attempt) * (minReconnect + rand.N(maxReconnect-minReconnect)) //nolint:gosec // not a secret
		var refusal *wire.Error
		if errors.As(err, &refusal) {
			if !refusal.Retryable() {
				return err
			}
			pause = cmp.Or(time.Duration(refusal.RetryMS)*time.Millisecond, pause)
		}

		if !retry.Sleep(ctx, pause) {
			return context.Cause(ctx)
		}
	}
}
