package link

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// A region can't ask anything of a region that it doesn't link, so it depends on that region's greetings. A new region
// says there whether it has users yet, and a removed one shows that it is running.

const (
	// usersInterval is how often a region says whether it has users. In a large deployment, the pause is usersIdle
	// times as long as finding that out.
	usersInterval, usersIdle = 2 * time.Second, 20
	// callerMemory is how long a removed region counts as running after its latest greeting.
	callerMemory = 3 * greetInterval
)

// reportUsers tells the regions that don't link this one whether it has users, until ctx ends. While it has none, they
// needn't wait for it before they register a new user.
func (l *Links) reportUsers(ctx context.Context) {
	hasUsers := false // it never changes back, which saves the search
	for wait := clock.UntilTick(usersInterval); retry.Sleep(ctx, wait); {
		wait = clock.UntilTick(usersInterval)
		unaware := slices.DeleteFunc(l.sortedPeers(), func(p *peer) bool {
			info := l.Info(p.name)
			return !info.IsKnown || slices.Contains(info.Links, l.region.Name())
		})
		if len(unaware) == 0 {
			continue
		}

		if start := time.Now(); !hasUsers {
			var err error
			if hasUsers, err = l.region.Homes.HasUsers(ctx); err != nil {
				continue
			}
			wait = max(wait, usersIdle*time.Since(start))
		}

		_ = fanout.Do(ctx, askTimeout, unaware, func(ctx context.Context, p *peer) error {
			_, _ = p.client.Greet(ctx, &linkpb.GreetRequest{Region: l.region.Name(), HasUsers: new(hasUsers)})
			return nil // the next iteration retries, and the other regions shouldn't wait for that
		})
	}
}

// isOwnLogRemoved reports whether this region knows that its log was removed as lost.
func (p *peer) isOwnLogRemoved() bool {
	p.mu.Lock()
	own := p.own
	p.mu.Unlock()
	return own != nil && errors.Is(own.CheckRollback(), shard.ErrRemoved)
}

// noteUnlinked records what a greeting says about a region, or a log, that this one doesn't read.
func (s *Service) noteUnlinked(ctx context.Context, q *linkpb.GreetRequest) {
	name := q.GetRegion()
	isLostLog := q.GetIsRemoved() && len(s.region.Peers.LostLogs(name)) > 0
	if isLostLog || s.region.Peers.IsFenced(name) {
		s.removed.add(name)
	} else if q.HasUsers != nil {
		_ = s.region.Peers.NoteUsers(ctx, name, q.GetHasUsers()) // the region repeats it
	}
}

// RemovedCallers returns the regions that were removed as lost, but have recently greeted this node, sorted.
func (s *Service) RemovedCallers() []string { return s.removed.recent() }

// removedCallers has the latest greeting of each removed region. The roster bounds their number.
type removedCallers struct {
	mu        sync.Mutex
	greetedAt map[string]time.Time
}

func (c *removedCallers) add(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.greetedAt == nil {
		c.greetedAt = make(map[string]time.Time)
	}
	c.greetedAt[name] = time.Now()
}

func (c *removedCallers) recent() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.greetedAt, func(_ string, at time.Time) bool { return time.Since(at) > callerMemory })
	return slices.Sorted(maps.Keys(c.greetedAt))
}
