package simulation

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

const (
	// shortGrace is the drop_replicas_after of Scenario.HasShortGrace. Many faults and settles take longer.
	shortGrace = 10 * time.Second
	// afterGrace lets a sweep find an unneeded replica, and another one drop it.
	afterGrace = 2*shortGrace + 5*time.Second
)

// drawGrace lets the regions of some scenarios drop replicas. The others keep their former replicas for the checks.
func (d *drawer) drawGrace(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 46)) //nolint:gosec // as in Draw
	d.s.HasShortGrace = d.chance(40)
	if d.s.HasShortGrace {
		d.drawVisit()
	}
}

// drawVisit has a user from another region leave a room to which they were added, some steps later. The grace period
// then ends during the following steps, or in a wait.
func (d *drawer) drawVisit() {
	var additions []int
	for i, step := range d.s.Steps {
		if step.Verb == "add" && d.homes[step.Args[1]] != "" && d.homes[step.Args[1]] != d.homes[step.Actor] {
			additions = append(additions, i)
		}
	}
	if len(additions) == 0 {
		return
	}

	at := oneOf(d, additions...)
	room, user := d.s.Steps[at].Args[0], d.s.Steps[at].Args[1]
	steps := []Step{{Actor: user, Region: d.homes[user], Verb: "leave", Args: []string{room}}}
	if d.chance(60) {
		steps = append(steps, Step{Verb: "wait", Args: []string{oneOf(d, "12s", "16s", "21s")}})
	}
	d.s.Steps = slices.Insert(d.s.Steps, at+1+d.rand.IntN(len(d.s.Steps)-at), steps...)
}

// checkDrops waits until the grace periods are over, if any region has an unneeded replica. It then checks that no
// region stores more than it may, and that users and operators still see everything.
func (r *run) checkDrops() {
	if !r.scenario.HasShortGrace || !r.hasUnneededReplica(r.t.Context()) {
		return
	}

	r.wait(afterGrace)
	r.reportLasting(r.checkNothingIsUnneeded)
	_ = r.checkObservations() // it reports why it fails
}

func (r *run) hasUnneededReplica(ctx context.Context) bool {
	for name := range r.convs {
		c, err := r.readCopies(ctx, name)
		if err != nil || slices.ContainsFunc(c.all, (*stored).isUnneeded) {
			return true
		}
	}
	return false
}

// isUnneeded reports whether a copy has events that no member needs.
func (s *stored) isUnneeded() bool { return !s.NeedsReplica && s.HasEvents() && s.isOpen() }

// checkNothingIsUnneeded checks that only a copy that no replica can stand in for has outlasted the grace period, in a
// commit log or in the database.
func (r *run) checkNothingIsUnneeded(ctx context.Context) []Violation {
	rows, err := r.readTables(ctx)
	if err != nil {
		return []Violation{{Promise: workFinishes, Case: "request fails", Detail: err.Error()}}
	}

	a := &audit{run: r, ctx: ctx, tables: rows}
	for name := range r.convs {
		c, err := r.readCopies(ctx, name)
		if err != nil {
			return []Violation{{Promise: workFinishes, Case: "request fails", Detail: err.Error()}}
		}
		for _, s := range c.all {
			a.checkDropped(c, s)
		}
	}
	return a.violations
}

func (a *audit) checkDropped(c *copies, s *stored) {
	standsIn := func(replica *stored) bool { return len(replica.HistoryStart) == 0 && replica.Head.Covers(s.Head) }
	if s.NeedsReplica || !s.isOpen() || !slices.ContainsFunc(c.replicas, standsIn) {
		a.noteIf(s.isUnneeded() && len(c.replicas) == 0, stakeLastCopy)
		return
	}

	a.noteIf(true, stakeDropped)
	isEvent := func(row tableRow) bool { return row.table == "events" }
	switch {
	case s.HasEvents():
		a.breaks(storesAreRight, "an unneeded replica stays", c, s.region, "up to "+s.Head.String())
	case slices.ContainsFunc(a.tables[partitionKey{s.region, c.id}], isEvent):
		a.breaks(storesAreRight, "a dropped replica is in the database", c, s.region, "")
	}
}

// checkLastCopies checks that some region stores each acknowledged message, even of a room that nobody can read. The
// loss or removal of a region may take such a room along.
func (a *audit) checkLastCopies(c *copies) {
	mayBeLost := len(c.replicas) == 0 && len(a.recoveries)+len(a.removed) > 0
	if c.isDeleted() || mayBeLost {
		return
	}

	for _, p := range a.postsIn(c.name) {
		has := func(s *stored) bool { return slices.ContainsFunc(s.events, p.isAt) }
		if p.isSafe() && !slices.ContainsFunc(c.all, has) {
			a.breaks(exactlyOnce, "the last copy is gone", c, "all regions", fmt.Sprintf("after %q", p.step))
		}
	}
}
