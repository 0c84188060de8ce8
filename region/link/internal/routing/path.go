package routing

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/link/linkpb"
)

const (
	// probeInterval is how often a path is probed, and how often a router decides.
	probeInterval = 500 * time.Millisecond
	// probePatience is how much longer than the usual round trip a probe may take on a path that works.
	probePatience = 750 * time.Millisecond
	// probeTimeout ends a probe that gets no answer.
	probeTimeout = 10 * time.Second
	// roundTripSamples is the number of probes whose median is a path's round trip.
	roundTripSamples = 7
)

// path is one way to reach another region: the direct link, or a detour through a third region.
type path struct {
	to             string           // the destination region
	via            string           // the third region; "" for the direct link
	addresses      *addressRotation // dials conn
	relayAddresses *addressRotation // dials the connections for relays
	conn           *grpc.ClientConn
	pace           *Pace // shared by all paths of the link

	stalled           chan struct{} // see packet_size.go; has room for one signal
	dropsLargePackets atomic.Bool

	mu         sync.Mutex
	askedAt    time.Time // when the probe in progress was sent; zero between probes
	queuedAt   time.Time // when that probe last waited behind data that was moving
	answeredAt time.Time // when a probe was last answered
	hasFailed  bool      // the latest probe has failed, or its answer was overdue
	samples    []time.Duration
	roundTrip  time.Duration         // the median of samples, or 0
	shortest   time.Duration         // the shortest round trip so far, or 0
	offers     []*linkpb.TunnelOffer // in the latest answer
}

// pathHealth is what the probes of a path have shown.
type pathHealth struct {
	isBroken   bool          // the latest probe has failed or is overdue, or the path drops large packets
	isMeasured bool          // roundTrip is based on enough probes to compare it with others
	answeredAt time.Time     // zero before the first answer; a probe in a moving queue counts as an answer
	roundTrip  time.Duration // 0 before the first answer
	shortest   time.Duration // 0 before the first answer
	latest     time.Duration // the round trip of the latest answer
	offers     []*linkpb.TunnelOffer
}

// works reports whether the path is known to work. A path that was not probed yet neither works nor is broken.
func (h pathHealth) works() bool { return !h.isBroken && !h.answeredAt.IsZero() }

// newPath returns a path that accepts only nodes of the destination region. It connects when the first call needs it.
func newPath(network transport.Network, to, via string, addresses []string, pace *Pace) (*path, error) {
	network = transport.Expect(network, to, "")
	p := &path{
		to:             to,
		via:            via,
		pace:           pace,
		stalled:        make(chan struct{}, 1),
		addresses:      &addressRotation{network: network, addresses: addresses},
		relayAddresses: &addressRotation{network: network, addresses: addresses},
	}

	var err error
	p.conn, err = rpc.DialWithPace(p.addresses, to, pace)
	return p, err
}

// close ends the calls on the path.
func (p *path) close() {
	_ = p.conn.Close() // fails only if it is closed already
}

// keepProbing probes the path until ctx ends. sender returns the name of this region, or "" while no probes are needed.
func (p *path) keepProbing(ctx context.Context, sender func() string) {
	for ; ctx.Err() == nil; p.pace.Wait(ctx, probeInterval, p.quietInterval()) {
		if from := sender(); from != "" {
			_ = p.probe(ctx, from, 0) // the result is available through health
		}
	}
}

// quietInterval returns how often the path is examined while its link is quiet.
func (p *path) quietInterval() time.Duration {
	if h := p.health(); h.works() && h.isMeasured {
		return quietProbeInterval
	}
	return searchPause
}

// probe measures one round trip. Unlike a successful dial, an answer proves that data flows in both directions, even
// behind a proxy.
func (p *path) probe(ctx context.Context, from string, padding int) error {
	ctx, cancel := progress.WithTimeout(progress.WithObserver(ctx, p.noteQueued), probeTimeout)
	defer cancel()

	p.mu.Lock()
	p.askedAt = time.Now()
	p.mu.Unlock()

	request := &linkpb.ProbeRequest{Region: from, Padding: make([]byte, padding)}
	_, _ = rand.Read(request.Padding) // so that a VPN can't compress it; never fails
	reply, err := linkpb.NewDetourClient(p.conn).Probe(ctx, request)

	p.mu.Lock()
	defer p.mu.Unlock()
	p.hasFailed = err != nil
	p.offers = reply.GetOffers()
	if err == nil {
		p.answeredAt = time.Now()
		p.hasFailed = len(p.samples) > 0 && p.isOverdueLocked()
		p.samples = append(p.samples[max(len(p.samples)+1-roundTripSamples, 0):], time.Since(p.askedAt))
		p.roundTrip = slices.Sorted(slices.Values(p.samples))[(len(p.samples)-1)/2]
		p.shortest = min(cmp.Or(p.shortest, p.roundTrip), slices.Min(p.samples))
	} else if p.isOverdueLocked() {
		p.noteStall()
	}

	if p.hasFailed || (p.pace.IsQuiet() && isClearlyFaster(p.roundTrip, time.Since(p.askedAt))) {
		p.pace.Suspect()
	}
	p.askedAt = time.Time{}
	return err
}

// noteQueued records that the probe is waiting behind data that is still flowing. The path is then slow, but it works.
func (p *path) noteQueued() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.askedAt.IsZero() {
		p.queuedAt = time.Now()
		p.hasFailed = false
	}
}

func (p *path) health() pathHealth {
	p.mu.Lock()
	defer p.mu.Unlock()

	var latest time.Duration
	answeredAt := p.answeredAt
	if len(p.samples) > 0 {
		latest = p.samples[len(p.samples)-1]
		if p.isQueuedLocked() {
			answeredAt = p.queuedAt
			latest = max(latest, p.queuedAt.Sub(p.askedAt))
		}
	}

	return pathHealth{
		isBroken:   p.hasFailed || p.isOverdueLocked() || p.dropsLargePackets.Load(),
		isMeasured: len(p.samples) == roundTripSamples,
		answeredAt: answeredAt,
		shortest:   p.shortest,
		roundTrip:  p.roundTrip,
		latest:     latest,
		offers:     p.offers,
	}
}

// isOverdueLocked reports whether a probe is in progress, and takes too long.
func (p *path) isOverdueLocked() bool {
	if p.isQueuedLocked() {
		return time.Since(p.queuedAt) > congestionMemory
	}
	return !p.askedAt.IsZero() && time.Since(p.askedAt) > p.roundTrip+probePatience
}

// isQueuedLocked reports whether a probe is in progress, and has waited behind data.
func (p *path) isQueuedLocked() bool { return !p.askedAt.IsZero() && p.queuedAt.After(p.askedAt) }

// directHeadStart is how much later than a detour the direct link may answer, and still win a race.
const directHeadStart = 100 * time.Millisecond

// racePaths probes new paths at the same time, and returns the one that answers first, or an error if none does before
// ctx ends. It closes the others. The probes are padded, so that a path that drops large packets can't win.
func racePaths(ctx context.Context, paths []*path, from string) (winner *path, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var (
		mu      sync.Mutex
		errs    []error
		probing sync.WaitGroup
	)
	for _, p := range paths {
		probing.Go(func() {
			err := p.probe(ctx, from, fullPacket)
			if err == nil && p.via != "" {
				select {
				case <-time.After(directHeadStart):
				case <-ctx.Done():
				}
			}

			mu.Lock()
			defer mu.Unlock()
			errs = append(errs, err)
			if err == nil && winner == nil {
				winner = p
				cancel()
			}
		})
	}
	probing.Wait()

	for _, p := range paths {
		if p != winner {
			p.close()
		}
	}

	if winner == nil {
		return nil, errors.Join(errs...)
	}
	return winner, nil
}
