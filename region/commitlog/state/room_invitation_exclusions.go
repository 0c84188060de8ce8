package state

import (
	"bytes"
	"errors"
	"slices"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Someone who is excluded still knows their invitation, and could return with it, even under a new name. Two rules
// prevent that:
//
//   - In a private room, an invitation doesn't admit a user whose removal or ban it hasn't seen.
//   - An invitation is revoked once a user who has joined by it is deactivated or, in a private room, removed or
//     banned, unless that decision keeps it. An event in the room tells its creator.
//
// Both rules read only decisions, whose bases name the invitation of a join, and say whether a restriction keeps it.
// Every replica has those, so the rules hold after a move or a recovery, and whichever decision arrives first. The
// region that stores an invitation applies the second rule at the end of each command or batch that may affect it.

// invitationReview lists the joins to a room whose invitations may have to be revoked.
type invitationReview struct {
	conv     event.Conv
	joins    []*logpb.Decision
	isForAll bool // all joins of the room instead
}

// refuseIfRemoved returns a refusal if an invitation is older than the removal of a joining user, or of the creator of
// a joining bot. Anybody can join a public room anyway.
func (t *txn) refuseIfRemoved(c *conversation, x *logpb.Invitation, joining []event.Member) (Result, error) {
	if t.version < versionExclusions || c.settings.IsPublic() {
		return Result{}, nil
	}

	former, err := t.formerMembersAmong(c, joining)
	if err != nil || len(former) == 0 {
		return Result{}, err
	}
	if r, err := t.checkBans(c, joining, refuseBannedJoin); err != nil || r.Refusal != nil {
		return r, err // a newer invitation wouldn't help
	}

	removals, err := t.removalsSince(c, logpb.ToCursor(x.GetSeen()))
	if err != nil {
		return Result{}, err
	}
	if slices.ContainsFunc(former, func(user string) bool { return len(removals[user]) > 0 }) {
		return refuseWith(coded.Forbidden, sentence.InviteBeforeRemoval), nil
	}
	return Result{}, nil
}

// formerMembersAmong returns those of the joining users, and of the creators of joining bots, who have left a room.
func (t *txn) formerMembersAmong(c *conversation, joining []event.Member) (former []string, err error) {
	for _, m := range joining {
		person, err := t.PersonBehind(m.User)
		if err != nil {
			return nil, err
		}

		for _, user := range slices.Compact([]string{m.User, person}) {
			membership, err := t.membership(c, user)
			if err != nil {
				return nil, err
			}
			if membership.GetLeft() {
				former = append(former, user)
			}
		}
	}
	return former, nil
}

// removalsSince returns the valid removals and bans that a cursor doesn't cover, by the user whom they exclude.
func (t *txn) removalsSince(c *conversation, seen event.Cursor) (map[string][]*logpb.Decision, error) {
	restrictions, err := t.restrictionsSince(c.id, seen)
	removals := make(map[string][]*logpb.Decision)
	for _, d := range restrictions {
		for _, x := range d.GetChanges() {
			if t.isRemoval(d, x) && !x.GetIsVoid() && !d.GetIsUndo() {
				removals[x.GetUser()] = append(removals[x.GetUser()], d)
			}
		}
	}
	return removals, err
}

// restrictionsSince returns the restrictions of a room that a cursor doesn't cover. Unlike unseenBy, it includes those
// beyond the room's heads, which the snapshot of a reconciliation brings before their events.
func (r Reader) restrictionsSince(conv event.Conv, seen event.Cursor) (found []*logpb.Decision, _ error) {
	keyOf := func(origin string, seq uint64) []byte {
		return appendID(decisionPrefix(conv, restrictionClass), event.ID{Origin: origin, Seq: seq})
	}

	low := decisionPrefix(conv, restrictionClass)
	end := keyAfter(low)
	for _, covered := range seen {
		before, err := r.scanDecisions(low, keyOf(covered.Origin, 0))
		if err != nil {
			return nil, err
		}
		found = append(found, before...)
		low = keyOf(covered.Origin, covered.Seq+1)
	}

	rest, err := r.scanDecisions(low, end)
	return append(found, rest...), err
}

// isRemoval reports whether a change bans a user, or is somebody else's decision to end their membership.
func (t *txn) isRemoval(d *logpb.Decision, x *logpb.RightChange) bool {
	switch x.GetRight() {
	case logpb.Right_NO_BAN_BY_OWNER, logpb.Right_NO_BAN_BY_ADMINISTRATOR:
		return isRestriction(x)
	case logpb.Right_MEMBERSHIP:
		return isRestriction(x) && d.GetBasis().GetUser() != "" && !t.isResignation(d, x)
	default:
		return false
	}
}

// keepInvitationsIf marks the restrictions of the current command as keeping their users' invitations, if keeps is set.
func (t *txn) keepInvitationsIf(keeps bool) {
	t.keepsInvitations = keeps && t.version >= versionExclusions
}

// invitedKey returns the key that lists a join by invitation under a user. join is its key in tableDecision, or a
// prefix of that.
func invitedKey(user string, join []byte) []byte {
	return authoredKey(user, append([]byte{tableInvitation}, join...))
}

// invitedBy returns the users whom a decision admits by an invitation, and the creators of the bots among them.
func (t *txn) invitedBy(d *logpb.Decision) (users []string) {
	if len(d.GetBasis().GetInvitation()) == 0 || t.version < versionExclusions {
		return nil
	}

	for _, x := range d.GetChanges() {
		users = append(users, x.GetUser())
		if creator := t.creatorIn(d.GetBasis(), x.GetUser()); creator != "" {
			users = append(users, creator)
		}
	}
	return users
}

// trackExclusions lists a new join by invitation under its users, and schedules the reviews that a new decision needs.
func (t *txn) trackExclusions(c *conversation, d *logpb.Decision) (err error) {
	if t.version < versionExclusions {
		return nil
	}

	if invited := t.invitedBy(d); len(invited) > 0 {
		review := t.reviewOf(c.id)
		review.joins = append(review.joins, d)
		for _, user := range invited {
			err = errors.Join(err, t.set(invitedKey(user, decisionKey(c.id, d)), nil))
		}
		return err
	}

	for _, x := range d.GetChanges() {
		switch {
		case x.GetRight() == logpb.Right_PUBLIC_ROOM && isRestriction(x):
			t.reviewOf(c.id).isForAll = true
		case t.isRemoval(d, x), d.GetIsUndo() && isRestriction(x): // an undo may follow a removal that was void
			err = errors.Join(err, t.reviewJoinsOf(x.GetUser(), decisionPrefix(c.id)))
		}
	}
	return err
}

// reviewJoinsOf schedules the review of a user's joins by invitation whose keys in tableDecision have a prefix.
func (t *txn) reviewJoinsOf(user string, prefix []byte) error {
	if t.version < versionExclusions {
		return nil
	}

	low := invitedKey(user, prefix)
	return t.scan(low, keyAfter(low), func(key, _ []byte) (bool, error) {
		joinKey := key[len(low)-len(prefix):]
		join := &logpb.Decision{}
		_, err := t.get(joinKey, join)

		review := t.reviewOf(event.Conv(joinKey[1:]))
		review.joins = append(review.joins, join)
		return true, err
	})
}

// reviewOf returns the scheduled review of a room, which it adds if necessary.
func (t *txn) reviewOf(conv event.Conv) *invitationReview {
	if i := slices.IndexFunc(t.reviews, func(r *invitationReview) bool { return r.conv == conv }); i >= 0 {
		return t.reviews[i]
	}
	review := &invitationReview{conv: conv}
	t.reviews = append(t.reviews, review)
	return review
}

// reviewInvitations carries out the scheduled reviews. The verdicts on all decisions must be up to date.
func (t *txn) reviewInvitations() error {
	pending := t.reviews
	t.reviews = nil
	for _, review := range pending {
		if err := t.revokeForExclusions(review); err != nil {
			return err
		}
	}
	return nil
}

// revokeForExclusions revokes this region's invitations by which the joins of a review have admitted an excluded user.
func (t *txn) revokeForExclusions(review *invitationReview) error {
	all, err := t.Invitations(review.conv)
	if err != nil {
		return err
	}
	open := slices.DeleteFunc(all, func(x *logpb.Invitation) bool { return HasEnded(x, t.now) })
	if len(open) == 0 {
		return nil
	}

	c, err := t.loadConversation(review.conv)
	if err != nil || c == nil {
		return err
	}
	if review.isForAll {
		grants := decisionPrefix(c.id, grantClass)
		if review.joins, err = t.scanDecisions(grants, keyAfter(grants)); err != nil {
			return err
		}
	}

	for _, x := range open {
		id := invitationID(x)
		isByOther := func(d *logpb.Decision) bool { return !bytes.Equal(d.GetBasis().GetInvitation(), id) }
		user, err := t.findExcluded(c, slices.DeleteFunc(slices.Clone(review.joins), isByOther))
		if err == nil && user != "" {
			err = t.revokeBecauseOf(c, x, user)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// findExcluded returns a user of the joins who was excluded since, by a decision that doesn't keep their invitation. It
// returns "" if there is none.
func (t *txn) findExcluded(c *conversation, joins []*logpb.Decision) (_ string, err error) {
	var removals map[string][]*logpb.Decision
	if len(joins) > 0 && !c.settings.IsPublic() {
		seenByAll := c.heads
		for _, join := range joins {
			seenByAll = seenByAll.Min(logpb.ToCursor(join.GetSeen()))
		}
		if removals, err = t.removalsSince(c, seenByAll); err != nil {
			return "", err
		}
	}

	for _, join := range joins {
		revokes := func(removal *logpb.Decision) bool {
			return !removal.GetBasis().GetKeepsInvitations() && !authority.Covers(join.GetSeen(), removal)
		}
		for _, user := range t.invitedBy(join) {
			account, err := t.Account(user)
			if err != nil {
				return "", err
			}
			if slices.ContainsFunc(removals[user], revokes) || isDeactivatedSince(account, join) {
				return user, nil
			}
		}
	}
	return "", nil
}

// isDeactivatedSince reports whether an account has a valid deactivation that doesn't keep its invitations, and that
// is in force or has followed a join.
func isDeactivatedSince(a *logpb.Account, join *logpb.Decision) bool {
	if len(a.GetDecisions()) == 0 {
		return false
	}

	ledger := authority.NewLedger(a.GetDecisions())
	inForce := ledger.Restriction(activeRight(a))
	return slices.ContainsFunc(ledger.Changes(activeRight(a)), func(x *authority.Change) bool {
		revokes := !x.GetIsGrant() && !x.GetIsVoid() && !x.Of.GetBasis().GetKeepsInvitations()
		knewRegion := indexOfRegion(x.Of.GetRows(), join.GetOrigin()) >= 0 // otherwise the region may be newer
		followsJoin := knewRegion && hadRead(x.Of.GetRows(), join.GetOrigin(), join.GetBasis().GetRow())
		return revokes && (x == inForce || followsJoin)
	})
}

// revokeBecauseOf revokes an invitation by which an excluded user has joined, and says so in the room.
func (t *txn) revokeBecauseOf(c *conversation, x *logpb.Invitation, user string) error {
	if err := t.deleteInvitation(x); err != nil || !t.canWriteIn(c) {
		return err
	}
	// Ignore refusals: they only occur for names that no event could contain.
	_, err := t.writeSetting(c, event.Administrator, event.RevokedSetting(x.GetBy(), user))
	return err
}
