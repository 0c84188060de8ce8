package homes

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// Set records an operator's decision on whether this region serves the users of another region, whose standby it is. If
// held is true, the decision stays until the next call. Otherwise Decide may change it.
func (fs *Failovers) Set(ctx context.Context, region string, active, held bool) (err error) {
	defer func() {
		if errors.Is(err, shard.ErrUnavailable) {
			err = fmt.Errorf("%w. The decision may not have been recorded: "+
				"repeat the command once parley status shows a leader for shard 0", err)
		}
	}()

	known, err := fs.shards[0].Failovers(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(known, func(f *logpb.Failover) bool { return f.GetRegion() == region }) {
		if standby := fs.peers.Info(region).Standby; standby != "" {
			return fmt.Errorf("region: the standby of %s is %s: run the command on a node there", region, standby)
		}
		if standby := fs.standby.Name(); region == fs.name && standby != "" {
			return fmt.Errorf("region: the standby of %s is %s: point --admin at a node there", region, standby)
		}
		return fmt.Errorf("region: %s is not the standby of %q: want a region whose configuration has standby: %s",
			fs.name, region, fs.name)
	}

	return fs.recordFailover(ctx, &logpb.Failover{Region: region, Active: active, Held: held})
}

func (fs *Failovers) recordFailover(ctx context.Context, f *logpb.Failover) error {
	_, err := fs.shards[0].Execute(ctx, &logpb.Command{Failover: f})
	if err != nil {
		return fmt.Errorf("record the failover of %s: %w", f.GetRegion(), err)
	}
	return nil
}

// Decide decides when this region serves the users of the regions whose standby it is. It begins when such a region
// has not answered for the time maxSilence or is drained, and ends when that region is back in service and has caught
// up. Decide works while this node leads the first shard, until ctx is done.
func (fs *Failovers) Decide(
	ctx context.Context, maxSilence time.Duration, leadership shard.LeadershipFunc, log *slog.Logger,
) {
	if fs.peers.IsStandalone() {
		return
	}

	leadership.RunWhileLeader(ctx, 0, func(ctx context.Context) {
		var (
			watched   sync.Map // the names of the regions for which decideFor runs
			watching  sync.WaitGroup
			checkedAt time.Time
		)
		defer watching.Wait()

		for wait := time.Duration(0); retry.Sleep(ctx, wait); wait = clock.UntilTick(failoverInterval) {
			known, err := fs.shards[0].Failovers(ctx)
			if err != nil {
				continue
			}

			fs.updateStandbys(ctx, known)
			if time.Since(checkedAt) > standbyInterval {
				fs.forgetRemovedRegions(ctx, known)
				checkedAt = time.Now()
			}

			for _, f := range known {
				if _, isWatched := watched.LoadOrStore(f.GetRegion(), nil); !isWatched {
					watching.Go(func() { // so that a slow link to one region doesn't delay another's failover
						defer watched.Delete(f.GetRegion())
						fs.decideFor(ctx, f.GetRegion(), maxSilence, log)
					})
				}
			}
		}
	})
}

// decideFor is Decide for one region. It returns when ctx is done, or this region is no longer that region's standby.
func (fs *Failovers) decideFor(ctx context.Context, name string, maxSilence time.Duration, log *slog.Logger) {
	w := newWatchedRegion(fs.local, name)
	for wait := time.Duration(0); retry.Sleep(ctx, wait); {
		wait = clock.UntilTick(failoverInterval)
		f, err := fs.decisionFor(ctx, name)
		if err != nil {
			continue
		}
		if f == nil {
			return
		}

		isDrained := fs.peers.IsDrainDue(name) && fs.peers.IsInService(fs.name)
		active := w.shouldServe(ctx, f.GetActive(), isDrained, maxSilence)
		forDrain := active && (isDrained || f.GetForDrain()) // until the users return
		if !active {
			wait = min(wait, w.nextCheck(maxSilence))
		}
		if f.GetHeld() || (active == f.GetActive() && forDrain == f.GetForDrain()) {
			continue
		}
		if latest, _ := fs.decisionFor(ctx, name); latest == nil || latest.GetHeld() {
			continue // the decision has changed during the check
		}

		switch err := fs.recordFailover(ctx, &logpb.Failover{Region: name, Active: active, ForDrain: forDrain}); {
		case err != nil:
			log.Warn("cannot record a failover: retrying", "region", name, "err", err)
		case forDrain:
			log.Info("a region is drained: serving its users as their standby", "region", name)
		case active:
			log.Warn("a region is unreachable: serving its users as their standby", "region", name, "after", maxSilence)
		default:
			log.Info("a region is back and has caught up: returning its users to it", "region", name)
		}
	}
}

// decisionFor returns the recorded decision for a region, or nil.
func (fs *Failovers) decisionFor(ctx context.Context, name string) (*logpb.Failover, error) {
	known, err := fs.shards[0].Failovers(ctx)
	for _, f := range known {
		if f.GetRegion() == name {
			return f, err
		}
	}
	return nil, err
}

// updateStandbys records the regions whose standby this region has become, and removes the regions that now have
// another standby.
func (fs *Failovers) updateStandbys(ctx context.Context, known []*logpb.Failover) {
	for _, name := range fs.peers.Names() {
		info := fs.peers.Info(name)
		isStandby := slices.ContainsFunc(known, func(f *logpb.Failover) bool { return f.GetRegion() == name })
		if info.IsKnown && isStandby != (info.Standby == fs.name) {
			_ = fs.recordFailover(ctx, &logpb.Failover{Region: name, Removed: isStandby}) // the next call retries
		}
	}
}

// forgetRemovedRegions removes the regions that are no longer linked to this one, once no user's home is there.
func (fs *Failovers) forgetRemovedRegions(ctx context.Context, known []*logpb.Failover) {
	for _, f := range known {
		if slices.Contains(fs.peers.Names(), f.GetRegion()) {
			continue
		}

		users := 0
		for number := range fs.shards {
			if fs.eachUserOf(ctx, f.GetRegion(), number, func(*logpb.UserHome) { users++ }) != nil {
				return // the next call retries
			}
		}

		if users == 0 {
			_ = fs.recordFailover(ctx, &logpb.Failover{Region: f.GetRegion(), Removed: true}) // the next call retries
		}
	}
}

// watchedRegion is a region whose standby this region is.
type watchedRegion struct {
	local      *local
	name       string
	answeredAt time.Time // when the region last answered, or a check last waited behind its data
	askedAt    time.Time // when the latest check began
	isSilent   bool      // it has not answered that check
	// remoteRows and localRows are the last rows of both regions' logs when a handover became due, by shard. Each
	// region must have read the other region's rows before the users change sides. Nil while no handover is due.
	remoteRows, localRows []uint64
}

// newWatchedRegion begins to watch a region. Another node may have watched it before, and have led the first shard
// until the region was lost. So the time without an answer begins when this node first noticed the silence.
func newWatchedRegion(l *local, name string) *watchedRegion {
	w := &watchedRegion{local: l, name: name, answeredAt: l.peers.Info(name).SilentSince}
	if w.answeredAt.IsZero() {
		w.answeredAt = time.Now()
	}
	return w
}

// shouldServe reports whether this region should serve the users of w. isServing says whether it serves them now,
// and isDrained whether it should even if the region answers.
func (w *watchedRegion) shouldServe(ctx context.Context, isServing, isDrained bool, maxSilence time.Duration) bool {
	if !isServing && w.isSilent && w.isLost(maxSilence) {
		w.isSilent = false // the next call asks the region again, in case this result is not recorded
		return true
	}

	timeout := min(max(time.Until(w.answeredAt.Add(maxSilence)), minCheckTimeout), maxCheckTimeout, maxSilence)
	var queuedAt atomic.Pointer[time.Time] // when the check last waited behind data from the region
	ctx = progress.WithObserver(ctx, func() { queuedAt.Store(new(time.Now())) })
	ctx, cancel := progress.WithTimeout(ctx, timeout)
	defer cancel()

	w.askedAt = time.Now()
	at, err := w.local.peers.Positions(ctx, w.name) // needs a leader of each shard there
	w.isSilent = err != nil
	if err != nil {
		if heardAt := queuedAt.Load(); heardAt != nil && w.hasLinkPausedAt(*heardAt) {
			w.answeredAt = *heardAt
		}
		w.remoteRows, w.localRows = nil, nil
		return isServing || w.isLost(maxSilence)
	}

	w.answeredAt = time.Now()
	if isServing != isDrained && !w.hasCaughtUp(ctx, at) {
		return isServing
	}
	if isServing == isDrained {
		w.remoteRows, w.localRows = nil, nil
	}
	return isDrained
}

// hasLinkPausedAt reports whether a check has failed because the data ahead of it stopped arriving at heardAt. If the
// region has refused the check, or has answered something else since, it is the region's commit log that doesn't
// respond.
func (w *watchedRegion) hasLinkPausedAt(heardAt time.Time) bool {
	return time.Since(heardAt) >= minCheckTimeout/2 && !w.local.peers.Info(w.name).AnsweredAt.After(heardAt)
}

// isLost reports whether the region, which has not answered the latest check, has been silent for maxSilence, and that
// check has used the best available path.
func (w *watchedRegion) isLost(maxSilence time.Duration) bool {
	return time.Since(w.answeredAt) >= maxSilence && !w.local.peers.Info(w.name).ReroutedAt.After(w.askedAt)
}

// nextCheck returns the delay until the next call of shouldServe.
func (w *watchedRegion) nextCheck(maxSilence time.Duration) time.Duration {
	if left := time.Until(w.answeredAt.Add(maxSilence)); left > 0 {
		return min(failoverInterval, left)
	}
	return max(time.Until(w.askedAt.Add(pendingInterval)), 0) // checks may fail at once while a detour is being tried
}

// hasCaughtUp reports whether each region has read the rows that the other region had when the handover became due.
func (w *watchedRegion) hasCaughtUp(ctx context.Context, at peers.Positions) bool {
	shards := w.local.shards
	if len(at.LastRows) != len(shards) || len(at.ReadRows) != len(shards) {
		return false
	}

	for i, row := range w.remoteRows {
		if at.LastRows[i] < row { // the region was recovered between two checks, and numbers its rows anew
			w.remoteRows = nil
			break
		}
	}

	if w.remoteRows == nil {
		localRows := make([]uint64, len(shards))
		for i, sh := range shards {
			c, err := sh.Confirmation(ctx, w.name)
			if err != nil {
				return false
			}
			localRows[i] = c.LastRow
		}
		w.remoteRows, w.localRows = at.LastRows, localRows
	}

	for i, sh := range shards {
		p, err := sh.LinkPosition(ctx, w.name)
		if err != nil || p.GetOrigin() == "" || p.GetRow() < w.remoteRows[i] || at.ReadRows[i] < w.localRows[i] {
			return false
		}
	}
	return true
}
