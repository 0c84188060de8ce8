package bench

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

// Homes is a load of messages in rooms, from users who are spread over all regions but start with the same home. Its
// clients reconnect and resume when their home moves. It uses these fields of Rooms: Connections, Members, Rate,
// Duration, Payload, Quiet, Progress, Began and Measured.
type Homes struct {
	Rooms
}

// HomesResult says where the users of Homes have ended up. The latencies measure the time to acknowledgment.
type HomesResult struct {
	AtHome  int       `json:"at_home"` // users whose home is the region that they connect to, at the end
	Moved   int       `json:"moved"`   // users in AtHome whose home has changed
	Relayed Quantiles `json:"relayed"` // of messages that were due while their sender's home was another region
	After   Quantiles `json:"after"`   // of those that were due after their sender had moved
	Stayed  Quantiles `json:"stayed"`  // of those from users who started at home
}

// homesRun is the state of one run of Homes.
type homesRun struct {
	roomsRun

	users                  []*roamer // room after room
	convs                  []event.Conv
	relayed, after, stayed *Latencies
}

// roamer is a user of Homes.
type roamer struct {
	*client.Client

	isAtHome   atomic.Bool // by its latest welcome
	wasRelayed atomic.Bool // by any welcome
	received   map[int]bool
}

// Run puts the load on a service whose tokens all name the same home. It returns the times from when each message was
// due until it was acknowledged, and fails unless each member receives each message exactly once.
func (o *Homes) Run(ctx context.Context, service *Parley) (*Result, error) {
	if err := o.Check(); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r := &homesRun{
		roomsRun: roomsRun{Rooms: &o.Rooms, fail: cancel, all: newLatencies()},
		relayed:  newLatencies(),
		after:    newLatencies(),
		stayed:   newLatencies(),
	}
	defer func() {
		for _, u := range r.users {
			u.Close()
		}
	}()

	if err := r.connect(ctx, service); err != nil {
		return nil, errors.Join(context.Cause(ctx), err)
	}

	if o.Began != nil {
		o.Began()
	}
	r.begin = time.Now().Add(100 * time.Millisecond)
	over := make(chan error, 1)
	go func() { over <- r.send(ctx) }()
	if err := r.watch(ctx, over); err != nil {
		return nil, err
	}

	if o.Measured != nil {
		o.Measured()
	}
	if !retry.Sleep(ctx, duplicateTime) {
		return nil, context.Cause(ctx)
	}

	return r.result(), nil
}

// connect signs the users in, each through the next region, and creates their rooms.
func (r *homesRun) connect(ctx context.Context, service *Parley) error {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()

	names := make([]string, r.Connections)
	for i := range names {
		names[i] = fmt.Sprint("bench-", i)
		u := &roamer{received: make(map[int]bool)}
		c, err := client.New(client.Config{
			URLs:     []string{service.URLs[i%len(service.URLs)]},
			Token:    func(context.Context) (string, error) { return service.Token(names[i]) },
			Binary:   service.Binary,
			Handlers: r.handlers(i, u),
		})
		if err != nil {
			return err
		}
		u.Client, r.users = c, append(r.users, u)
	}

	for i, u := range r.users {
		if _, err := u.Connected(ctx); err != nil {
			return fmt.Errorf("sign in as %s: %w", names[i], err)
		}
	}

	r.convs = make([]event.Conv, r.Connections/r.Members)
	var creating errgroup.Group
	for room := range r.convs {
		creating.Go(func() error {
			first := room * r.Members
			request := wire.Create{Kind: event.ConvRoom, Name: "load", Members: names[first+1 : first+r.Members]}
			created, err := r.users[first].Create(ctx, request)
			if err == nil {
				r.convs[room] = created.ID
			}
			return err
		})
	}
	return creating.Wait()
}

// handlers track the home of user number n, and check what they receive. A sender's messages may change their order,
// because several are in flight, and a move changes their origin.
func (r *homesRun) handlers(n int, u *roamer) client.Handlers {
	return client.Handlers{
		State: func(s client.State) {
			if w := s.Welcome; w != nil {
				u.wasRelayed.CompareAndSwap(false, w.Home != w.Region)
				u.isAtHome.Store(w.Home == w.Region)
			}
		},
		Violation: func(v client.Violation) { r.fail(fmt.Errorf("connection %d: %v", n, v)) },
		Event: func(e *event.Event) {
			if e.Kind != event.KindMessage {
				return
			}
			switch i, err := messageNumber([]byte(e.Text), r.messages(), r.Payload); {
			case err != nil:
				r.fail(err)
			case r.sender(i)/r.Members != n/r.Members:
				r.fail(fmt.Errorf("connection %d: message %d belongs to another room", n, i))
			case u.received[i]:
				r.fail(fmt.Errorf("connection %d: message %d was received twice", n, i))
			default:
				u.received[i] = true
				r.delivered.Add(1)
			}
		},
	}
}

// send sends all messages on schedule, and waits for their acknowledgments.
func (r *homesRun) send(ctx context.Context) error {
	var sending sync.WaitGroup
	defer sending.Wait()
	return callSomeAtRate(ctx, r.begin, r.Rate, r.messages(), func(int) bool { return true }, func(i int) error {
		from := r.sender(i)
		u, kind := r.users[from], r.stayed
		if !u.isAtHome.Load() {
			kind = r.relayed
		} else if u.wasRelayed.Load() {
			kind = r.after
		}

		r.sent.Add(1)
		sending.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, answerWithin)
			defer cancel()
			message := wire.Send{Conv: r.convs[from/r.Members], Text: string(appendText(nil, i, r.Payload))}
			if _, err := u.Send(ctx, message); err != nil {
				r.fail(fmt.Errorf("connection %d: message %d: %w", from, i, err))
				return
			}

			due := dueAt(r.begin, r.Rate, i)
			kind.record(due.Sub(r.begin), time.Since(due))
			r.all.record(due.Sub(r.begin), time.Since(due))
		})
		return nil
	})
}

func (r *homesRun) result() *Result {
	homes := &HomesResult{Relayed: r.relayed.Total(), After: r.after.Total(), Stayed: r.stayed.Total()}
	for _, u := range r.users {
		if u.isAtHome.Load() {
			homes.AtHome++
			if u.wasRelayed.Load() {
				homes.Moved++
			}
		}
	}

	return &Result{
		Sent:      r.sent.Load(),
		Delivered: r.delivered.Load(),
		Latency:   r.all.Total(),
		Seconds:   r.all.Seconds(),
		Homes:     homes,
	}
}
