package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

// Event is a load of connected guests who all join one room by its link at once, while its host sends messages.
type Event struct {
	Guests   int
	Rate     float64       // messages per second
	Duration time.Duration // of sending; the guests join after a tenth of it
	Payload  int           // size of a text in bytes
	// Progress, Began and Measured are as in Rooms. An error of Began ends the run.
	Progress func(Progress)
	Began    func() error
	Measured func()
}

// EventResult has the figures that only an Event has.
type EventResult struct {
	Quiet      Quantiles `json:"quiet"`       // messages in another room meanwhile, which the caller measures
	Joins      Quantiles `json:"joins"`       // from when all guests were due to join until each was in the room
	JoinEvents int64     `json:"join_events"` // the events that named the guests
}

// Run returns the times from when each message of the host was due until each guest received it. It fails unless each
// guest receives all messages after their join, once and in order. The service may refuse messages of the host and
// delay joins.
func (o *Event) Run(ctx context.Context, p *Parley) (*Result, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r := &eventRun{
		Event:   o,
		fail:    cancel,
		latency: newLatencies(),
		joins:   newLatencies(),
		guests:  make([]guest, o.Guests),
	}
	r.sending = &Rooms{Connections: 1, Members: 1, Rate: o.Rate, Duration: o.Duration, Payload: o.Payload}
	if err := r.sending.Check(); err != nil {
		return nil, err
	}

	conns := make([]Conn, o.Guests+1)
	defer closeAll(conns)
	if err := r.prepare(ctx, p, conns); err != nil {
		return nil, errors.Join(context.Cause(ctx), err)
	}

	prose() // takes some time once
	if o.Began != nil {
		if err := o.Began(); err != nil {
			return nil, err
		}
	}

	begin := time.Now()
	defer tellProgress(o.Progress, func() Progress {
		return Progress{
			Elapsed:   time.Since(begin),
			Sent:      r.sent.Load(),
			Delivered: r.delivered.Load(),
			Second:    r.latency.latest(),
		}
	})()

	if err := r.hold(ctx, begin); err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}

	if o.Measured != nil {
		o.Measured()
	}
	return &Result{
		Sent: r.sent.Load(), Delivered: r.delivered.Load(), Refused: r.refused.Load(),
		Latency: r.latency.Total(), Seconds: r.latency.Seconds(),
		Event: &EventResult{Joins: r.joins.Total(), JoinEvents: r.joinEvents.Load()},
	}, nil
}

// eventRun is the state of one run.
type eventRun struct {
	*Event
	sending    *Rooms // the host's messages
	fail       context.CancelCauseFunc
	host       *parleyConn
	guests     []guest
	room       event.Conv
	invitation string
	begin      atomic.Pointer[time.Time] // set before the first message

	latency, joins                       *Latencies
	sent, delivered, refused, joinEvents atomic.Int64

	mu       sync.Mutex
	origin   string   // of the host's messages
	accepted []uint64 // their sequence numbers, as the host has received them
}

// guest is a user who joins.
type guest struct {
	conn     *parleyConn
	head     event.Cursor // of the room, right before their join
	order    *receiver
	received atomic.Int64
}

// prepare connects the host and the guests, and creates the room and its link. It stores the connections in conns.
func (r *eventRun) prepare(ctx context.Context, p *Parley, conns []Conn) error {
	var connecting errgroup.Group
	connecting.SetLimit(32)
	for i := range r.guests {
		connecting.Go(func() (err error) {
			g := &r.guests[i]
			g.order = newReceiver(1, 1)
			conns[i], err = p.Connect(ctx, i, fmt.Sprint("bench-guest-", i), func(text []byte) { r.receive(g, text) },
				r.fail)
			g.conn, _ = conns[i].(*parleyConn)
			return err
		})
	}
	err := connecting.Wait()
	if err != nil {
		return err
	}

	if r.host, err = p.dial(ctx, 0, "bench-host", r.receiveOwn, r.fail); err != nil {
		return err
	}
	conns[r.Guests] = r.host
	r.host.onRefused = func() { r.refused.Add(1) }
	if _, err := r.host.signIn(nil); err != nil {
		return err
	}
	go r.host.read()

	room, err := askFor[*wire.Conversation](ctx, r.host, &wire.Create{ID: 2, Kind: event.ConvRoom, Name: "event"})
	if err != nil {
		return err
	}
	invitation, err := askFor[*wire.Invitation](ctx, r.host, &wire.Invite{ID: 3, Conv: room.ID, Uses: r.Guests})
	if err == nil {
		r.room, r.invitation = room.ID, invitation.Token
	}
	return err
}

// askFor sends a request, whose answer must be an F.
func askFor[F wire.ServerFrame](ctx context.Context, c *parleyConn, f wire.ClientFrame) (F, error) {
	frame, err := c.ask(ctx, f)
	answer, ok := frame.(F)
	if err == nil && !ok {
		err = fmt.Errorf("%s from %s: unexpected response %T", f.Type(), c.user, frame)
	}
	return answer, err
}

// hold holds the event, and waits until all its messages have arrived.
func (r *eventRun) hold(ctx context.Context, begin time.Time) error {
	r.begin.Store(&begin)
	running, runCtx := errgroup.WithContext(ctx)
	running.Go(func() error {
		var text []byte
		return callAtRate(runCtx, begin, r.Rate, r.sending.messages(), func(i int) error {
			text = appendText(text[:0], i, r.Payload)
			r.sent.Add(1)
			return r.host.Send(r.room.String(), text)
		})
	})

	due := begin.Add(r.Duration / 10)
	retry.Sleep(runCtx, time.Until(due))
	for i := range r.guests {
		running.Go(func() error {
			g := &r.guests[i]
			room, err := askFor[*wire.Conversation](runCtx, g.conn, &wire.Join{ID: 2, Invitation: r.invitation})
			if err == nil {
				g.head = room.Head
				r.joins.record(0, time.Since(due))
			}
			return err
		})
	}

	if err := running.Wait(); err != nil {
		return err
	}
	return r.waitForDeliveries(ctx)
}

// receive checks a text that a guest has received.
func (r *eventRun) receive(g *guest, text []byte) {
	i, err := messageNumber(text, r.sending.messages(), r.Payload)
	if err == nil {
		err = g.order.take(i, 0, 0)
	}
	if err != nil {
		r.fail(err)
		return
	}
	begin := *r.begin.Load()
	due := dueAt(begin, r.Rate, i)
	r.latency.record(due.Sub(begin), time.Since(due))
	r.delivered.Add(1)
	g.received.Add(1)
}

// receiveOwn records a message that the host has received, and so the service has accepted.
func (r *eventRun) receiveOwn([]byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.origin, r.accepted = string(r.host.last.origin), append(r.accepted, r.host.last.seq)
}

// waitForDeliveries waits until each guest has the messages that follow their join.
func (r *eventRun) waitForDeliveries(ctx context.Context) error {
	last, since := int64(-1), time.Now()
	for retry.Sleep(ctx, 10*time.Millisecond) {
		err := r.checkDeliveries()
		if delivered := r.delivered.Load(); delivered != last {
			last, since = delivered, time.Now()
		}
		if err == nil || time.Since(since) > r.sending.quiet() {
			return err
		}
	}
	return context.Cause(ctx)
}

// checkDeliveries returns an error unless all messages have arrived.
func (r *eventRun) checkDeliveries() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if want := r.sending.messages() - int(r.refused.Load()); len(r.accepted) != want {
		return fmt.Errorf("the host received %d of its %d messages", len(r.accepted), want)
	}

	heads := make(map[string]struct{})
	for i := range r.guests {
		g := &r.guests[i]
		before := sort.Search(len(r.accepted), func(k int) bool { return r.accepted[k] > g.head.Get(r.origin) })
		if got, want := g.received.Load(), int64(len(r.accepted)-before); got != want {
			return fmt.Errorf("%s received %d of the %d messages sent after they joined", g.conn.user, got, want)
		}
		heads[g.head.String()] = struct{}{}
	}

	r.joinEvents.Store(int64(len(heads))) // guests who are named in one event have joined at the same head
	return nil
}
