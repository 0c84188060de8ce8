package simulation

import (
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
)

// checkDerivedState checks that complete replicas with the same events have the same indexes, however they got them.
func (a *audit) checkDerivedState(c *copies) {
	complete := slices.DeleteFunc(slices.Clone(c.replicas), func(s *stored) bool { return !s.isComplete() })
	if len(complete) < 2 {
		return
	}

	first := complete[0]
	want, isRead := a.derivedState(c, first)
	for _, s := range complete[1:] {
		have, isAlsoRead := a.derivedState(c, s)
		if !isRead || !isAlsoRead || !slices.EqualFunc(first.events, s.events, isSameForIndexes) {
			continue // they differ while messages expire
		}

		a.noteIf(a.hasBackfilled(c.id) && len(want) > 0, stakeBackfilled)
		if !slices.Equal(have, want) {
			detail := fmt.Sprintf("has %s, and %s has %s", without(have, want), first.region, without(want, have))
			a.breaks(storesAreRight, "other indexes", c, s.region, detail)
		}
	}
}

func isSameForIndexes(a, b *event.Event) bool {
	return a.ID() == b.ID() && a.Kind == b.Kind && a.IsDeleted() == b.IsDeleted()
}

// without returns the entries of a list that another one lacks.
func without(entries, others []string) []string {
	return slices.DeleteFunc(slices.Clone(entries), func(x string) bool { return slices.Contains(others, x) })
}

// derivedState reads a replica's indexes from the node that leads its shard, if there is one.
func (a *audit) derivedState(c *copies, s *stored) (entries []string, isRead bool) {
	for _, n := range a.world.Region(s.region).RunningNodes() {
		err := n.Region().ShardOf(c.id).ReadAsLeader(a.ctx, func(view commitlog.LeaderView) (err error) {
			entries, err = view.DerivedState(c.id)
			return err
		})
		if err == nil {
			return entries, true
		}
	}
	return nil, false
}

// hasBackfilled reports whether any region has backfilled a conversation.
func (r *run) hasBackfilled(conv event.Conv) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.backfilled[conv]
}
