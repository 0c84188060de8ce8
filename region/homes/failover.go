package homes

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/peers"
)

// A standby serves the users of a lost region. It alone decides when: the leader of its first shard records in the log
// that a region answers neither directly nor through a detour, and later that it is back and has caught up. All other
// regions ask the standby for its decisions. So regions differ only while they cannot reach the standby.
//
// The lost region may only be cut off, and continue to serve clients that reach it. Both regions then write events
// under their own origins. These are exchanged when the link is back, as between any two regions.
//
// A standby also serves the users of a drained region. That region leaves its users to the standby, but only while the
// standby can serve them.

const (
	// failoverInterval is how often a standby checks the regions whose users it may have to serve, and how often a node
	// reads the decisions.
	failoverInterval = time.Second
	// pendingInterval replaces failoverInterval for a node while a decision is due, because clients wait for it.
	pendingInterval = 200 * time.Millisecond
	// maxPending is how long a failover counts as pending: the standby may be lost too, or be told not to take over.
	maxPending = time.Minute
	// minCheckTimeout and maxCheckTimeout bound the time in which a region must answer a check.
	minCheckTimeout, maxCheckTimeout = 2 * time.Second, 3 * time.Second
)

// Failovers decides when this region takes over as a standby, and tracks the decisions of all standbys.
type Failovers struct {
	*local

	standby   *Standby
	decisions atomic.Pointer[[]*logpb.Failover] // of this region; nil until Watch has read them
	noticed   noticedLost
	calmSince atomic.Pointer[time.Time] // nil while a region is lost, drained or silent
}

// Watch keeps this node informed of the regions that are lost, until ctx is done. Every node must run it.
func (fs *Failovers) Watch(ctx context.Context) {
	if fs.peers.IsStandalone() {
		return
	}

	for ctx.Err() == nil {
		queryCtx, cancel := context.WithTimeout(ctx, 5*failoverInterval)
		own, err := fs.shards[0].Failovers(queryCtx)
		cancel()
		if err == nil {
			fs.decisions.Store(&own)
		} // otherwise the shard has no leader, and the last decisions hold

		lost := fs.Lost()
		fs.noticed.set(lost)
		areAllInService := len(lost) == 0 && len(fs.peers.Drained()) == 0
		fs.noteCalm(err == nil && areAllInService && !slices.ContainsFunc(fs.peers.Names(), fs.isSilent))

		interval := failoverInterval
		if fs.isPending(lost) {
			interval = pendingInterval
		}
		retry.Sleep(ctx, clock.UntilTick(interval))
	}
}

// isSilent reports whether a region has never answered this node, or has stopped answering.
func (fs *Failovers) isSilent(name string) bool {
	info := fs.peers.Info(name)
	return !info.IsKnown || !info.SilentSince.IsZero()
}

// noteCalm records the result of a check by Watch.
func (fs *Failovers) noteCalm(isCalm bool) {
	if !isCalm {
		fs.calmSince.Store(nil)
	} else if fs.calmSince.Load() == nil {
		now := time.Now()
		fs.calmSince.Store(&now)
	}
}

// CalmFor returns how long this node has seen all regions answer and serve their own users, without a drain.
func (fs *Failovers) CalmFor() time.Duration {
	if since := fs.calmSince.Load(); since != nil {
		return time.Since(*since)
	}
	return 0
}

// Noticed returns the result of Lost as Watch last saw it, and a channel that is closed when that changes. The caller
// must not modify the map.
func (fs *Failovers) Noticed() (lost map[string]string, changed <-chan struct{}) {
	return fs.noticed.get()
}

// isPending is IsPending, given the result of Lost: the failover of a lost region is no longer pending.
func (fs *Failovers) isPending(lost map[string]string) bool {
	return slices.ContainsFunc(fs.peers.Names(), func(name string) bool {
		info := fs.peers.Info(name)
		return info.Standby != "" && lost[name] == "" &&
			!info.SilentSince.IsZero() && time.Since(info.SilentSince) < maxPending
	})
}

// IsPending reports whether a region does not answer, and its standby may serve its users soon.
func (fs *Failovers) IsPending() bool {
	lost, _ := fs.noticed.get()
	return fs.isPending(lost)
}

// Wait waits until a failover begins or ends, but only while a failover is pending. It returns true if a request that
// needed the lost region may now succeed, and false if none is pending or ctx is done first.
func (fs *Failovers) Wait(ctx context.Context) bool {
	lost, changed := fs.noticed.get()
	if !fs.isPending(lost) {
		return false
	}

	select {
	case <-changed:
		return true
	case <-ctx.Done():
		return false
	}
}

// Decisions returns the regions whose standby this region is, as this node last read them.
func (fs *Failovers) Decisions() []*logpb.Failover {
	if own := fs.decisions.Load(); own != nil {
		return *own
	}
	return nil
}

// Lost returns the regions whose users are served by a standby. The key is the lost region, the value its standby. This
// region itself is included only if an operator has decided the failover or drained it: otherwise it serves the clients
// that reach it.
func (fs *Failovers) Lost() map[string]string {
	lost := make(map[string]string)
	for _, f := range fs.Decisions() {
		if f.GetActive() {
			lost[f.GetRegion()] = fs.name
		}
	}

	for _, name := range fs.peers.Names() {
		standby := fs.peers.Info(name)
		for _, f := range standby.Failovers {
			if fs.follows(standby, f) {
				lost[f.GetRegion()] = name
			}
		}
	}

	return lost
}

// follows reports whether this region sends users to another standby because of its decision.
func (fs *Failovers) follows(standby peers.Info, f *logpb.Failover) bool {
	if f.GetForDrain() {
		return f.GetActive() && !standby.IsImpaired()
	}
	return f.GetActive() && (f.GetRegion() != fs.name || f.GetHeld())
}

// StandbyDecision returns the latest known decision of this region's standby about this region, or nil.
func (fs *Failovers) StandbyDecision() *logpb.Failover {
	for _, f := range fs.peers.Info(fs.standby.Name()).Failovers {
		if f.GetRegion() == fs.name {
			return f
		}
	}
	return nil
}

// ServingRegion returns the region that serves a user: their home region or, while that is lost, its standby.
func (fs *Failovers) ServingRegion(u *logpb.UserHome) string {
	if u.GetNextHome() != "" && fs.Lost()[u.GetHome()] == u.GetNextHome() {
		return u.GetNextHome()
	}
	return u.GetHome()
}

// IsStandbyOf reports whether this region is the standby of another one.
func (fs *Failovers) IsStandbyOf(region string) bool {
	return slices.ContainsFunc(fs.Decisions(), func(f *logpb.Failover) bool { return f.GetRegion() == region })
}

// noticedLost has the lost regions that Watch has noticed. It is safe for concurrent use.
type noticedLost struct {
	mu      sync.Mutex
	regions map[string]string // as Lost returns them
	changed chan struct{}     // closed when regions changes; nil while nobody waits
}

// set replaces the regions.
func (n *noticedLost) set(regions map[string]string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.changed != nil && !maps.Equal(n.regions, regions) {
		close(n.changed)
		n.changed = nil
	}
	n.regions = regions
}

// get returns the regions, and a channel that is closed when they change.
func (n *noticedLost) get() (map[string]string, <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.changed == nil {
		n.changed = make(chan struct{})
	}
	return n.regions, n.changed
}
