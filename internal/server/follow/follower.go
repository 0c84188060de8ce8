package follow

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/homes"
)

// replicationTimeout bounds the wait for the other regions' rows before a move.
const replicationTimeout = 10 * time.Second

// followTimeout bounds the move of a user and their bots. The next attempt resumes it.
const followTimeout = 10 * time.Minute

// Settings are the settings by which homes follow users.
type Settings struct {
	IsOn   bool // the region moves users by itself
	Period time.Duration
	Zones  map[string][]string
	// ClosedRegions get no users by automatic moves.
	ClosedRegions []string
	// Services are what this region gives its users. They move only to a region that has all of these too.
	Services []string
}

// Follower lets the homes of a region's users follow them. Its exported fields are set before its first use.
type Follower struct {
	*hosting.Host

	Now func() time.Time
	// ClockError returns an error if the node's clock is wrong.
	ClockError func() error
	// FailedProbes returns how many of this region's recent probes have failed, by the region that they probe.
	FailedProbes func(ctx context.Context) (map[string]uint64, error)
	// HasBackups reports whether this region's voters make scheduled backups.
	HasBackups func(ctx context.Context) bool
	// Online reports which of the users are connected.
	Online func(ctx context.Context, users []string) (map[string]bool, error)
	// BotsOf returns the bots that would move with a user, or homes.ErrOutsideZone if a pinned room keeps any of them
	// or the user from moving.
	BotsOf func(ctx context.Context, user, to string) ([]string, error)
	// Audit calls move between two writes to the audit log, unless the first write fails.
	Audit func(ctx context.Context, user, to string, move func() error) error

	settings atomic.Pointer[Settings]
	health   healthCache
}

// SetSettings changes the settings. It must be called before the node serves, and Period can't change later.
func (f *Follower) SetSettings(s Settings) { f.settings.Store(&s) }

// Move moves a user in a result of Roamers, with their bots. It fails if they wouldn't move anymore. The caller audits
// the move.
func (f *Follower) Move(ctx context.Context, user, to string) error {
	ctx, cancel := progress.WithTimeout(ctx, followTimeout)
	defer cancel()

	if err := hosting.CheckUser(user); err != nil {
		return err
	}
	if err := f.checkMayFollow(ctx); err != nil {
		return fmt.Errorf("moves are paused: %w", err)
	}

	r, err := f.judgeAgain(ctx, user, to)
	if err != nil {
		return err
	}
	if r == nil {
		return coded.Errorf(coded.Conflict,
			"%s wouldn't move from %s to %.70q now: list the users again", user, f.RegionName, to)
	}

	return f.moveRoamer(ctx, r)
}

// checkMayFollow returns an error unless all regions are healthy, and this one has the exemptions that they have.
func (f *Follower) checkMayFollow(ctx context.Context) error {
	if err := f.CheckHealth(ctx); err != nil {
		return err
	}
	return fanout.Do(ctx, replicationTimeout, f.Region.Peers.Names(), func(ctx context.Context, name string) error {
		if err := f.Region.Peers.WaitReplicated(ctx, name); err != nil {
			return fmt.Errorf("%s has not caught up with %s: %w", f.RegionName, name, err)
		}
		return nil
	})
}

// moveRoamer moves a user after their bots: until the user has moved, the next attempt finds the bots again.
func (f *Follower) moveRoamer(ctx context.Context, r *Roamer) error {
	for _, bot := range r.bots {
		if err := f.Region.Moves.MoveUser(ctx, bot, r.To, func(homes.Stage) {}); err != nil {
			return fmt.Errorf("the move of %s is incomplete: %w", bot, err)
		}
	}
	if err := f.Region.Moves.Follow(ctx, r.record, r.verdict); err != nil {
		return fmt.Errorf("the move of %s is incomplete: %w", r.User, err)
	}
	return nil
}
