package routing

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
)

const (
	// minHold is how long the direct link must be healthy before traffic returns to it. The time doubles, up to
	// maxHold, whenever the link fails again within maxHold of a return.
	minHold, maxHold = 10 * time.Second, 160 * time.Second
	// fasterInterval is the minimum time between two searches for a faster path while the current path works.
	fasterInterval = 5 * time.Second
	// searchPause is the time between two searches to replace a broken route. Each search opens several connections.
	searchPause = 2 * time.Second
	// unsettledPatience is how long an unsettled route may be silent, and unsettledMemory is how long congestion makes
	// a route unsettled: see isUnsettled.
	unsettledPatience, unsettledMemory = 10 * time.Second, 30 * time.Second
	// maxSearches is how many searches a node runs at a time. When the node is CPU-starved, the probes of all links are
	// late, and a search for each link would prolong the overload.
	maxSearches = 4
	// maxRacingDetours is how many detours one search tries.
	maxRacingDetours = 3
	// A search may take minSearchTime plus searchRoundTrips round trips of its longest detour: one each for the tunnel,
	// TLS, HTTP/2 and the probe, and one to spare.
	minSearchTime, searchRoundTrips = 2 * time.Second, 5
)

// isClearlyFaster reports whether a detour is fast enough to justify leaving a working path. Between healthy cloud
// regions, going through a third region saves up to 30 %, which is not enough.
func isClearlyFaster(detour, present time.Duration) bool {
	return present > detour*3/2+50*time.Millisecond
}

// isFastEnough reports whether the direct link is fast enough to justify leaving a detour. The gap to isClearlyFaster
// prevents flapping.
func isFastEnough(direct, detour time.Duration) bool {
	return direct <= detour*7/5+20*time.Millisecond
}

// Router chooses the path to another region, and makes all calls to that region on it.
type Router struct {
	to      string
	table   *Table
	ctx     context.Context // the lifetime of the router
	cancel  context.CancelFunc
	log     *slog.Logger
	meter   *meter // dials all connections that lead straight to the region
	pace    *Pace
	direct  *path
	current atomic.Pointer[Route]
	// tried are the detours that have lost a search since the current route broke.
	tried     triedDetours
	isWatched atomic.Bool // WatchQuality needs probes, even if no detour is possible
	running   sync.WaitGroup
	// isTestingPackets keeps traffic from returning to a direct link while its packet size is being tested.
	isTestingPackets atomic.Bool

	// Only the run goroutine uses these fields.
	hold        time.Duration // see minHold
	goodSince   time.Time     // since when the direct link has been good during a detour; zero if it is not
	searchedAt  time.Time
	hasRerouted bool
	// congestedDetourAt is when a detour was last congested. An idle path always looks faster than a congested one, so
	// a backlog would otherwise move back and forth, and lose what is in flight each time.
	congestedDetourAt time.Time
}

// newRouter returns a router that uses the direct link. It works until Close.
func newRouter(t *Table, to string, addresses []string) (*Router, error) {
	if len(addresses) == 0 {
		return nil, errors.New("no addresses: want at least one")
	}

	meter := &meter{network: t.opts.Network, to: to, loss: &t.loss}
	pace := newPace(t.attention)
	direct, err := newPath(meter.secured(), to, "", addresses, pace)
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithCancel(context.Background())
	r := &Router{
		to:     to,
		table:  t,
		ctx:    ctx,
		cancel: cancel,
		log:    t.opts.Logger.With("link", to),
		meter:  meter,
		pace:   pace,
		direct: direct,
	}
	r.current.Store(newRoute(ctx, direct))

	r.running.Go(func() { direct.keepProbing(ctx, r.probeSender) })
	r.running.Go(func() { r.run(ctx) })
	r.running.Go(func() { r.watchPacketSize(ctx) })
	return r, nil
}

// probeSender returns the name of this region, or "" while the direct link needs no probes.
func (r *Router) probeSender() string {
	if !r.isWatched.Load() {
		return r.table.probeSender()
	}
	r.table.mu.Lock()
	defer r.table.mu.Unlock()
	return r.table.region
}

// Context returns a context that ends with Stop or Close.
func (r *Router) Context() context.Context { return r.ctx }

// Stop begins to close the router, and doesn't wait.
func (r *Router) Stop() { r.cancel() }

// Close ends the router's calls, connections and goroutines.
func (r *Router) Close() {
	r.Stop()
	r.direct.close()
	r.running.Wait()
}

// Route returns the route for new calls.
func (r *Router) Route() *Route { return r.current.Load() }

// IsUnreachable reports whether no address answers on the current route.
func (r *Router) IsUnreachable() bool { return r.Route().addresses.isUnreachable() }

// Pace returns the pace of the link, which all of its paths share.
func (r *Router) Pace() *Pace { return r.pace }

// CountAddresses returns how many addresses the region has.
func (r *Router) CountAddresses() int { return r.direct.relayAddresses.count() }

// setAddresses replaces the addresses of the direct link.
func (r *Router) setAddresses(addresses []string) {
	r.direct.addresses.setAddresses(addresses)
	r.direct.relayAddresses.setAddresses(addresses)
}

// ReroutedAt returns when the current route began. While that route is silent and another path remains to be tried,
// it returns the current time. The direct link is always tried after a detour.
func (r *Router) ReroutedAt() time.Time {
	route := r.Route()
	isSilent := time.Since(route.health().answeredAt) > probeInterval+probePatience && !r.pace.IsQuiet()
	if isSilent && (route.via != "" || !r.tried.hasAll(r.table.detoursTo(r.to))) {
		return time.Now()
	}
	return route.since
}

func (r *Router) run(ctx context.Context) {
	for {
		r.pace.Wait(ctx, probeInterval, r.Route().quietInterval())
		if ctx.Err() != nil {
			return
		}
		r.decide(ctx)
	}
}

// decide replaces the route if it is broken, forbidden or slow, or is a detour that is no longer needed.
func (r *Router) decide(ctx context.Context) {
	route := r.Route()
	health := route.health()
	if route.via != "" || health.isBroken {
		r.pace.Suspect()
	}
	if route.via != "" && r.pace.IsCongested() && time.Since(route.since) > minHold/2 {
		r.congestedDetourAt = time.Now()
	}

	switch {
	case route.via != "" && !r.table.mayDetourVia(route.via):
		r.use(ctx, r.direct, "the configuration no longer allows the detour")
		route.end(ErrRerouted)
	case health.isBroken:
		r.goodSince = time.Time{}
		if !r.isUnsettled(route) || time.Since(health.answeredAt) > unsettledPatience {
			r.replaceBroken(ctx, route)
		}
	case route.via != "" && r.hasDirectRecovered(health):
		r.use(ctx, r.direct, "the direct link has recovered")
	default:
		r.tried.clear()
		if health.isMeasured && time.Since(r.searchedAt) >= fasterInterval && !r.isUnsettled(route) {
			r.replaceSlow(ctx, route, health)
		}
	}
}

// isUnsettled reports whether the route has changed recently, and one of this node's links was congested recently too.
// Detours share low-bandwidth links with other routes, whose probes then wait behind data that they can't see. If all
// of these routes searched at once, their handshakes would delay yet more probes, and no transfer would ever finish.
func (r *Router) isUnsettled(route *Route) bool {
	if !r.hasRerouted || time.Since(route.since) > maxHold || route.dropsLargePackets.Load() {
		return false
	}

	for _, other := range r.table.all() {
		if other.pace.wasCongestedWithin(unsettledMemory) {
			return true
		}
	}
	return false
}

// hasDirectRecovered reports whether the direct link has been working, and fast enough compared with the detour, for at
// least r.hold.
func (r *Router) hasDirectRecovered(detour pathHealth) bool {
	if direct := r.direct.health(); !direct.works() || !isFastEnough(direct.roundTrip, detour.roundTrip) {
		r.goodSince = time.Time{}
		return false
	}
	if r.goodSince.IsZero() {
		r.goodSince = time.Now()
	}
	return time.Since(r.goodSince) >= r.hold && !r.isTestingPackets.Load()
}

// replaceBroken looks for a path that answers. If there is none, the router uses the direct link, on which calls fail.
func (r *Router) replaceBroken(ctx context.Context, broken *Route) {
	for _, other := range r.table.all() {
		other.pace.refresh() // so that the next search has fresh offers
	}

	detours := r.table.detoursTo(r.to)
	if len(detours) == 0 && broken.via == "" {
		r.tried.clear()
		return
	}
	if (r.tried.hasAll(detours) || r.pace.node.hasManyLinks.Load()) && time.Since(r.searchedAt) < searchPause {
		return
	}

	if r.table.searches.Acquire(ctx, 1) != nil {
		return
	}
	defer r.table.searches.Release(1)
	if !broken.health().isBroken {
		return // the route has recovered while this search waited for its turn
	}

	detours = r.tried.chooseNext(detours)
	found := r.search(ctx, detours)
	switch {
	case ctx.Err() != nil || !broken.health().isBroken: // the route has recovered meanwhile
		if found != nil {
			found.close()
		}
	case found != nil:
		r.use(ctx, found, "no response")
	case broken.via != "":
		r.use(ctx, r.direct, "the detour is not responding")
	default:
		r.tried.add(detours)
	}
}

// replaceSlow takes a detour that is clearly faster than the current route.
func (r *Router) replaceSlow(ctx context.Context, slow *Route, health pathHealth) {
	if r.pace.IsCongested() && time.Since(r.congestedDetourAt) < maxHold {
		return
	}

	detours := slices.DeleteFunc(r.table.detoursTo(r.to), func(d detour) bool {
		return d.via.to == slow.via || !isClearlyFaster(d.roundTrip, health.roundTrip)
	})
	if len(detours) == 0 || !r.table.searches.TryAcquire(1) {
		return
	}
	defer r.table.searches.Release(1)

	if found := r.search(ctx, detours[:min(len(detours), maxRacingDetours)]); found != nil {
		r.use(ctx, found, "the detour is significantly faster")
	}
}

// search returns the first of the detours that answers, or nil. New direct connections to all addresses compete with
// them. If a direct connection wins, the network is fine: a node has failed or the connection is busy, and no detour
// helps.
func (r *Router) search(ctx context.Context, detours []detour) *path {
	defer func() { r.searchedAt = time.Now() }()

	var paths []*path
	add := func(p *path, err error) {
		if err == nil { // only the region's name could be invalid, and the direct link uses the same name
			paths = append(paths, p)
		}
	}

	addresses := r.direct.addresses.fromConnected()
	timeout := minSearchTime
	if !r.direct.dropsLargePackets.Load() {
		for _, address := range addresses {
			add(newPath(r.meter.secured(), r.to, "", []string{address}, r.pace))
		}
	}
	for _, d := range detours {
		add(d.newPath(r.to, len(addresses), r.pace))
		timeout = max(timeout, minSearchTime+searchRoundTrips*d.roundTrip)
	}
	if len(detours) > 0 && r.tried.hasAll(detours) {
		timeout *= 3 // the handshakes may need longer on a low-bandwidth link
	}

	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	winner, err := racePaths(ctx, paths, r.table.probeSender())
	if winner == nil {
		r.log.Debug("the region is unreachable on all paths", "err", err)
		return nil
	}

	if winner.via == "" {
		winner.close()
		r.direct.conn.ResetConnectBackoff()
		return nil
	}
	return winner
}

// use replaces the route. The new route owns its path, unless that is the direct link.
func (r *Router) use(ctx context.Context, p *path, why string) {
	next := newRoute(ctx, p)
	previous := r.current.Swap(next)
	r.hasRerouted = true
	r.tried.clear()

	if previous.health().isBroken {
		previous.end(ErrRerouted)
	}
	previous.replace(ErrRerouted)
	r.running.Go(func() {
		retry.Sleep(previous.ended, routeDrainTime)
		previous.end(ErrRerouted)
	})

	if p.via == "" {
		r.log.Info("detour ended", "reason", why)
		return
	}

	r.log.Warn("link is taking a detour: check the network to that region", "via", p.via, "reason", why)
	if previous.via == "" {
		if time.Since(previous.since) > maxHold {
			r.hold = 0
		}
		r.hold = min(max(2*r.hold, minHold), maxHold)
		r.goodSince = time.Time{}
	}

	r.running.Go(func() {
		if onDetour := r.table.opts.OnDetour; onDetour != nil {
			defer onDetour(r.to, p.via)()
		}
		p.keepProbing(next.replaced, r.table.probeSender)
	})
	r.running.Go(func() {
		<-next.ended.Done()
		p.close()
	})
}
