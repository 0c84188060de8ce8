package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/retry"
)

// Rooms is a load of messages in rooms. Each member of a room receives each message there, the sender too.
type Rooms struct {
	Connections int           // in all rooms
	Members     int           // of one room; divides Connections
	Rate        float64       // messages per second in all rooms
	Duration    time.Duration // of sending
	Payload     int           // size of a text in bytes
	Regions     []string      // the region of each endpoint; nil if there is only one region
	Span        int           // how many of those each room has members in; 0 for as many as possible
	// Quiet is the time without any arrival after which missing messages count as lost; 0 means 30 s.
	Quiet time.Duration
	// Progress is called each second with the figures of the previous one, and at the end. It may be nil.
	Progress func(Progress)
	// Began is called when the rooms exist, right before the first message. It may be nil.
	Began func()
	// Measured is called when all messages have arrived, while all clients are connected. It may be nil.
	Measured func()

	// Refused returns how many messages the service has refused. No member receives those. It may be nil.
	Refused func() int64

	// Number of members of each room that write; 0 means all.
	senders      int
	whileSending func(ctx context.Context, begin time.Time) error // runs while messages are sent; may be nil
	// The latencies for Progress; nil means message latencies.
	latest func() Quantiles
}

// Progress is the progress of a run.
type Progress struct {
	Elapsed   time.Duration
	Sent      int64
	Delivered int64
	Second    Quantiles // of the messages due in one of the last seconds
}

// Check validates the load.
func (o *Rooms) Check() error {
	switch {
	case o.Members < 1 || o.Connections < o.Members || o.Connections%o.Members != 0:
		return fmt.Errorf("%d connections in rooms of %d members: want a multiple of the room size",
			o.Connections, o.Members)
	case o.Rate <= 0 || o.Duration <= 0 || float64(o.messages()) < 1:
		return fmt.Errorf("%v messages per second for %v: want at least one message", o.Rate, o.Duration)
	case o.Payload < numberDigits+1 || o.Payload > maxPayload:
		return fmt.Errorf("payload of %d bytes: want %d to %d", o.Payload, numberDigits+1, maxPayload)
	}
	return nil
}

func (o *Rooms) messages() int { return int(o.Rate * o.Duration.Seconds()) }

func (o *Rooms) quiet() time.Duration { return cmp.Or(o.Quiet, 30*time.Second) }

// sender returns the connection that sends message i. Rooms and their members take turns.
func (o *Rooms) sender(i int) int {
	rooms := o.Connections / o.Members
	senders := o.senders
	if senders == 0 {
		senders = o.Members
	}
	return i%rooms*o.Members + i/rooms%senders
}

// duplicateTime is how long a run waits for duplicates of its last messages.
const duplicateTime = 100 * time.Millisecond

// Run puts the load on a service. It returns the times from when each message was due until each member received it.
// With Regions, Pairs has the same for each pair of regions.
func (o *Rooms) Run(ctx context.Context, service Service) (*Result, error) {
	if err := o.Check(); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r := &roomsRun{
		Rooms:     o,
		fail:      cancel,
		regions:   max(len(o.Regions), 1),
		all:       newLatencies(),
		lateness:  newLatencies(),
		receivers: make([]*receiver, o.Connections),
		conns:     make([]Conn, o.Connections),
	}
	if r.regions > 1 {
		r.pairs = make([]*Latencies, r.regions*r.regions)
		for i := range r.pairs {
			r.pairs[i] = newLatencies()
		}
	}

	defer closeAll(r.conns)
	if err := r.connect(ctx, service); err != nil {
		return nil, errors.Join(context.Cause(ctx), err)
	}

	if err := r.sendMessages(ctx); err != nil {
		return nil, err
	}
	if o.Measured != nil {
		o.Measured()
	}

	if !retry.Sleep(ctx, min(o.quiet(), duplicateTime)) {
		return nil, context.Cause(ctx)
	}
	if err := r.compareOrder(); err != nil {
		return nil, err
	}

	return r.result(), nil
}

// roomsRun is the state of one run.
type roomsRun struct {
	*Rooms
	fail    context.CancelCauseFunc
	regions int
	begin   time.Time // set before the first message

	conns     []Conn // room after room
	rooms     []string
	receivers []*receiver

	sent, delivered atomic.Int64
	all             *Latencies
	lateness        *Latencies   // from when a message was due until it was sent
	pairs           []*Latencies // by region of the sender, then of the receiver; nil if there is one region
}

// region returns the number of the region of a connection.
func (r *roomsRun) region(conn int) int { return r.endpoint(conn) % r.regions }

// endpoint returns the number of a connection's endpoint. With Span, each room begins in the next region.
func (r *roomsRun) endpoint(conn int) int {
	if r.Span == 0 {
		return conn
	}
	return conn/r.Members + conn%r.Members%r.Span
}

func (r *roomsRun) connect(ctx context.Context, service Service) error {
	var connecting errgroup.Group
	connecting.SetLimit(32)
	for i := range r.conns {
		r.receivers[i] = newReceiver(r.Members, r.regions)
		connecting.Go(func() (err error) {
			receive := func(text []byte) { r.receive(i, text) }
			r.conns[i], err = service.Connect(ctx, r.endpoint(i), fmt.Sprintf("bench-%d", i), receive, func(err error) {
				r.fail(err)
			})
			return err
		})
	}
	if err := connecting.Wait(); err != nil {
		return err
	}

	for members := range slices.Chunk(r.conns, r.Members) {
		room, err := service.CreateRoom(ctx, members)
		if err != nil {
			return err
		}
		r.rooms = append(r.rooms, room)
	}

	return nil
}

// receive checks a text that a connection has received.
func (r *roomsRun) receive(conn int, text []byte) {
	now := time.Now()
	i, err := messageNumber(text, r.messages(), r.Payload)
	if err != nil {
		r.fail(err)
		return
	}

	from := r.sender(i)
	if from/r.Members != conn/r.Members {
		r.fail(fmt.Errorf("connection %d: message %d belongs to another room", conn, i))
		return
	}
	if err := r.receivers[conn].take(i, from%r.Members, r.region(from)); err != nil {
		r.fail(fmt.Errorf("connection %d: %w", conn, err))
		return
	}

	due := dueAt(r.begin, r.Rate, i)
	r.all.record(due.Sub(r.begin), now.Sub(due))
	if r.pairs != nil {
		r.pairs[r.region(from)*r.regions+r.region(conn)].record(due.Sub(r.begin), now.Sub(due))
	}
	r.delivered.Add(1)
}

// sendMessages sends all messages and waits for their arrival.
func (r *roomsRun) sendMessages(ctx context.Context) error {
	prose() // takes some time once
	if r.Began != nil {
		r.Began()
	}
	r.begin = time.Now().Add(100 * time.Millisecond)

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var sending errgroup.Group

	// Each sending goroutine has its own share of the connections, so that only one writes to a connection.
	senders := min(runtime.GOMAXPROCS(0), r.Connections)
	n := r.messages()
	for s := range senders {
		sending.Go(func() error {
			var text []byte
			return callSomeAtRate(ctx, r.begin, r.Rate, n, func(i int) bool {
				return r.sender(i)%senders == s
			}, func(i int) error {
				from := r.sender(i)
				r.lateness.record(0, time.Since(dueAt(r.begin, r.Rate, i)))
				text = appendText(text[:0], i, r.Payload)
				r.sent.Add(1)
				return r.conns[from].Send(r.rooms[from/r.Members], text)
			})
		})
	}
	if r.whileSending != nil {
		sending.Go(func() error { return r.whileSending(ctx, r.begin) })
	}

	over := make(chan error, 1)
	go func() { over <- sending.Wait() }()
	return r.watch(ctx, over)
}

// watch waits for the end of sending, then for messages in flight, and reports the progress.
func (r *roomsRun) watch(ctx context.Context, over <-chan error) error {
	all := int64(r.messages()) * int64(r.Members)
	quiet := r.quiet()
	tick, each := time.NewTicker(10*time.Millisecond), time.Now().Add(time.Second)
	defer tick.Stop()
	want, last, since := all, int64(-1), time.Now()

	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case err := <-over:
			if err != nil {
				return errors.Join(context.Cause(ctx), err)
			}
			over = nil
		case now := <-tick.C:
			delivered := r.delivered.Load()
			if delivered != last {
				last, since = delivered, now
			}
			if r.Refused != nil {
				want = all - r.Refused()*int64(r.Members)
			}

			done := over == nil && delivered >= want
			if r.Progress != nil && (done || now.After(each)) {
				each = each.Add(time.Second)
				r.Progress(r.progress(now))
			}

			switch {
			case done:
				return nil
			case over == nil && now.Sub(since) > quiet:
				return fmt.Errorf("%d of %d deliveries are still missing %v after the last one",
					want-delivered, want, quiet)
			}
		}
	}
}

func (r *roomsRun) progress(now time.Time) Progress {
	latest := r.latest
	if latest == nil {
		latest = r.all.latest
	}
	return Progress{Elapsed: now.Sub(r.begin), Sent: r.sent.Load(), Delivered: r.delivered.Load(), Second: latest()}
}

// compareOrder checks that all members of a room received the messages of each region in the same order. It is called
// when all have arrived.
func (r *roomsRun) compareOrder() error {
	for first := 0; first < len(r.receivers); first += r.Members {
		for i := first; i < first+r.Members; i++ {
			if !slices.Equal(r.receivers[i].order, r.receivers[first].order) {
				return fmt.Errorf("connections %d and %d received their room's messages in different orders", first, i)
			}
		}
	}
	return nil
}

func (r *roomsRun) result() *Result {
	res := &Result{
		Sent:      r.sent.Load(),
		Delivered: r.delivered.Load(),
		Latency:   r.all.Total(),
		Lateness:  r.lateness.Total(),
		Seconds:   r.all.Seconds(),
	}

	if r.Refused != nil {
		res.Refused = r.Refused()
	}
	for i, l := range r.pairs {
		if total := l.Total(); total.Count > 0 {
			res.Pairs = append(res.Pairs, Pair{
				From:    r.Regions[i/r.regions],
				To:      r.Regions[i%r.regions],
				Latency: total,
			})
		}
	}

	return res
}
