package bench

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"
)

// Phase is a time in which the clients of Phases do one thing.
type Phase int

// The phases, in their order.
const (
	Sending      Phase = iota // as in Web, with typing signals and read marks
	Reconnecting              // only the users with Accounts
	Silent                    // apart from what keeps a connection open
)

// Phases is a load of web clients that do one thing at a time, so that each thing's cost can be measured. Each Phase
// lasts for Duration, or until Measure returns.
type Phases struct {
	Web

	ReconnectRate float64 // per second
	// Measure is called at the start of each phase, and runs beside its load. count returns the messages or reconnects
	// so far, or the number of silent clients.
	Measure func(ctx context.Context, phase Phase, count func() int64) error
}

// Run checks and times messages and reconnects as Web does. It doesn't call Measured.
func (o *Phases) Run(ctx context.Context, p *Parley) (*Result, error) {
	s := newWebService(p, &o.Web)
	s.load.whileSending = func(ctx context.Context, begin time.Time) error {
		return o.measure(ctx, Sending, s.countSent, func(ctx context.Context) error { return s.typeAhead(ctx, begin) })
	}

	var laterErr error
	s.load.Measured = func() { laterErr = o.runLaterPhases(ctx, s) }
	result, err := s.run(ctx)
	if err := errors.Join(laterErr, err); err != nil {
		return nil, err
	}
	return result, nil
}

// runLaterPhases runs the phases after Sending.
func (o *Phases) runLaterPhases(ctx context.Context, s *webService) error {
	countReconnects := func() int64 { return s.reconnectTimes.Total().Count }
	err := o.measure(ctx, Reconnecting, countReconnects, func(ctx context.Context) error {
		return s.reconnectAtRate(ctx, s.pages[:o.Accounts], time.Now(), o.ReconnectRate)
	})
	if err != nil {
		return err
	}

	return o.Measure(ctx, Silent, func() int64 { return int64(len(s.pages)) })
}

// measure calls Measure beside a load.
func (o *Phases) measure(ctx context.Context, phase Phase, count func() int64, load func(context.Context) error) error {
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error { return load(ctx) })
	both.Go(func() error { return o.Measure(ctx, phase, count) })
	return both.Wait()
}

// countSent returns the number of messages that all pages have sent.
func (s *webService) countSent() (n int64) {
	for _, p := range s.pages {
		n += p.sent.Load()
	}
	return n
}
