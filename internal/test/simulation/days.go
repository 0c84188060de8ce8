package simulation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
)

const (
	// passingDays is longer than a region keeps rows for another region that is cut off.
	passingDays = 8 * 24 * time.Hour
	// keptDays is the retention period that the "retention" verb sets.
	keptDays = 3
	// chores is how long a new leader needs to compact its log, and to delete expired messages.
	chores = 65 * time.Second
	// retentionSpeed lets the retention clocks cover passingDays within chores.
	retentionSpeed = 100_000
)

// expiry is what retention has done to a post.
type expiry struct {
	isPossible bool
	// isCertain means that every region had the post and the policy when the days passed, at step at.
	isCertain bool
	at        int
}

// passDays stops all nodes for over a week, and starts them with the cuts still in place. They then drop the rows that
// the other side hasn't read, so that the links must reconcile, and the messages that have expired.
func passDays(c *call) error {
	c.wait(chores) // the age of a row counts from the first compaction that sees it
	for _, region := range c.world.Regions {
		region.Stop()
	}

	morning := make(chan struct{})
	c.mu.Lock()
	c.morning = morning
	c.mu.Unlock()
	c.wait(passingDays)
	close(morning)

	for _, region := range c.world.Regions {
		c.startRegion(region)
	}
	c.wait(chores)

	c.collectAnswers()
	c.noteExpiries()
	for _, region := range c.world.Regions {
		c.noteIf(c.hasDroppedUnreadRows(c.t.Context(), region), stakeCompacted)
	}
	return nil
}

// waitForMorning keeps a client from trying to connect while days pass, which would take most of a run's CPU time.
func (r *run) waitForMorning() {
	r.mu.Lock()
	morning := r.morning
	r.mu.Unlock()
	if morning != nil {
		<-morning
	}
}

// noteExpiries records which posts expired while the days passed.
func (c *call) noteExpiries() {
	a, settled, period := c.authority(), c.settledBefore(c.now, c.now), fmt.Sprint(keptDays)
	for _, p := range c.posts {
		policy := fact{kind: retentionDays, room: p.room}
		v, isCertain := a.expect(policy, omniscient)
		isEverywhere := isCertain && v.because.end <= settled && v.despite == noCause
		if p.outcome == refused || !c.mayHaveBeen(period, policy) || (isEverywhere && v.value != period) {
			continue
		}
		p.expiry.isPossible = true
		if isEverywhere && p.isSafe() && p.end <= settled {
			p.expiry.isCertain, p.expiry.at = true, c.now
			c.noteIf(true, stakeExpired)
		}
	}
}

// hasExpired reports whether a post must have expired in all regions. A recovery can bring it back for a day, but the
// removal of a lost region can't.
func (r *run) hasExpired(p *post) bool {
	mayBringBack := func(step int) bool { return step > p.expiry.at && r.scenario.Steps[step].Verb != "remove-region" }
	return p.expiry.isCertain && !slices.ContainsFunc(r.recoveries, mayBringBack)
}

// isExpiring reports whether a post may have expired in only some regions, since each decides that for itself.
func (r *run) isExpiring(p *post) bool {
	isEditOfExpiring := p.frame.Kind == event.KindEdit && r.isExpiring(p.source)
	return (p.expiry.isPossible && !r.hasExpired(p)) || isEditOfExpiring
}

// hasExpiring reports whether isExpiring is true for any post in a conversation.
func (r *run) hasExpiring(conv string) bool {
	for _, p := range r.posts {
		if p.room == conv && r.isExpiring(p) {
			return true
		}
	}
	return false
}

// withoutExpiring returns the events that are the same in all regions.
func (r *run) withoutExpiring(events []*event.Event) []*event.Event {
	return slices.DeleteFunc(slices.Clone(events), func(e *event.Event) bool {
		p := r.posts[e.Key]
		return p != nil && r.isExpiring(p)
	})
}

// hasDroppedUnreadRows reports whether a region has compacted its log beyond another region's position.
func (r *run) hasDroppedUnreadRows(ctx context.Context, region *worldtest.Region) bool {
	for i, sh := range region.Node().Region().Shards() {
		var dropped uint64
		_ = sh.ReadAsLeader(ctx, func(view commitlog.LeaderView) error { // it fails if another node leads the shard
			meta, err := view.Meta()
			dropped = meta.GetCompacted()
			return err
		})

		for _, other := range r.world.Regions {
			p, err := other.Node().Region().Shards()[i].LinkPosition(ctx, region.Name)
			if other != region && err == nil && p.GetRow() < dropped {
				return true
			}
		}
	}
	return false
}
