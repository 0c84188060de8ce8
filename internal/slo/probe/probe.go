package probe

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// UserPrefix starts the names of probe users.
const UserPrefix = "parley-probe."

// IsUser reports whether a name belongs to a probe user.
func IsUser(name string) bool { return strings.HasPrefix(name, UserPrefix) }

// Prober keeps a probe user connected to each region.
type Prober struct {
	key      func() (auth.Key, error)
	byRegion map[string]*user
}

// Result is the outcome of a message from one region to another.
type Result struct {
	From, To string
	Latency  time.Duration // from sending the message until its arrival
	Err      error
}

// New returns a Prober. It calls key at each sign-in for the key that signs the token. The caller must close it.
func New(key func() (auth.Key, error)) *Prober {
	return &Prober{key: key, byRegion: make(map[string]*user)}
}

// Close disconnects the probe users.
func (p *Prober) Close() {
	for _, u := range p.byRegion {
		u.Close()
	}
}

// user is a user who sends and receives probe messages.
type user struct {
	*client.Client
	name string
	urls []string

	mu       sync.Mutex
	arrivals map[string]chan time.Time // arrival times by idempotency key; each channel has room for one
}

// connect connects a probe user to each region.
func (p *Prober) connect(urls map[string][]string) error {
	for region, u := range p.byRegion {
		if !slices.Equal(urls[region], u.urls) && len(urls[region]) > 0 {
			u.Close()
			delete(p.byRegion, region)
		}
	}

	for region, at := range urls {
		if p.byRegion[region] != nil || len(at) == 0 {
			continue
		}

		u := &user{name: UserPrefix + region, urls: at, arrivals: make(map[string]chan time.Time)}
		var err error
		u.Client, err = client.New(client.Config{
			URLs: at, Device: "probe", Handlers: client.Handlers{Event: u.handleEvent},
			Dial: new(net.Dialer).DialContext, // without a proxy
			Token: func(context.Context) (string, error) {
				key, err := p.key()
				if err != nil {
					return "", err
				}
				return auth.Issue(key, u.name, region, time.Now().Add(time.Hour))
			},
		})
		if err != nil {
			return fmt.Errorf("region %s: %w", region, err)
		}

		p.byRegion[region] = u
	}

	return nil
}

// Probe sends a message from each region to all others. It returns the results when all have arrived or timed out.
// urls has the client URLs of each region, or none if they are unknown.
func (p *Prober) Probe(ctx context.Context, urls map[string][]string, timeout time.Duration) []Result {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	regions := slices.Sorted(maps.Keys(urls))
	connectErrs := make(map[string]error, len(regions)) // by region: why its probe user is not connected, or nil
	connectErr := p.connect(urls)
	var (
		mu      sync.Mutex
		probing sync.WaitGroup
		all     []Result
	)

	// Connecting gets half of the time, so that the messages have the other half if a user cannot sign in.
	connectCtx, cancelConnect := context.WithTimeout(ctx, timeout/2)
	defer cancelConnect()
	for _, region := range regions {
		probing.Go(func() {
			err := p.waitConnected(connectCtx, region, connectErr)
			mu.Lock()
			defer mu.Unlock()
			connectErrs[region] = err
		})
	}
	probing.Wait()

	for _, from := range regions {
		probing.Go(func() {
			results := p.probeFrom(ctx, from, regions, connectErrs)
			mu.Lock()
			defer mu.Unlock()
			all = append(all, results...)
		})
	}
	probing.Wait()

	slices.SortFunc(all, func(a, b Result) int { return strings.Compare(a.From+" "+a.To, b.From+" "+b.To) })
	return all
}

// waitConnected waits until a region's probe user is connected, or returns the reason why it is not.
func (p *Prober) waitConnected(ctx context.Context, region string, connectErr error) error {
	u := p.byRegion[region]
	if u == nil {
		return cmp.Or(connectErr, fmt.Errorf("the URL of %s is unknown: check its link in parley status", region))
	}
	if _, err := u.Connected(ctx); err != nil {
		return fmt.Errorf("cannot sign in to %s", region)
	}
	return nil
}

// probeFrom sends a message from one region, and waits until the others have received it.
func (p *Prober) probeFrom(
	ctx context.Context, from string, regions []string, connectErrs map[string]error,
) (results []Result) {
	key := rand.Text()[:12]
	received := make(map[string]chan time.Time)
	defer func() {
		for to := range received {
			p.byRegion[to].forget(key)
		}
	}()

	var others []string
	for _, to := range regions {
		if to == from && len(regions) > 1 {
			continue
		}
		results = append(results, Result{From: from, To: to, Err: cmp.Or(connectErrs[from], connectErrs[to])})
		if results[len(results)-1].Err == nil {
			received[to] = p.byRegion[to].expect(key)
			others = append(others, p.byRegion[to].name)
		}
	}
	if len(others) == 0 {
		return results
	}

	start, err := p.byRegion[from].send(ctx, key, others)
	for i := range results {
		r := &results[i]
		if r.Err != nil {
			continue
		}
		r.Err = err
		if err != nil {
			continue
		}

		if at, hasArrived := waitArrival(ctx, received[r.To]); hasArrived {
			r.Latency = at.Sub(start)
		} else {
			r.Err = errors.New("did not arrive")
		}
	}

	return results
}

// waitArrival returns when a message has arrived, even if ctx has expired during the wait for another region.
func waitArrival(ctx context.Context, arrival <-chan time.Time) (at time.Time, hasArrived bool) {
	select {
	case at = <-arrival:
		return at, true
	case <-ctx.Done():
		if len(arrival) > 0 {
			return <-arrival, true
		}
		return at, false
	}
}

// send sends a message to other probe users in the user's room, which is created the first time.
func (u *user) send(ctx context.Context, key string, others []string) (start time.Time, err error) {
	room, err := u.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "probe", Key: "probe"})
	if err == nil {
		err = u.Add(ctx, room.ID, others...)
	}
	if err != nil {
		return start, fmt.Errorf("set up the room of %s: %w", u.name, err)
	}
	start = time.Now()
	if _, err = u.Send(ctx, wire.Send{Conv: room.ID, Kind: event.KindMessage, Key: key, Text: "probe"}); err != nil {
		err = fmt.Errorf("cannot send as %s: %w", u.name, err)
	}
	return start, err
}

func (u *user) expect(key string) chan time.Time {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.arrivals[key] = make(chan time.Time, 1)
	return u.arrivals[key]
}

func (u *user) forget(key string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.arrivals, key)
}

func (u *user) handleEvent(e *event.Event) {
	u.mu.Lock()
	defer u.mu.Unlock()
	select {
	case u.arrivals[e.Key] <- time.Now():
	default: // the message is not expected any more
	}
}
