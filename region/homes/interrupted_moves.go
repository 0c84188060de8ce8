package homes

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// maxMoveAge is the time between the latest attempt of an interrupted move and its end. docs/operate/regions.md
	// documents this value.
	maxMoveAge = 24 * time.Hour
	// endMoveTimeout limits the time for one move; the next search continues it.
	endMoveTimeout = time.Minute
	// maxParallelMoves is how many moves are ended in parallel. endMovesLimit is how many one search ends.
	maxParallelMoves, endMovesLimit = 8, 1000
)

var endMovesJob = job.Job{
	Name:       "interrupted_moves",
	Failure:    "cannot resolve interrupted moves: retrying",
	Interval:   10 * time.Minute,
	Delay:      10 * time.Minute,
	MaxBackoff: 5 * time.Minute,
}

// EndInterrupted ends moves that were interrupted and not attempted again for maxMoveAge. It works
// on the shards that this node leads, until ctx is done.
func (m *Moves) EndInterrupted(ctx context.Context, jobs *job.Runner) {
	if m.peers.IsStandalone() {
		return
	}
	jobs.RunPerShard(ctx, len(m.shards), endMovesJob, func(ctx context.Context, number int) error {
		return m.EndBefore(ctx, number, time.Now().Add(-maxMoveAge), jobs.Logger)
	})
}

// EndBefore ends the moves of a shard's users whose latest attempt began before a time. If the user's home is
// still this region, the move is canceled, and the next region drops its replicas. Otherwise the move is finished,
// and this region drops its own.
func (m *Moves) EndBefore(ctx context.Context, number int, before time.Time, log *slog.Logger) error {
	users, err := m.shards[number].UnfinishedMoves(ctx, before.UnixMilli(), endMovesLimit)
	if err != nil {
		return err
	}

	var ending errgroup.Group
	ending.SetLimit(maxParallelMoves)
	for _, user := range users {
		ending.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, endMoveTimeout)
			defer cancel()

			home, err := m.endMove(ctx, user)
			if err == nil && home != "" {
				err = m.recordMove(ctx, m.shards[number], &logpb.Moving{User: user, Over: true})
			}
			if err != nil {
				return fmt.Errorf("user %s: %w", user, err)
			}
			if home == "" {
				return nil
			}

			log.Info("resolved an interrupted move", "user", user, "home", home)
			return nil
		})
	}

	return ending.Wait()
}

// endMove ends a move at the user's current home, and returns that home. It returns "" for a user who is unknown
// because a log was lost: their move ends when they have signed in again.
func (m *Moves) endMove(ctx context.Context, user string) (home string, err error) {
	u, err := m.shards.OfUser(user).UserHome(ctx, user)
	switch {
	case err != nil || u.GetHome() == "":
		return "", err
	case u.GetHome() == m.name:
		_, err = m.revertMove(ctx, u)
	default:
		err = m.finishMove(ctx, u, func(Stage) {})
	}
	return u.GetHome(), err
}

// recordMoveStart records in the log that a move has begun, so that EndInterrupted ends it if it is interrupted.
func (m *Moves) recordMoveStart(ctx context.Context, user string) error {
	return m.recordMove(ctx, m.shards.OfUser(user), &logpb.Moving{User: user})
}

// recordMoveEnd records in the log that a move has ended.
func (m *Moves) recordMoveEnd(ctx context.Context, user string) error {
	return m.recordMove(ctx, m.shards.OfUser(user), &logpb.Moving{User: user, Over: true})
}

func (m *Moves) recordMove(ctx context.Context, sh shard.Shard, moving *logpb.Moving) error {
	if _, err := sh.Execute(ctx, &logpb.Command{Moving: moving}); err != nil {
		return fmt.Errorf("record the move of %s: %w", moving.GetUser(), err)
	}
	return nil
}

// MovingUsers returns the users of a shard with a move in progress.
func (m *Moves) MovingUsers(ctx context.Context, number int) (map[string]bool, error) {
	names, err := m.shards[number].UnfinishedMoves(ctx, math.MaxInt64, math.MaxInt32)
	moving := make(map[string]bool, len(names))
	for _, user := range names {
		moving[user] = true
	}
	return moving, err
}
