package replicas

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// sweepInterval is the time between two sweeps, unless half of the grace period is less.
	sweepInterval = time.Hour
	// retryInterval replaces sweepInterval while drops are paused, or rooms are outside their zone. In a large shard it
	// is sweepIdle times the duration of a sweep.
	retryInterval, sweepIdle = 30 * time.Second, 20
	// sweepPause is the pause after each page of a sweep.
	sweepPause = 50 * time.Millisecond
	// maxClockSkew is how far in the future a period may have started, by the clock of an earlier leader.
	maxClockSkew = time.Minute
)

var sweepJob = job.Job{
	Name:     "unneeded_replicas",
	Failure:  "cannot drop unneeded replicas: retrying",
	Interval: 5 * time.Second,
	Delay:    5 * time.Second, // the links come first
}

// Run drops the replicas whose grace period is over. It works on the shards that this node leads, until ctx is done.
func (r *Replicas) Run(ctx context.Context, jobs *job.Runner) {
	if r.cfg.Peers.IsStandalone() {
		return
	}

	jobs.Leadership.RunPerShard(ctx, len(r.cfg.Shards), func(ctx context.Context, number int) {
		s := &sweeper{
			Replicas: r,
			number:   number,
			shard:    r.cfg.Shards[number],
			log:      jobs.Logger.With("shard", number),
			zones:    r.cfg.Zones.Names(),
		}
		defer r.outside[number].Store(nil)
		jobs.Run(ctx, sweepJob, s.sweepIfDue, "shard", number)
	})
}

// sweeper works on one shard during one leadership.
type sweeper struct {
	*Replicas

	number int
	shard  shard.Shard
	log    *slog.Logger

	nextAt        time.Time     // of the next sweep
	sweptPeriod   time.Duration // the setting during the latest sweep
	zones         []string      // likewise
	hasReachedAll bool          // every region has answered during this leadership
	isPaused      bool          // the current sweep has had to leave work for the next
}

// sweepIfDue sweeps when the time has come, or the configuration has changed.
func (s *sweeper) sweepIfDue(ctx context.Context) error {
	period := s.currentPeriod()
	if zones := s.cfg.Zones.Names(); !slices.Equal(zones, s.zones) {
		s.zones = zones
		s.nextAt = time.Time{}
		s.cfg.History.Sweep(s.number) // a region that is back in a zone backfills what it has dropped
	}
	if period == s.sweptPeriod && time.Now().Before(s.nextAt) {
		return nil
	}

	start := time.Now()
	outside, err := s.sweep(ctx)
	if err != nil {
		return err
	}
	s.outside[s.number].Store(&outside)

	interval := sweepInterval
	if period > 0 {
		interval = min(interval, period/2)
	}
	if s.isPaused || len(outside) > 0 {
		interval = min(interval, max(retryInterval, sweepIdle*time.Since(start)))
	}
	s.nextAt = start.Add(interval)
	s.sweptPeriod = period
	return nil
}

// sweep goes through the shard once. It returns the rooms with events that it has found outside their zone.
func (s *sweeper) sweep(ctx context.Context) (outside []event.Conv, err error) {
	s.isPaused = false
	err = s.eachPage(ctx, s.shard, func(views []*state.View) error {
		for _, v := range views {
			if v.HasEvents() && s.IsOutsideZone(v) {
				outside = append(outside, v.ID)
			}
		}

		for some := range slices.Chunk(views, maxConfirmed) {
			if err := s.settle(ctx, some); err != nil {
				return err
			}
		}

		job.ReportProgress(ctx)
		retry.Sleep(ctx, sweepPause)
		return ctx.Err()
	})
	return outside, err
}

// settle does what is due for some conversations.
func (s *sweeper) settle(ctx context.Context, views []*state.View) error {
	if !s.hasReachedAll && !s.isPaused {
		s.hasReachedAll = s.cfg.Peers.CheckReachable(ctx) == nil // status says what a link is waiting for
		s.isPaused = !s.hasReachedAll
	}
	if !s.hasReachedAll {
		return nil
	}

	var outdated, due, watched []*state.View
	for _, v := range views {
		switch {
		case s.hasOutdatedPeriod(v):
			outdated = append(outdated, v)
		case s.isDue(v) && !s.isPaused:
			due = append(due, v)
			continue
		}
		if s.IsOutsideZone(v) {
			watched = append(watched, v)
		}
	}
	if err := s.updatePeriods(ctx, s.shard, outdated); err != nil {
		return err
	}
	if len(due)+len(watched) == 0 {
		return nil
	}

	a := s.ask(ctx, due, watched)
	s.isPaused = s.isPaused || a.obstacle != nil
	for _, v := range due {
		c, whyNot := a.confirmerOf(v)
		if whyNot != nil {
			continue
		}

		s.log.Info("dropping an unneeded replica", "conversation", v.ID, "confirmed_by", c.region)
		if err := s.drop(ctx, v, c); err != nil {
			return err
		}
		job.ReportProgress(ctx)
	}
	return s.applyDeletions(ctx, a)
}

// hasOutdatedPeriod reports whether a conversation's grace period is to start, change or end.
func (s *sweeper) hasOutdatedPeriod(v *state.View) bool {
	period := s.currentPeriod()
	if v.Grace == nil {
		hasStaleBackfill := v.NeedsBackfill && !v.NeedsReplica // from an earlier version; the update cancels it
		return s.IsUnneeded(v) && (period > 0 || hasStaleBackfill)
	}

	isInFuture := time.Until(time.UnixMilli(v.Grace.GetSince())) > maxClockSkew
	return !s.IsUnneeded(v) || isInFuture || v.Grace.GetPeriod() < period.Milliseconds() ||
		v.Grace.GetIsOutsideZone() != s.IsOutsideZone(v)
}
