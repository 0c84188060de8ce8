package follow

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/job"
)

const (
	// roundsPerDay is how often a shard's leader looks for users to move, so that it finds most of them offline.
	roundsPerDay = 24
	// movesPerRound is how many users of a shard move in one round, and ParallelMoves how many at the same time.
	movesPerRound, ParallelMoves = 200, 8
)

// Run expires visits and, if the setting is on, moves users to the regions through which they connect. It works
// on the shards that this node leads, until ctx is done.
func (f *Follower) Run(ctx context.Context, jobs *job.Runner) {
	interval := max(homes.Day(f.settings.Load().Period)/roundsPerDay, time.Second).Truncate(time.Second)
	j := job.Job{
		Name:       "follow_users",
		Failure:    "cannot move homes to their users: retrying",
		Interval:   interval,
		Delay:      min(interval, 10*time.Minute),
		MaxBackoff: min(interval, 5*time.Minute),
	}

	jobs.Leadership.RunPerShard(ctx, len(f.Region.Shards()), func(ctx context.Context, number int) {
		var movedAt time.Time // a failed round is repeated early, but its moves wait for the next one
		jobs.Run(ctx, j, func(ctx context.Context) error {
			due, err := f.sweepRoamers(ctx, number)
			if err != nil || len(due) == 0 || time.Since(movedAt) < interval/2 {
				return err
			}
			movedAt = time.Now()
			return f.followAll(ctx, due)
		}, "shard", number)
	})
}

// sweepRoamers expires the visits of a shard's users, and returns those who move in this round.
func (f *Follower) sweepRoamers(ctx context.Context, number int) (due []Roamer, err error) {
	settings := f.settings.Load()
	for after, more := "", true; more; more = after != "" {
		var records []*logpb.Roamer
		if records, after, err = f.Region.Moves.Roamers(ctx, number, after); err != nil {
			return nil, err
		}

		if err := f.Region.Moves.ExpireVisits(ctx, records, settings.Period, f.Now()); err != nil {
			return nil, err
		}

		if settings.IsOn && len(due) < movesPerRound {
			found, err := f.dueAmong(ctx, records)
			if err != nil {
				return nil, err
			}
			due = append(due, found...)
		}
		job.ReportProgress(ctx)
	}

	return due[:min(len(due), movesPerRound)], nil
}

// dueAmong returns the users who would move, unless they are online and can wait.
func (f *Follower) dueAmong(ctx context.Context, records []*logpb.Roamer) ([]Roamer, error) {
	roamers, err := f.judgeAll(ctx, records)
	roamers = slices.DeleteFunc(roamers, func(r Roamer) bool { return r.Stays != "" })
	if err != nil || len(roamers) == 0 {
		return nil, err
	}
	users := make([]string, len(roamers))
	for i, r := range roamers {
		users[i] = r.User
	}
	isOnline, err := f.Online(ctx, users)
	return slices.DeleteFunc(roamers, func(r Roamer) bool { return isOnline[r.User] && !r.verdict.IsOverdue }), err
}

// followAll moves users, a few at a time. It stops once the setting is off or a region is unhealthy. A user whose move
// fails doesn't hold up the others.
func (f *Follower) followAll(ctx context.Context, due []Roamer) (failure error) {
	for some := range slices.Chunk(due, ParallelMoves) {
		if !f.settings.Load().IsOn {
			break
		}
		if err := f.checkMayFollow(ctx); err != nil {
			f.Logger.Debug("homes do not follow users now", "err", err)
			break
		}

		move := func(ctx context.Context, r Roamer) (struct{}, error) {
			return struct{}{}, f.followAudited(ctx, r.User, r.To)
		}
		for _, a := range fanout.Each(ctx, followTimeout, some, move) {
			if a.Err != nil && failure == nil {
				failure = fmt.Errorf("user %s: %w", a.From.User, a.Err)
			}
		}
		job.ReportProgress(ctx)
	}

	return failure
}

// followAudited moves a user who still would, between two writes to the audit log. Nobody moves without the first.
func (f *Follower) followAudited(ctx context.Context, user, to string) error {
	r, err := f.judgeAgain(ctx, user, to)
	if err != nil || r == nil {
		return err
	}

	return f.Audit(ctx, user, to, func() error {
		if err := f.moveRoamer(ctx, r); err != nil {
			return err
		}
		f.Logger.Info("moved a user to the region through which they connect", "user", r.User, "home", r.To)
		return nil
	})
}
