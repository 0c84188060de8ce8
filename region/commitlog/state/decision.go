package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Joins, leaves, roles, bans and settings are decisions about rights. Each such event carries the authority that it
// rests on, and what its region had seen. From these, package authority determines which rights are held
// (decision_conflicts.go). Events apply by stamp, so where that gives a different result, the region writes the events
// that correct it (decision_undo.go). Decisions about accounts follow the same rule (decision_accounts.go).
//
// This file turns events into decisions, and stores them.

func rightChange(right logpb.Right, user string, isGrant bool) *logpb.RightChange {
	return &logpb.RightChange{Right: right, User: user, IsGrant: isGrant, WasHeld: !isGrant}
}

// changesIn returns the rights that an event of a room grants or revokes.
func (t *txn) changesIn(e *event.Event) (changes []*logpb.RightChange) {
	if e.Kind == event.KindSetting && e.IsRoomChange() {
		return t.changesInSetting(e.From, e.Text)
	}
	if !e.ServerMade() && (e.Kind != event.KindRole || !e.IsRoomChange()) {
		return nil
	}

	for _, m := range e.Members {
		if e.ServerMade() {
			changes = append(changes, rightChange(logpb.Right_MEMBERSHIP, m.User, e.Kind == event.KindJoin))
		}
		isOwner := m.Role == event.RoleOwner && e.Kind != event.KindLeave
		if isOwner || e.Kind != event.KindJoin || isUndo(e) { // a late undo may reset a newer role
			changes = append(changes, rightChange(logpb.Right_OWNERSHIP, m.User, isOwner))
		}
	}
	return changes
}

func (t *txn) changesInSetting(by, text string) (changes []*logpb.RightChange) {
	if grant, ok := strings.CutPrefix(text, confirmationPrefix); ok && t.version >= versionConfirmations {
		return t.changesInConfirmation(by, grant)
	}

	user, isBanned := event.ParseBan(text)
	if user == "" {
		if s, ok := decidedSettingsIn(t.version).byText(text); ok {
			return []*logpb.RightChange{rightChange(s.right, "", text == s.grant)}
		}
		return nil
	}

	if by == event.Administrator {
		changes = append(changes, rightChange(logpb.Right_NO_BAN_BY_ADMINISTRATOR, user, !isBanned))
	}
	if by != event.Administrator || !isBanned {
		changes = append(changes, rightChange(logpb.Right_NO_BAN_BY_OWNER, user, !isBanned))
	}
	if isBanned { // even if the user isn't a member in this region
		changes = append(changes,
			rightChange(logpb.Right_MEMBERSHIP, user, false), rightChange(logpb.Right_OWNERSHIP, user, false))
	}
	return changes
}

func isRestriction(c *logpb.RightChange) bool { return !c.GetIsGrant() }

// restricts reports whether a decision revokes any right.
func restricts(d *logpb.Decision) bool { return slices.ContainsFunc(d.GetChanges(), isRestriction) }

func isUndo(e *event.Event) bool { return string(e.Data) == event.Undo }

// decisionOf returns the decision that an event represents, or nil.
func (t *txn) decisionOf(c *conversation, e *event.Event) *logpb.Decision {
	if t.version < versionDecisions || c.kind != event.ConvRoom || e.Kind == event.KindMessage {
		return nil
	}
	changes := t.changesIn(e)
	if len(changes) == 0 {
		return nil
	}

	d := &logpb.Decision{
		Origin: e.Origin, Seq: e.Seq, Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N), Seen: logpb.FromCursor(e.Before),
		Changes: changes,
	}

	basis := &logpb.Basis{}
	if len(e.Basis) == 0 || basis.UnmarshalVT(e.Basis) != nil {
		return d // without a basis nothing can void it, and even an undo counts as an ordinary decision
	}

	isUnchanged := make(map[authority.Right]bool, len(basis.GetUnchanged()))
	for _, x := range basis.GetUnchanged() {
		isUnchanged[authority.RightOf(x)] = true
	}
	for _, x := range changes {
		x.WasHeld = x.GetIsGrant() == isUnchanged[authority.RightOf(x)]
	}

	d.Basis = basis
	d.IsUndo = isUndo(e)
	basis.Unchanged = nil
	basis.Seniorities = nil
	return d
}

// A room's restrictions are stored apart from its grants. A grant can only conflict with a restriction, so many joins
// in many regions are not compared with each other.
const (
	grantClass       = 'g'
	restrictionClass = 'r'
)

func decisionPrefix(conv event.Conv, class ...byte) []byte {
	return append(append([]byte{tableDecision}, conv[:]...), class...)
}

func decisionKey(conv event.Conv, d *logpb.Decision) []byte {
	class := byte(grantClass)
	if restricts(d) {
		class = restrictionClass
	}
	return appendID(decisionPrefix(conv, class), event.ID{Origin: d.GetOrigin(), Seq: d.GetSeq()})
}

// authoredKey returns the key that lists a decision under the account of its author. subject is the decision's key in
// tableDecision, or the key of the account that contains the decision.
func authoredKey(user string, subject []byte) []byte {
	return append(append(append([]byte{tableAuthored}, user...), 0), subject...)
}

// addDecision stores a decision, and reports whether it is new. It replaces a stored copy if d has a basis and the copy
// has none, or if an earlier version ignored the copy's inherited bases.
func (t *txn) addDecision(c *conversation, d *logpb.Decision) (isNew bool, err error) {
	key := decisionKey(c.id, d)
	old := &logpb.Decision{}
	isKnown, err := t.get(key, old)
	if err != nil {
		return false, err
	}
	if isKnown && (old.GetBasis() != nil || d.GetBasis() == nil) {
		if isListed, err := t.isListedByInheritance(key, d); err != nil || isListed {
			return false, err
		}
	}

	if isKnown {
		delete(t.s.ledgers, c.id)
	}
	if users := t.accountsBehind(d); len(users) > 0 {
		isKept, keepErr := t.keepsLackOfAccount(d)
		lacksAccount, accountErr := t.lacksAccount(d)
		if err := errors.Join(keepErr, accountErr); err != nil {
			return false, err
		}
		d.LacksAccount = lacksAccount || isKept
		for _, user := range users {
			err = errors.Join(err, t.set(authoredKey(user, key), nil))
		}
	}

	t.s.addToLedger(c.id, d)
	return true, errors.Join(err, t.put(key, d), t.trackExclusions(c, d))
}

// isListedByInheritance reports whether a stored decision is listed under the accounts of all its inherited bases.
func (t *txn) isListedByInheritance(key []byte, d *logpb.Decision) (bool, error) {
	if len(d.GetBasis().GetInherited()) == 0 || t.version < versionInheritance {
		return true, nil
	}

	for _, user := range t.accountsBehind(d) {
		if isListed, err := t.has(authoredKey(user, key)); err != nil || !isListed {
			return false, err
		}
	}
	return true, nil
}

func (r Reader) scanDecisions(low, high []byte) (found []*logpb.Decision, err error) {
	err = r.scan(low, high, func(_, value []byte) (bool, error) {
		d := &logpb.Decision{}
		found = append(found, d)
		return true, d.UnmarshalVT(value)
	})
	return found, err
}

// allDecisions returns the decisions of a room.
func (r Reader) allDecisions(conv event.Conv) ([]*logpb.Decision, error) {
	return r.scanDecisions(decisionPrefix(conv), keyAfter(decisionPrefix(conv)))
}

// unseenBy returns the decisions of a class that d's region hadn't seen.
func (r Reader) unseenBy(c *conversation, d *logpb.Decision, class byte) (unseen []*logpb.Decision, err error) {
	seen := logpb.ToCursor(d.GetSeen())
	for _, head := range c.heads {
		after := seen.Get(head.Origin)
		if head.Origin == d.GetOrigin() || head.Seq <= after {
			continue
		}

		prefix := append(append(decisionPrefix(c.id, class), head.Origin...), 0)
		found, err := r.scanDecisions(binary.BigEndian.AppendUint64(slices.Clone(prefix), after+1), keyAfter(prefix))
		if err != nil {
			return nil, err
		}
		unseen = append(unseen, found...)
	}
	return unseen, nil
}

// hasSeenAll reports whether d's region had seen every other decision that is stored here. It reads two keys for each
// origin.
func (r Reader) hasSeenAll(conv event.Conv, d *logpb.Decision) (bool, error) {
	seen := logpb.ToCursor(d.GetSeen()).With(d.GetOrigin(), d.GetSeq())
	classLen := len(decisionPrefix(conv, grantClass))
	end := keyAfter(decisionPrefix(conv))
	it, err := engine.NewIter(r.r, decisionPrefix(conv), end)
	if err != nil {
		return false, fmt.Errorf("read the decisions of %s: %w", conv, err)
	}

	for isFound := it.First(); isFound; {
		id, err := decodeID(it.Key(), classLen)
		if err != nil || id.Seq > seen.Get(id.Origin) {
			return false, errors.Join(err, it.Close())
		}
		id.Seq = seen.Get(id.Origin) + 1
		isFound = it.SeekGE(appendID(slices.Clone(it.Key()[:classLen]), id))
	}
	return true, it.Close()
}

// forgetAuthors removes the decisions of a room from the lists of their authors, and of the users whom they invited.
func (t *txn) forgetAuthors(conv event.Conv) error {
	delete(t.s.ledgers, conv)
	all, err := t.allDecisions(conv)
	for _, d := range all {
		for _, user := range t.accountsBehind(d) {
			err = errors.Join(err, t.delete(authoredKey(user, decisionKey(conv, d))))
		}
		for _, user := range t.invitedBy(d) {
			err = errors.Join(err, t.delete(invitedKey(user, decisionKey(conv, d))))
		}
	}
	return err
}
