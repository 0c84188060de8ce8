package state

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A region judges each decision as it arrives. If the room then differs from the verdict, it is unsettled until the
// region has written the events that undo the losing decisions. That happens in the same entry, and before the next
// event of another command. Readers of rows never see a void join as a valid join. Each region also passes on the
// restrictions that are new to it, ahead of its own later events. So an event that was written after its region had
// seen a restriction never reaches anyone whom the restriction excludes.

// unsettled is a room whose state may differ from the verdict on some rights.
type unsettled struct {
	c           *conversation
	latest      *logpb.Decision // the last decision to arrive
	rights      []authority.Right
	hasWithheld bool // see withholdVoidJoins
}

// unsettledRoom returns a room's element of t.unsettled, or nil if the room is settled.
func (t *txn) unsettledRoom(c *conversation) *unsettled {
	if i := slices.IndexFunc(t.unsettled, func(u *unsettled) bool { return u.c == c }); i >= 0 {
		return t.unsettled[i]
	}
	return nil
}

// unsettle records that the state may be wrong about the rights that the given decisions change. The caller may have
// changed stored decisions, so the room's ledger is read again.
func (t *txn) unsettle(c *conversation, decisions ...*logpb.Decision) {
	delete(t.s.ledgers, c.id)
	t.doubt(c, decisions...)
}

// doubt is like unsettle, but keeps the cached ledger. Use it for decisions that addDecision has stored.
func (t *txn) doubt(c *conversation, decisions ...*logpb.Decision) *unsettled {
	u := t.unsettledRoom(c)
	if u == nil {
		u = &unsettled{c: c}
		t.unsettled = append(t.unsettled, u)
	}

	for _, d := range decisions {
		u.latest = d
		u.rights = append(u.rights, rightsIn(d)...)
	}
	return u
}

func rightsIn(d *logpb.Decision) (rights []authority.Right) {
	for _, x := range d.GetChanges() {
		rights = append(rights, authority.RightOf(x))
	}
	return rights
}

// canSettle returns false for a deleted room. It also returns false for a replica that is still being fetched, because
// the source region settles that room.
func (c *conversation) canSettle() bool { return !c.settings.IsDeleted() && len(c.heads) > 0 }

// trackDecision stores the decision of an applied event, if there is one, and judges it if it comes from another
// region. It doesn't judge historical events, whose conflicts have already been undone. A reconciliation judges its
// snapshots instead, and a restore judges the whole room when it finishes. A former replica that is catching up has no
// members to protect.
func (t *txn) trackDecision(c *conversation, e *event.Event, d *logpb.Decision, source eventSource) error {
	if d == nil {
		return nil
	}

	hasMembers := source.hadMembers || (t.version >= versionVerdicts && c.membersAt(t.s.region) > 0)
	isCatchingUp := len(source.destinations) == 0 && !hasMembers
	isArriving := source.isFromOtherThan(t.s.region) && !source.isReconciled && !isCatchingUp

	isFromEarlierVersion := d.GetBasis() == nil && len(source.destinations) > 0
	if isFromEarlierVersion && e.Kind == event.KindJoin && !isUndo(e) {
		d.Basis = &logpb.Basis{User: e.From, Rank: logpb.Basis_MEMBER} // no row, so no deactivation voids it
		if admittedBy(e) == publicBacker {
			d.Basis.Rank = logpb.Basis_VISITOR
		}
	}

	isNew, err := t.addDecision(c, d)
	if err != nil || !isArriving || (!isNew && t.version < versionVerdicts) {
		return err
	}

	isDoubted := t.unsettledRoom(c) != nil || d.GetLacksAccount()
	switch {
	case isDoubted:
	case t.version < versionVerdicts:
		isDoubted, err = t.isContested(c, d)
	default:
		return t.judgeArrival(c, d, isNew)
	}
	if isDoubted {
		t.doubt(c, d)
	}
	return err
}

// judgeArrival judges a decision from another region, and unsettles the room if its state differs from the verdict.
func (t *txn) judgeArrival(c *conversation, d *logpb.Decision, isNew bool) error {
	// If d's region had seen every decision that is stored here, it has reached the same verdicts, and checked d
	// against them. So the usual decision needs no ledger.
	hasSeenAll, err := t.hasSeenAll(c.id, d)
	cannotConflict := hasSeenAll && len(d.GetBasis().GetUnseen()) == 0 && isNew
	if err != nil || cannotConflict || !c.canSettle() {
		return err
	}

	ledger, flipped, err := t.judge(c)
	if err != nil {
		return err
	}

	u := t.undoerOf(c, ledger)
	rights := rightsIn(d)
	for _, x := range d.GetChanges() {
		if x.GetRight() == logpb.Right_MEMBERSHIP && x.GetIsGrant() { // a join resets the role
			rights = append(rights, authority.Right{Kind: logpb.Right_OWNERSHIP, User: x.GetUser()})
		}
	}

	differs, err := u.differsInAny(rights)
	if differs && d.GetIsUndo() { // the undo's region may know more than this region
		differs, err = t.isContested(c, d)
	}
	if differs || len(flipped) > 0 {
		pending := t.doubt(c, d)
		pending.rights = append(pending.rights, flipped...)
	}
	return err
}

// isContested reports whether this region has a decision that conflicts with d or, if d is an undo, may make d
// obsolete.
func (t *txn) isContested(c *conversation, d *logpb.Decision) (bool, error) {
	others, err := t.unseenBy(c, d, restrictionClass)
	if err == nil && restricts(d) {
		var grants []*logpb.Decision
		grants, err = t.unseenBy(c, d, grantClass)
		others = append(others, grants...)
	}

	return slices.ContainsFunc(others, func(other *logpb.Decision) bool {
		if d.GetIsUndo() {
			return t.mayOutdate(other, d)
		}
		return authority.Conflict(d, other, t.needsOf)
	}), err
}

// mayOutdate reports whether an undo may be wrong because its region lacked a decision. Regions can't keep undoing each
// other's undos: an undo that grants a right is only questioned because of a restriction, and restrictions reach every
// region that is reachable at all.
func (t *txn) mayOutdate(d, undo *logpb.Decision) bool {
	if d.GetIsUndo() || authority.HasSeen(undo, d) {
		return false
	}
	return restricts(d) || authority.Conflict(d, undo, t.needsOf)
}

// mergeDecisions stores the decisions of a snapshot. The state of a new replica agrees with them already.
func (t *txn) mergeDecisions(c *conversation, decisions []*logpb.Decision, isNewReplica bool) error {
	if t.version < versionDecisions || c.kind != event.ConvRoom {
		return nil
	}

	for _, received := range decisions {
		d := proto.CloneOf(received) // a row may share the snapshot
		isNew, err := t.addDecision(c, d)
		if err != nil {
			return err
		}
		if isNew && (!isNewReplica || d.GetLacksAccount() != received.GetLacksAccount()) {
			t.doubt(c, d)
		}
	}
	return nil
}

// settleRestored settles a room whose events were restored from the database. In the meantime, the region may have
// granted a right without knowing of the restrictions among those events.
func (t *txn) settleRestored(c *conversation) error {
	decisions, err := t.allDecisions(c.id)
	if err != nil || len(decisions) == 0 {
		return err
	}
	t.unsettle(c, slices.DeleteFunc(decisions, func(d *logpb.Decision) bool { return !restricts(d) })...)
	return t.settleAll()
}

// withholdVoidJoins moves users whose joins are about to be undone from info.Joined to info.Left, so that nobody
// announces the room to them. It reports whether there are any such users. If so, the room must be settled before any
// other item can change the verdict.
func (t *txn) withholdVoidJoins(c *conversation, info *ConversationInfo) (hasWithheld bool, err error) {
	pending := t.unsettledRoom(c)
	if t.version < versionVerdicts || pending == nil || len(info.Joined) == 0 || !c.canSettle() {
		return false, nil
	}

	ledger, flipped, err := t.judge(c)
	if err != nil {
		return false, err
	}
	pending.rights = append(pending.rights, flipped...)

	u := t.undoerOf(c, ledger)
	info.Joined = slices.DeleteFunc(info.Joined, func(user string) bool {
		right := authority.Right{Kind: logpb.Right_MEMBERSHIP, User: user}
		want, differs, compareErr := u.compare(right)
		err = errors.Join(err, compareErr)
		if want || !differs {
			return false
		}

		info.Left = append(info.Left, user)
		pending.rights = append(pending.rights, right)
		pending.hasWithheld = true
		return true
	})
	return pending.hasWithheld, err
}

// settleWithheld settles the room, if any, in which withholdVoidJoins has withheld joins for the current item.
func (t *txn) settleWithheld() error {
	if i := slices.IndexFunc(t.unsettled, func(u *unsettled) bool { return u.hasWithheld }); i >= 0 {
		return t.settleOne(t.unsettled[i])
	}
	return nil
}

// settleBefore settles the room of a replicated event, unless the event belongs to the same command that unsettled the
// room, or is the undo that this region would write.
func (t *txn) settleBefore(c *conversation, e *event.Event) error {
	u := t.unsettledRoom(c)
	if u == nil || (isUndo(e) && len(e.Basis) > 0) || authority.IsSameCommand(t.decisionOf(c, e), u.latest) {
		return nil
	}
	return t.settleOne(u)
}

func (t *txn) settleOne(u *unsettled) error {
	t.unsettled = slices.DeleteFunc(t.unsettled, func(other *unsettled) bool { return other == u })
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

// settle judges the decisions of a room, and undoes whatever differs from the verdict. It looks only at the rights of
// new decisions and of changed verdicts, so that it never reopens what an earlier version has decided.
func (t *txn) settle(u *unsettled) error {
	if !u.c.canSettle() {
		return nil
	}
	ledger, flipped, err := t.judge(u.c)
	if err != nil {
		return err
	}
	return t.undo(u.c, ledger, append(u.rights, flipped...))
}
