package state

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A room is unsettled from the arrival of a conflicting decision until the region has written the events that undo
// what has lost. That happens in the same entry, and before the next event of another command. Each region also passes
// on the restrictions that are new to it, ahead of its own later events. So no event that was written in the knowledge
// of a restriction reaches anyone whom it excludes.

// unsettled is a room whose decisions must be judged again.
type unsettled struct {
	c      *conversation
	latest *logpb.Decision // the last one to arrive
	rights []authority.Right
}

// unsettle records that the state may be wrong about the rights that some decisions change.
func (t *txn) unsettle(c *conversation, decisions ...*logpb.Decision) {
	i := slices.IndexFunc(t.unsettled, func(u *unsettled) bool { return u.c == c })
	if i < 0 {
		i, t.unsettled = len(t.unsettled), append(t.unsettled, &unsettled{c: c})
	}
	u := t.unsettled[i]
	for _, d := range decisions {
		u.latest = d
		for _, x := range d.GetChanges() {
			u.rights = append(u.rights, authority.RightOf(x))
		}
	}
}

// trackDecision stores the decision that an event is, and compares one from another region with those that are here.
// It doesn't compare a room's past, whose conflicts have their undos already: a reconciliation compares its snapshots
// instead, a restore the whole room at its end, and a former replica that is catching up has nobody to protect.
func (t *txn) trackDecision(c *conversation, e *event.Event, d *logpb.Decision, source eventSource) error {
	isCatchingUp := len(source.destinations) == 0 && !source.hadMembers
	isArriving := source.isFromOtherThan(t.s.region) && !source.isReconciled && !isCatchingUp
	isFromEarlierVersion := d.GetBasis() == nil && len(source.destinations) > 0
	if isFromEarlierVersion && e.Kind == event.KindJoin && !isUndo(e) {
		d.Basis = &logpb.Basis{User: e.From, Rank: logpb.Basis_MEMBER} // no row, so no deactivation voids it
		if admittedBy(e) == publicBacker {
			d.Basis.Rank = logpb.Basis_VISITOR
		}
	}
	if isNew, err := t.addDecision(c, d); err != nil || !isNew || !isArriving {
		return err
	}
	others, err := t.unseenBy(c, d, restrictionClass)
	if err == nil && restricts(d) {
		var grants []*logpb.Decision
		grants, err = t.unseenBy(c, d, grantClass)
		others = append(others, grants...)
	}
	isContested := func(other *logpb.Decision) bool {
		if d.GetIsUndo() {
			return mayOutdate(other, d)
		}
		return authority.Conflict(d, other, needsOf)
	}
	isPending := slices.ContainsFunc(t.unsettled, func(u *unsettled) bool { return u.c == c })
	if d.GetLacksAccount() || isPending || slices.ContainsFunc(others, isContested) {
		t.unsettle(c, d)
	}
	return err
}

// mayOutdate reports whether an undo may be wrong because its region lacked a decision. Regions can't keep undoing each
// other's undos: one that grants is doubted only for a restriction, and those reach all regions that can talk at all.
func mayOutdate(d, undo *logpb.Decision) bool {
	if d.GetIsUndo() || authority.HasSeen(undo, d) {
		return false
	}
	return restricts(d) || authority.Conflict(d, undo, needsOf)
}

// mergeDecisions stores the decisions of a snapshot. The state of a new replica agrees with them already.
func (t *txn) mergeDecisions(c *conversation, decisions []*logpb.Decision, isNewReplica bool) error {
	if t.version < VersionDecisions || c.kind != event.ConvRoom {
		return nil
	}
	for _, received := range decisions {
		d := proto.CloneOf(received) // a row may have the snapshot
		isNew, err := t.addDecision(c, d)
		if err != nil {
			return err
		}
		if isNew && (!isNewReplica || d.GetLacksAccount() != received.GetLacksAccount()) {
			t.unsettle(c, d)
		}
	}
	return nil
}

// settleRestored settles a room whose events have come back from the database. The region may have granted something
// meanwhile without knowing of their restrictions.
func (t *txn) settleRestored(c *conversation) error {
	decisions, err := t.allDecisions(c.id)
	if err != nil || len(decisions) == 0 {
		return err
	}
	t.unsettle(c, slices.DeleteFunc(decisions, func(d *logpb.Decision) bool { return !restricts(d) })...)
	return t.settleAll()
}

// settleBefore settles the room of a replicated event, unless the event continues the command that has unsettled it,
// or is the undo that this region would write.
func (t *txn) settleBefore(c *conversation, e *event.Event) error {
	i := slices.IndexFunc(t.unsettled, func(u *unsettled) bool { return u.c == c })
	if i < 0 || isUndo(e) && len(e.Basis) > 0 ||
		authority.IsSameCommand(t.decisionOf(c, e), t.unsettled[i].latest) {
		return nil
	}
	u := t.unsettled[i]
	t.unsettled = slices.Delete(t.unsettled, i, i+1)
	return t.settle(u)
}

// settleAll settles all unsettled rooms.
func (t *txn) settleAll() error {
	pending := t.unsettled
	t.unsettled = nil
	for _, u := range pending {
		if err := t.settle(u); err != nil {
			return err
		}
	}
	return nil
}

// settle judges the decisions of a room, and undoes what differs. It looks only at the rights of new decisions and of
// changed verdicts, so that it never reopens what an earlier version has decided.
func (t *txn) settle(u *unsettled) error {
	if u.c.settings.IsDeleted() || len(u.c.heads) == 0 { // a replica that is being fetched leaves it to its source
		return nil
	}
	decisions, err := t.allDecisions(u.c.id)
	if err != nil {
		return err
	}
	ledger := authority.NewLedger(decisions)
	var stored *logpb.Decision
	for _, x := range ledger.Resolve(needsOf) {
		if u.rights = append(u.rights, authority.RightOf(x.RightChange)); x.Of != stored {
			stored, err = x.Of, errors.Join(err, t.put(decisionKey(u.c.id, x.Of), x.Of))
		}
	}
	if err != nil {
		return err
	}
	return t.undo(u.c, ledger, u.rights)
}
