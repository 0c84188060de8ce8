package homes

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/querypb"
)

// A region may have a standby region, which serves its users while it is lost. For the log, the standby is the next
// home of each user, as during a move: it has replicas of all their conversations with the whole history, and the log
// accepts their messages there. But the users do not move.
//
// A user who registers in their home region has a standby from then on. Prepare assigns a standby to the other users,
// such as the newcomers whom an evacuated region sends here.

const (
	// standbyInterval is the delay before the next search for users without a standby, such as those who have moved
	// here. In a large region it is standbyIdle times the duration of the search, up to maxStandbyInterval.
	standbyInterval, standbyIdle, maxStandbyInterval = 10 * time.Second, 20, 5 * time.Minute
	// progressAge is how long Progress returns an earlier count.
	progressAge = 10 * time.Second
	// standbyAtOnce is how many users of a shard are prepared in parallel, and standbyPause the delay after each of
	// them: copying their conversations delays other messages.
	standbyAtOnce, standbyPause = 4, 20 * time.Millisecond
)

var standbyJob = job.Job{
	Name:       "standby",
	Failure:    "cannot prepare the standby for some users: retrying",
	Interval:   standbyInterval,
	MaxBackoff: standbyInterval,
}

// Standby prepares the standby of this region to serve its users.
type Standby struct {
	*local

	moves    *Moves
	standby  string                          // its name, or "" if there is none
	progress atomic.Pointer[countedProgress] // nil before the first count
}

// Set sets the region that serves this region's users while it is lost, or "" for none. It must be called before
// the first SignIn.
func (s *Standby) Set(name string) { s.standby = name }

// Name returns the standby of this region, or "".
func (s *Standby) Name() string { return s.standby }

// Prepare assigns the standby to the users who don't have it yet. It works on the shards that this node leads, until
// ctx is done. If no standby is configured, it removes any former standby from the users, and that region drops its
// replicas.
func (s *Standby) Prepare(ctx context.Context, jobs *job.Runner) {
	if s.peers.IsStandalone() {
		return
	}

	jobs.Leadership.RunPerShard(ctx, len(s.shards), func(ctx context.Context, number int) {
		isDone := false
		var idleUntil time.Time
		jobs.Run(ctx, standbyJob, func(ctx context.Context) error {
			if isDone || !retry.Sleep(ctx, time.Until(idleUntil)) {
				return nil
			}

			start := time.Now()
			err := s.prepareShard(ctx, number)
			isDone = err == nil && s.standby == "" // without a standby, one successful pass is enough
			idleUntil = time.Now().Add(min(standbyIdle*time.Since(start), maxStandbyInterval))
			return err
		}, "shard", number, "standby", s.standby)
	})
}

// prepareShard assigns the standby to all users of a shard who do not have it and are not moving. If no standby is
// configured, it removes their former standby.
func (s *Standby) prepareShard(ctx context.Context, number int) error {
	moving, err := s.moves.MovingUsers(ctx, number)
	if err != nil {
		return err
	}

	preparing, ctx := errgroup.WithContext(ctx)
	preparing.SetLimit(standbyAtOnce)
	err = s.eachUserOf(ctx, s.name, number, func(u *logpb.UserHome) {
		if u.GetNextHome() == s.standby || moving[u.GetUser()] {
			return
		}

		preparing.Go(func() error {
			isMoving, err := s.shards[number].IsMoving(ctx, u.GetUser())
			if err != nil || isMoving {
				return err // a move has begun meanwhile
			}

			change := s.addStandby
			if s.standby == "" {
				change = s.removeStandby
			}
			if err := change(ctx, u); err != nil {
				return err
			}

			job.ReportProgress(ctx)
			retry.Sleep(ctx, standbyPause)
			return nil
		})
	})

	if failed := preparing.Wait(); failed != nil {
		return failed
	}
	return err
}

// addStandby assigns the standby to a user of this region. The standby region fills in the history of their
// conversations afterward.
//
// The user's own shard gets the standby last, so Prepare finds and repeats an attempt that was interrupted anywhere.
func (s *Standby) addStandby(ctx context.Context, u *logpb.UserHome) error {
	if s.peers.IsRetired(s.standby) {
		return s.peers.CheckInService(s.standby)
	}

	u = &logpb.UserHome{User: u.GetUser(), Home: s.name, NextHome: s.standby, Moves: u.GetMoves() + 1}
	if err := s.moves.prepareMove(ctx, u); err != nil {
		return err
	}

	for _, sh := range append(s.shards.NotOfUser(u.GetUser()), s.shards.OfUser(u.GetUser())) {
		if _, err := sh.Execute(ctx, &logpb.Command{MoveUser: u}); err != nil {
			return fmt.Errorf("record the standby of %s: %w", u.GetUser(), err)
		}
	}
	return nil
}

// removeStandby removes the former standby of a user of this region.
func (s *Standby) removeStandby(ctx context.Context, u *logpb.UserHome) error {
	_, err := s.shards.OfUser(u.GetUser()).Execute(ctx, &logpb.Command{Moving: &logpb.Moving{User: u.GetUser()}})
	if err != nil {
		return err
	}

	_, err = s.moves.revertMove(ctx, u)
	return err
}

// StandbyProgress tells how many users of this region have the standby.
type StandbyProgress struct {
	Region   string `json:"region"`
	Users    int    `json:"users"`
	Prepared int    `json:"prepared"`
	Why      string `json:"why,omitempty"` // the reason for missing numbers
}

// Progress counts the users of this region. Without a standby it returns nil.
func (s *Standby) Progress(ctx context.Context) (*StandbyProgress, error) {
	if s.standby == "" {
		return nil, nil
	}
	if last := s.progress.Load(); last != nil && time.Since(last.at) < progressAge {
		return last.StandbyProgress, nil
	}

	p := &StandbyProgress{Region: s.standby}
	for number := range s.shards {
		err := s.eachUserOf(ctx, s.name, number, func(u *logpb.UserHome) {
			p.Users++
			if u.GetNextHome() == s.standby {
				p.Prepared++
			}
		})
		if err != nil {
			return nil, fmt.Errorf("count the users with a standby: %w", err)
		}
	}

	s.progress.Store(&countedProgress{p, time.Now()})
	return p, nil
}

// CountPinnedOut counts the users of this region who are in a pinned room that the standby can't store.
func (s *Standby) CountPinnedOut(ctx context.Context) (int, error) {
	if len(s.moves.zones.Names()) == 0 {
		return 0, nil
	}

	users := make(map[string]bool)
	for _, sh := range s.shards {
		q := &querypb.InventoryQuery{Part: querypb.InventoryQuery_USERS, Remaining: s.peers.All()}
		for more := true; more; more = len(q.GetStart()) > 0 {
			page, err := sh.Inventory(ctx, q)
			if err != nil {
				return 0, fmt.Errorf("count the members of pinned rooms: %w", err)
			}

			for _, p := range page.GetPinned() {
				if !p.GetStranded() && !s.moves.zones.MayHold(s.standby, p.GetZone()) {
					users[p.GetUser()] = true
				}
			}
			q.Start = page.GetNext()
		}
	}
	return len(users), nil
}

// countedProgress is a StandbyProgress with the time of its count.
type countedProgress struct {
	*StandbyProgress
	at time.Time
}
