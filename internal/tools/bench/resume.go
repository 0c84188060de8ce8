package bench

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Resumes is a load of clients whose connections break while the first member of each room writes. They reconnect with
// their cursors and receive the missed messages.
type Resumes struct {
	Rooms              // its Rate is the message rate
	ResumeRate float64 // broken connections per second
}

// Run returns the times from when each connection broke until the client had all messages from before its new sign-in.
// Messages are checked as in Rooms.
func (o *Resumes) Run(ctx context.Context, p *Parley) (*Result, error) {
	if o.ResumeRate <= 0 || o.Members < 2 {
		return nil, fmt.Errorf(
			"%v reconnects per second in rooms of %d members: want a positive rate and at least 2 members",
			o.ResumeRate, o.Members)
	}

	r := &resuming{Parley: p, options: o, latency: newLatencies()}
	rooms := o.Rooms
	rooms.senders, rooms.whileSending, rooms.latest = 1, r.breakAll, r.latency.latest
	messages, err := rooms.Run(ctx, r)
	if err != nil {
		return nil, err
	}

	return &Result{
		Sent:      r.latency.Total().Count,
		Delivered: messages.Delivered,
		Latency:   r.latency.Total(),
		Seconds:   r.latency.Seconds(),
	}, nil
}

// resuming is Parley with clients that reconnect.
type resuming struct {
	*Parley
	options *Resumes
	latency *Latencies

	mu    sync.Mutex
	conns map[int]*resumedConn // by the number of the connection
}

// resumedConn is a user's present connection. Users whose connections break send nothing.
type resumedConn struct {
	*parleyConn
	endpoint int
	room     event.Conv
	breaking sync.Mutex // held while the connection is replaced
}

func (r *resuming) Connect(
	ctx context.Context, endpoint int, user string, receive func([]byte), failed func(error),
) (Conn, error) {
	first, err := r.dial(ctx, endpoint, user, receive, failed)
	if err != nil {
		return nil, err
	}

	c := &resumedConn{parleyConn: first, endpoint: endpoint}
	if _, err := first.signIn(nil); err != nil {
		return nil, err
	}
	go first.read()

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.conns == nil {
		r.conns = make(map[int]*resumedConn)
	}
	r.conns[endpoint] = c
	return c, nil
}

func (r *resuming) CreateRoom(ctx context.Context, members []Conn) (string, error) {
	now := make([]Conn, len(members))
	for i, m := range members {
		now[i] = m.(*resumedConn).parleyConn
	}
	name, err := r.Parley.CreateRoom(ctx, now)
	if err != nil {
		return "", err
	}
	room, err := event.ParseConv(name)
	for _, m := range members {
		m.(*resumedConn).room = room
	}
	return name, err
}

// breakAll breaks connections in turn, skipping each room's first member.
func (r *resuming) breakAll(ctx context.Context, begin time.Time) error {
	var (
		o        = r.options
		rooms    = o.Connections / o.Members
		resuming errgroup.Group
	)
	err := callAtRate(ctx, begin, o.ResumeRate, int(o.ResumeRate*o.Duration.Seconds()), func(i int) error {
		c := r.conns[i%rooms*o.Members+1+i/rooms%(o.Members-1)]
		resuming.Go(func() error {
			due := dueAt(begin, o.ResumeRate, i)
			if err := r.resume(ctx, c); err != nil {
				return err
			}
			r.latency.record(due.Sub(begin), time.Since(due))
			return nil
		})
		return nil
	})
	if err != nil {
		return err
	}

	return resuming.Wait()
}

// resume breaks a connection, opens the next one, and waits until that has caught up.
func (r *resuming) resume(ctx context.Context, c *resumedConn) error {
	c.breaking.Lock()
	defer c.breaking.Unlock()

	old := c.parleyConn
	_ = old.Close() // as if the network had ended it
	select {
	case <-old.ended:
	case <-ctx.Done():
		return context.Cause(ctx)
	}

	next, err := r.dial(ctx, c.endpoint, old.user, old.receive, old.failed)
	if err != nil {
		return err
	}
	c.parleyConn, next.last = next, old.last

	origin := string(old.last.origin)
	cursor := wire.ConvCursor{Conv: c.room, Cursor: event.Cursor{}.With(origin, old.last.seq)}
	welcome, err := next.signIn([]wire.ConvCursor{cursor})
	if err != nil {
		return err
	}

	caughtUp := make(chan struct{})
	for _, conv := range welcome.Conversations {
		if conv.ID == c.room {
			next.wanted, next.caughtUp = conv.Head.Get(origin), caughtUp
		}
	}
	next.checkCaughtUp()
	go next.read()

	select {
	case <-caughtUp:
		return nil
	case <-time.After(r.options.quiet()):
		return fmt.Errorf("%s had not received the missed messages %v after reconnecting", old.user, r.options.quiet())
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
