package link

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// Each region sends only its own events. When a region is lost, the remaining regions have read its log up to different
// rows. So the leader of each shard asks them for their positions, and reconciles with the regions that have read
// further. Meanwhile, the links keep their positions and continue reading, so that a standby's users do not wait for
// the reconciliation.

const (
	// lostInterval is how often a node looks for regions that are lost or removed.
	lostInterval = time.Second
	// heardTimeout bounds the request for another region's position.
	heardTimeout = 5 * time.Second
	// maxLostDelay is the longest delay before another attempt to reconcile.
	maxLostDelay = time.Minute
	// lostIdle is the pause after a reconciliation for a lost region, as a multiple of its duration.
	lostIdle = 4
)

// WatchLostRegions reconciles the shards that this node leads when a region is lost or removed, and ends the links to
// lost regions that an operator has removed. It also keeps the node's roster current. It must be called after Follow,
// and returns when ctx ends.
func (l *Links) WatchLostRegions(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()

	for shard := range l.region.Shards() {
		running.Go(func() {
			l.leadership.RunWhileLeader(ctx, shard, func(ctx context.Context) {
				(&lostWatcher{links: l, shard: shard, attempts: make(map[[2]string]*lostAttempt)}).run(ctx)
			})
		})
	}
	running.Go(func() { l.leadership.RunWhileLeader(ctx, 0, l.reportUsers) })

	for wait := time.Duration(0); retry.Sleep(ctx, wait); wait = clock.UntilTick(lostInterval) {
		roster, err := l.region.Peers.Refresh(ctx)
		if err != nil {
			continue // the previous roster still applies
		}

		if err := l.unlink(roster.GetLost()); err != nil {
			l.cfg.Logger.Warn("cannot close the link to a removed region", "err", err)
		}
		_ = l.region.Peers.LearnLostLogs(ctx, roster) // the next iteration retries
		_ = l.region.Peers.Enlist(ctx, roster)        // likewise
	}
}

// unlink closes the links to removed regions, even though the configuration still lists them.
func (l *Links) unlink(records []*logpb.RemovedRegion) error {
	var names []string
	for _, x := range records {
		names = append(names, x.GetRegion())
	}

	l.setting.Lock()
	if slices.Equal(names, l.unlinked) {
		l.setting.Unlock()
		return nil
	}
	removed, err := l.replacePeers(without(l.configured, names))
	if err == nil {
		l.unlinked = names
	}
	l.setting.Unlock()

	for _, p := range removed {
		p.log.Warn("the region was declared lost and removed: remove it from links")
	}
	return errors.Join(err, closeAll(removed))
}

// isConfigured reports whether the configuration links a region, even if the region was removed.
func (l *Links) isConfigured(name string) bool {
	l.setting.Lock()
	defer l.setting.Unlock()
	return l.configured[name] != nil
}

// without returns the addresses of all regions except the named ones.
func without(addresses map[string][]string, names []string) map[string][]string {
	addresses = maps.Clone(addresses)
	maps.DeleteFunc(addresses, func(name string, _ []string) bool { return slices.Contains(names, name) })
	return addresses
}

// lostWatcher reconciles one shard while this node leads it.
type lostWatcher struct {
	links    *Links
	shard    int
	attempts map[[2]string]*lostAttempt // keyed by the lost region and the region being asked
}

// lostAttempt is the state of the reconciliations with one region for one lost region.
type lostAttempt struct {
	covered   *logpb.LinkPosition // the other region's position before the latest complete reconciliation, or nil
	isRemoved bool                // the lost region was removed before that reconciliation
	notBefore time.Time
	delays    *retry.Delays
	failures  *retry.FailureLog
}

func (w *lostWatcher) run(ctx context.Context) {
	r := w.links.region
	readAt := make(map[string]time.Time) // when the shard of each region was last being read, or first looked at
	for retry.Sleep(ctx, clock.UntilTick(lostInterval)) {
		b, err := r.Shards()[w.shard].Bootstrap(ctx)
		if err != nil {
			continue
		}

		for _, x := range b.GetRemovedRegions() {
			w.finishRemoval(ctx, x)
		}

		peers := w.links.allPeers()
		maps.DeleteFunc(readAt, func(name string, _ time.Time) bool { return peers[name] == nil })
		for name, p := range peers {
			if p.isReading(w.shard) || readAt[name].IsZero() {
				readAt[name] = time.Now()
			} else if time.Since(readAt[name]) >= w.links.cfg.AwayAfter || r.Failovers.Lost()[name] != "" {
				w.reconcileWithAll(ctx, name, false)
			}
		}
	}
}

// finishRemoval reconciles for a removed region, and removes its record once the configuration no longer links it.
func (w *lostWatcher) finishRemoval(ctx context.Context, x *logpb.RemovedRegion) {
	name := x.GetRegion()
	record := &logpb.RemovedRegion{Region: x.GetRegion()}
	switch {
	case !x.GetReconciled() && !w.links.HasLink(name) && w.reconcileWithAll(ctx, name, true):
		record.Reconciled = true
		maps.DeleteFunc(w.attempts, func(key [2]string, _ *lostAttempt) bool { return key[0] == name })
	case x.GetReconciled() && !w.links.isConfigured(name):
		record.Forget = true
	default:
		return
	}

	// After an error, the next iteration retries.
	_, _ = w.links.region.Shards()[w.shard].Execute(ctx, &logpb.Command{RemoveRegion: record})
}

// reconcileWithAll reconciles with the regions that have read more of a lost region's log, or with all regions if the
// lost region was removed. It reports whether that is complete.
func (w *lostWatcher) reconcileWithAll(ctx context.Context, lost string, isRemoved bool) (isDone bool) {
	isDone = true
	for name, p := range w.links.allPeers() {
		if name == lost {
			continue
		}

		a := w.attempts[[2]string{lost, name}]
		if a == nil {
			log := p.log.With("shard", w.shard, "lost", lost)
			a = &lostAttempt{
				delays:   retry.New(lostInterval, maxLostDelay),
				failures: retry.NewFailureLog(log, "cannot fetch the events of a lost region: retrying"),
			}
			w.attempts[[2]string{lost, name}] = a
		}

		switch {
		case isRemoved && a.isRemoved:
		case isRemoved: // without delays, because an operator waits
			a.isRemoved = w.reconcile(ctx, p, lost, a)
			isDone = isDone && a.isRemoved
		case time.Now().After(a.notBefore):
			if heard := w.furtherPosition(ctx, p, lost, a.covered); heard != nil && w.reconcile(ctx, p, lost, a) {
				a.covered = heard
			}
		}
	}

	return isDone
}

// furtherPosition returns the position of another region in a lost region's log, if that is beyond both this region's
// position and covered. It returns nil if that region does not answer, or still reads the log.
func (w *lostWatcher) furtherPosition(
	ctx context.Context, p *peer, lost string, covered *logpb.LinkPosition,
) *logpb.LinkPosition {
	r := w.links.region
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return nil
	}
	defer cancel()
	ctx, stop := progress.WithTimeout(ctx, heardTimeout)
	defer stop()

	heard, err := p.client.Heard(ctx, &linkpb.HeardRequest{
		Region: r.Name(), Shard: uint32(w.shard), Shards: uint32(len(r.Shards())),
		Lost: lost,
	})
	if err != nil || heard.GetOrigin() == "" {
		return nil
	}

	own, err := r.Shards()[w.shard].LinkPosition(ctx, lost)
	if err != nil || state.HasReached(own, heard) || state.HasReached(covered, heard) {
		return nil
	}
	return heard
}

// reconcile fetches another region's copy of a lost region's data. It reports whether that is complete.
func (w *lostWatcher) reconcile(ctx context.Context, p *peer, lost string, a *lostAttempt) bool {
	r := p.newSupplement(w.links.region, w.shard, lost)
	readCtx, silenceTimer := progress.WithTimer(ctx, maxSilence)
	defer silenceTimer.Cancel()

	start := time.Now()
	err := r.checkFirstLink(readCtx, silenceTimer)
	if err == nil {
		err = r.reconcile(readCtx, silenceTimer, "")
	}
	if ctx.Err() == nil {
		a.failures.Record(err)
	}

	pause := lostIdle * time.Since(start)
	if err != nil {
		a.notBefore = time.Now().Add(max(pause, a.delays.NextBackOff()))
		return false
	}

	r.log.Info("fetched a lost region's events from another region", "took", time.Since(start).Round(time.Millisecond))
	a.notBefore = time.Now().Add(pause)
	a.delays.Reset()
	return true
}

// isReading reports whether this node reads a shard of the region's log now.
func (p *peer) isReading(shard int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.reading[shard]
}

// isUntouchedBy reports whether an item is the snapshot of a conversation in which a region had no part.
func isUntouchedBy(item *logpb.ReplicationItem, name string) bool {
	s := item.GetSnapshot()
	return len(s.GetHeads()) > 0 &&
		!slices.ContainsFunc(s.GetHeads(), func(p *logpb.Pos) bool { return event.RegionOf(p.GetOrigin()) == name }) &&
		!slices.ContainsFunc(s.GetMemberships(), func(m *logpb.Membership) bool {
			return m.GetMember().GetHome() == name || m.GetMoves() > 0 // that region may have been a former home
		})
}

// Heard implements the gRPC service.
func (s *Service) Heard(ctx context.Context, q *linkpb.HeardRequest) (*logpb.LinkPosition, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	shard, err := s.shard(q)
	if err != nil {
		return nil, err
	}

	if !s.region.Peers.IsSilent(ctx, q.GetLost()) { // only a detour may relay a live region's events
		return &logpb.LinkPosition{}, nil
	}
	p, err := shard.LinkPosition(ctx, q.GetLost())
	return &logpb.LinkPosition{Origin: p.GetOrigin(), Row: state.FurthestRead(p).GetRow()}, toStatus(err)
}
