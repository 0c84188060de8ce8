package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/link/internal/routing"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// peer is another region.
type peer struct {
	name    string
	links   *Links
	log     *slog.Logger
	now     func() time.Time
	clock   slo.Clock // how far the clock of the node that answers is ahead of this node's
	conn    *routing.Router
	client  linkpb.RegionClient
	ctx     context.Context // ends with the link to the region
	running sync.WaitGroup

	steady      *clock.Steady
	steadyClock slo.Clock // like clock, but compares the nodes' steady clocks

	onIncident func(slo.Incident, time.Duration) (ended func()) // may be nil

	failures readFailures // of the shards that this node leads

	mu        sync.Mutex
	relayConn *relayConn           // for the next relay; nil before the first one
	own       *region.Region       // this region; nil before follow
	info      peers.Info           // as last received
	greetedAt time.Time            // when info was received; before that, when the link began
	roundTrip time.Duration        // to the node that answers; 0 if unknown
	lag       lagSample            // see watchLag
	node      string               // the node that answered last
	url       string               // for the region's clients; "" if unknown
	refusal   error                // why the regions' configurations are incompatible; nil if they are not
	rollback  error                // why the region has refused the latest greeting that it answered, or nil
	reading   map[int]bool         // the shards that are being read
	alarms    map[string]time.Time // by region: when an error about its clock was last logged
	changed   chan struct{}        // closed and replaced when one of these fields changes
}

// newPeer returns a peer that owns conn.
func newPeer(name string, conn *routing.Router, l *Links) *peer {
	cfg := l.cfg
	p := &peer{
		name:       name,
		links:      l,
		log:        cfg.Logger.With("link", name),
		ctx:        conn.Context(),
		now:        cfg.Now,
		steady:     cfg.Steady,
		onIncident: cfg.OnIncident,
		conn:       conn,
		client:     linkpb.NewRegionClient(conn),
		greetedAt:  time.Now(),
		reading:    make(map[int]bool),
		alarms:     make(map[string]time.Time),
		changed:    make(chan struct{}),
	}

	p.running.Go(p.keepGreeting)
	p.running.Go(p.watchVersion)
	p.running.Go(p.watchLag)
	return p
}

// close ends the link and everything that uses it.
func (p *peer) close() error {
	p.conn.Stop()
	p.mu.Lock()
	last := p.relayConn
	p.mu.Unlock()
	err := p.retireRelayConn(last)
	p.conn.Close()
	p.running.Wait()
	return err
}

const (
	// greetInterval is how often a region is asked for its client URL and its standby.
	greetInterval = 5 * time.Second
	// standbyGreetInterval replaces greetInterval for a region that is a standby or has one. The decisions of standbys
	// determine where clients are served.
	standbyGreetInterval = time.Second
)

// keepGreeting greets the region periodically, so that its client URL, its failovers and its distance stay current.
func (p *peer) keepGreeting() {
	delays := newDelays()
	isConnected := false
	for p.ctx.Err() == nil {
		wait := greetInterval
		start := time.Now()
		route := p.conn.Route()
		reply, err := p.greet(p.ctx)
		switch {
		case err == nil:
			if route.Via() == "" { // a detour says nothing about the distance
				p.update(func() { p.roundTrip = smoothRoundTrip(p.roundTrip, time.Since(start)) })
			}

			delays.Reset()
			if reply.GetCutOff() {
				route.TryNextNode() // this node answers, but every request to its log would wait and fail
			}
			if len(reply.GetFailovers()) > 0 || reply.GetStandby() != "" {
				wait = standbyGreetInterval
			}
			p.conn.Pace().Pin(p.hasFailoverAtStake(reply))
			if !isConnected {
				isConnected = true
				wait = 0 // this round trip included connection setup
			}
		case errors.Is(err, errWrongRegion):
			p.log.Error("a link's addresses belong to a different region", "err", err)
		default:
			if p.checkRollback() != nil {
				route.TryNextNode() // another node may have been recovered while this one was left running
			}
			wait = delays.NextBackOff()
			p.suspectWithStandby()
		}

		if err == nil && wait > 0 && p.conn.Pace().IsQuiet() {
			p.conn.Pace().Wait(route.Replaced(), wait, greetInterval)
		} else {
			retry.Sleep(route.Replaced(), wait)
		}
	}
}

// hasFailoverAtStake reports whether the region that sent a reply is this region's standby, uses this region as its
// standby, or is serving another region's users.
func (p *peer) hasFailoverAtStake(reply *linkpb.GreetReply) bool {
	own := p.ownRegion()
	return (own != "" && reply.GetStandby() == own) ||
		slices.ContainsFunc(reply.GetFailovers(), func(f *logpb.Failover) bool {
			return f.GetActive() || f.GetRegion() == own
		})
}

// suspectWithStandby is called after a failure. It marks this link as suspect, and also the link to the region's
// standby, which may take over.
func (p *peer) suspectWithStandby() {
	p.conn.Pace().Suspect()
	p.mu.Lock()
	name := p.info.Standby
	p.mu.Unlock()
	if standby := p.links.allPeers()[name]; standby != nil {
		standby.conn.Pace().Suspect()
	}
}

// smoothRoundTrip returns the shortest of the latest round trips. A longer route is accepted step by step, so that a
// single slow answer has little effect.
func smoothRoundTrip(known, measured time.Duration) time.Duration {
	if known == 0 {
		return measured
	}
	return min(measured, known+known/8+time.Millisecond)
}

// newDelays returns the delays between attempts to reach a region.
func newDelays() *retry.Delays { return retry.New(50*time.Millisecond, 2*time.Second) }

var errWrongRegion = errors.New("address belongs to a different region")

// greet asks the region for its name and URL. It sends the request even while the region counts as unreachable: an
// answer ends that state.
func (p *peer) greet(ctx context.Context) (*linkpb.GreetReply, error) {
	return p.sendGreeting(ctx, &linkpb.GreetRequest{})
}

// requestPositions is like greet, and also asks for the positions of the region's log.
func (p *peer) requestPositions(ctx context.Context) (*linkpb.GreetReply, error) {
	return p.sendGreeting(ctx, &linkpb.GreetRequest{LastRows: true})
}

func (p *peer) sendGreeting(ctx context.Context, q *linkpb.GreetRequest) (*linkpb.GreetReply, error) {
	sentAt := p.now()
	silentSince := time.Now() // p.now may differ from time.Now, with which SilentSince is compared
	q.Region = p.ownRegion()
	q.IsRemoved = p.isOwnLogRemoved()
	reply, err := p.client.Greet(ctx, q)
	if err != nil {
		wasImpatient := ctx.Err() != nil && p.conn.Pace().IsCongested() // then the region isn't silent
		p.mu.Lock()
		if p.info.SilentSince.IsZero() && !wasImpatient {
			p.info.SilentSince = silentSince
		}
		p.mu.Unlock()

		if status.Code(err) == codes.DataLoss {
			p.setRolledBack(err)
			return nil, fmt.Errorf("%w: region %s: %s", shard.ErrUnavailable, p.name, status.Convert(err).Message())
		}
		return nil, p.fromStatus(err)
	}

	p.compareClock(sentAt, reply.GetClock())
	if reply.GetRegion() != p.name {
		return nil, fmt.Errorf("%w: %s, want %s", errWrongRegion, reply.GetRegion(), p.name)
	}

	reachable := make(map[string][]string)
	links := slices.Clone(reply.GetUnreachable())
	for _, x := range reply.GetReachable() {
		reachable[x.GetRegion()] = x.GetServes()
		links = append(links, x.GetRegion())
	}

	p.update(func() {
		var impairedSince time.Time
		if reply.GetIsImpaired() {
			impairedSince = cmp.Or(p.info.ImpairedSince, p.info.SilentSince, time.Now())
		}

		p.url = reply.GetUrl()
		p.info = peers.Info{
			IsKnown:       true,
			Standby:       reply.GetStandby(),
			Failovers:     reply.GetFailovers(),
			Reachable:     reachable,
			Links:         links,
			Version:       p.info.Version,
			ImpairedSince: impairedSince,
			LostLogs:      reply.GetLostLogs(),
		}
		p.greetedAt = time.Now()
		p.info.Zones = reply.GetZones()
		p.node = reply.GetNode()
		p.rollback = nil
	})

	return reply, nil
}

// distance returns the round trip to the region, or the maximum duration if the region is not known to answer.
func (p *peer) distance() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.roundTrip == 0 || !p.info.SilentSince.IsZero() {
		return math.MaxInt64
	}
	return p.roundTrip
}

// isDown reports whether no address of the region answers, or the region waits for a recovery.
func (p *peer) isDown() bool { return p.conn.IsUnreachable() || p.checkRollback() != nil }

// isAway reports whether the region is down, and has not answered for at least minSilence.
func (p *peer) isAway(minSilence time.Duration) bool {
	isDown := p.isDown()
	p.mu.Lock()
	defer p.mu.Unlock()
	return isDown && time.Since(p.greetedAt) >= minSilence
}

// update calls change, which changes fields guarded by mu, and wakes the callers of waitUntil.
func (p *peer) update(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
	close(p.changed)
	p.changed = make(chan struct{})
}

// setReading records whether a shard of the region is being read.
func (p *peer) setReading(shard int, isReading bool) {
	p.update(func() {
		if isReading {
			p.reading[shard] = true
			p.refusal = nil
		} else {
			delete(p.reading, shard)
		}
	})
}

// setRefusal records that the region's configuration is incompatible, or that its log was rolled back. It reports
// whether this is the first such refusal.
func (p *peer) setRefusal(err error) (first bool) {
	p.update(func() {
		first = p.refusal == nil
		p.refusal = err
	})
	return first
}

// waitUntil waits until holds returns true. It calls holds with mu locked. It fails if the region's configuration is
// incompatible.
func (p *peer) waitUntil(ctx context.Context, holds func() bool) error {
	for {
		p.mu.Lock()
		done := holds()
		changed := p.changed
		refusal := p.refusal
		p.mu.Unlock()
		if refusal != nil || done {
			return refusal
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// whileReachable is like whileLinked, but for a request on the route's connection. Its context also ends when the
// region turns out to be unreachable: gRPC would keep the request waiting for a new connection.
func (p *peer) whileReachable(ctx context.Context) (context.Context, context.CancelFunc, error) {
	reachable := p.conn.Route().UntilUnreachable() // before the check, so that no change is missed
	ctx, cancel, err := p.whileLinked(ctx)
	if err != nil {
		return nil, nil, err
	}
	stop := context.AfterFunc(reachable, cancel)
	return ctx, func() { stop(); cancel() }, nil
}

// whileLinked returns a context for a request to the region, which ends with the link at the latest. If the region
// is down or too old, it returns an error at once.
func (p *peer) whileLinked(ctx context.Context) (context.Context, context.CancelFunc, error) {
	if err := p.checkVersion(); err != nil {
		return nil, nil, fmt.Errorf("%w: %w", shard.ErrUnavailable, err)
	}
	if p.isDown() {
		return nil, nil, fmt.Errorf("%w: region %s is unreachable", shard.ErrUnavailable, p.name)
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(p.ctx, cancel)
	return ctx, func() { stop(); cancel() }, nil
}

// fromStatus converts the error of a gRPC call to the errors that callers check.
func (p *peer) fromStatus(err error) error {
	return shard.FromStatus(err, "region "+p.name)
}
