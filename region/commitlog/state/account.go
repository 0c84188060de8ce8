package state

import (
	"errors"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An operator can deactivate a user. Every shard of every region stores the account's record, and ends what the user
// has set up in that shard: see decision_grants.go. Reactivation lets the user sign in again, but restores none of it.

// everyToken is the value of Revocation.upto that covers all tokens, whenever they were issued.
const everyToken = 1 << 40

// IsDeactivated reports whether an account is deactivated. It accepts nil, because most users have no account record.
func IsDeactivated(a *logpb.Account) bool {
	return a.GetDeactivated() > 0 && a.GetDeactivated() >= a.GetReactivated()
}

// IsDeactivation reports whether a result of RevocationInForce stands for a deactivated account.
func IsDeactivation(x *logpb.Revocation) bool { return x.GetUpto() == everyToken }

func accountKey(user string) []byte { return append([]byte{tableAccount}, user...) }

// Account returns a user's account. Its times are 0 if the user was never deactivated.
func (r Reader) Account(user string) (*logpb.Account, error) {
	a := &logpb.Account{User: user}
	_, err := r.get(accountKey(user), a)
	return a, err
}

// deactivatedAmong reports which of the given users are deactivated, or are bots of a deactivated user.
func (r Reader) deactivatedAmong(users ...string) (map[string]bool, error) {
	asked := slices.Clone(users)
	for _, user := range users {
		if MayBeBot(user) {
			asked = append(asked, BotCreator(user))
		}
	}

	found := make(map[string]bool)
	people := make(map[string]bool)
	err := r.getForUsers([]byte{tableAccount}, asked, func(user string, value []byte) error {
		a := &logpb.Account{}
		err := a.UnmarshalVT(value)
		found[user] = IsDeactivated(a)
		if IsPerson(a) {
			people[user] = true
		}
		return err
	})

	for _, user := range users {
		if found[BotCreator(user)] && !people[user] {
			found[user] = true
		}
	}
	return found, err
}

// isDeactivated is deactivatedAmong for one user.
func (r Reader) isDeactivated(user string) (bool, error) {
	found, err := r.deactivatedAmong(user)
	return found[user], err
}

// RevocationInForce is Revocation, except that it covers all tokens of a user while the user is deactivated, and says
// whether a built-in account has the user's name.
func (r Reader) RevocationInForce(x *logpb.Revocation) (*logpb.Revocation, error) {
	if x.GetTokenId() == "" {
		if isDeactivated, err := r.isDeactivated(x.GetUser()); err != nil || isDeactivated {
			return &logpb.Revocation{User: x.GetUser(), Upto: everyToken}, err
		}
		return r.revocationWithClaim(x)
	}
	return r.Revocation(x)
}

func refuseDeactivated(user string) Result {
	return refuseWith(coded.Forbidden, sentence.UserDeactivated(user))
}

func (t *txn) checkAccount(a *logpb.Account) error {
	if err := checkDecisions(a.GetDecisions()); err != nil && t.version >= versionDecisions {
		return err
	}
	if a.GetDeactivated() < 0 || a.GetReactivated() < 0 {
		return errors.New("account timestamps: want Unix milliseconds")
	}
	return event.CheckUser(a.GetUser())
}

// putAccount deactivates or reactivates a user at the request of this region.
func (t *txn) putAccount(a *logpb.Account) (Result, error) {
	if err := t.checkAccount(a); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	return Result{}, t.mergeAccount(a, false)
}

// planAccount plans to apply an account from another region.
func (p *itemPlan) planAccount(a *logpb.Account) *coded.Error {
	if err := p.t.checkAccount(a); err != nil {
		return refuse(coded.BadRequest, "%v", err).Refusal
	}
	p.add(func() error { return p.t.mergeAccount(a, true, p.destinations()...) })
	return nil
}

// mergeAccount merges an account into the stored one. If that changes something, it writes a row for the destinations,
// or for all regions if there are none. The row follows the events of the change, so its readers find those events
// already applied.
func (t *txn) mergeAccount(x *logpb.Account, isReplicated bool, destinations ...string) error {
	old, err := t.Account(x.GetUser())
	if err != nil {
		return err
	}

	a := proto.CloneOf(old)
	a.Deactivated = max(x.GetDeactivated(), old.GetDeactivated())
	a.Reactivated = max(x.GetReactivated(), old.GetReactivated())
	if err := t.mergePersonhood(a, x); err != nil {
		return err
	}
	added, err := t.addAccountDecisions(a, x.GetDecisions(), isReplicated)
	if err != nil {
		return err
	}

	touched, err := t.judgeAccount(a, added)
	if touched[activeRight(a)] {
		alignTimes(a)
	}
	// The late records of a restore apply even an unchanged account: see storage_database_restore.go.
	if err != nil || (proto.Equal(a, old) && t.restoreStep != logpb.RestoreStep_LATE_RECORDS) {
		return err
	}

	if err := t.put(accountKey(a.GetUser()), a); err != nil {
		return err
	}
	if touched[activeRight(a)] {
		if err := t.reviewJoinsOf(a.GetUser(), []byte{tableDecision}); err != nil {
			return err
		}
	}
	if len(touched) > 0 {
		destinations = nil // like a room's restriction, this row must reach every region before our later events
		if err := errors.Join(t.judgeRoomsOf(a.GetUser()), t.auditUndone(a)); err != nil {
			return err
		}
	}

	if a.GetPersonhood() == logpb.Personhood_PERSON_AFTER_BOT && old.GetPersonhood() != a.GetPersonhood() {
		if err := t.endReplacedBot(a.GetUser()); err != nil {
			return err
		}
	}
	if err := t.applyAccount(a, a.GetDeactivated() > old.GetDeactivated(), isReplicated); err != nil {
		return err
	}
	if err := t.addRow(&RecordChanged{a}, destinations...); err != nil || len(touched) == 0 {
		return err
	}
	return errors.Join(t.restoreRole(a), t.judgeWarrantsOf(a.GetUser()), t.judgeAccountsOf(a.GetUser()))
}

// applyAccount applies a changed account to the sessions and rooms of its user.
func (t *txn) applyAccount(a *logpb.Account, isNewDeactivation, isReplicated bool) error {
	if isNewDeactivation {
		if err := t.endSessions(a); err != nil {
			return err
		}
	}

	defer func() { t.basis = nil }()
	return t.eachRoomOf(a.GetUser(), func(c *conversation, membership *logpb.Membership) error {
		user := membership.GetMember().GetUser()
		if isNewDeactivation {
			if err := t.endInvitations(c, user); err != nil {
				return err
			}
		}

		t.basis = nil
		if user == a.GetUser() { // the user's bots have ended for good
			t.actForDeactivation(a)
		}
		return t.applyAccountToRoom(c, membership, a, isReplicated)
	})
}

// endSessions ends the sessions, pushes and digests of a user who was deactivated, and of the user's bots. The user may
// already be active again, if this region learns of the deactivation and the reactivation together.
func (t *txn) endSessions(a *logpb.Account) error {
	bots, err := t.Bots(a.GetUser())
	if err != nil {
		return err
	}

	var users []string
	for _, b := range bots {
		if b.GetRemoved() {
			users = append(users, b.GetUser())
		}
	}
	if IsDeactivated(a) {
		users = append(users, a.GetUser())
	}

	for _, user := range users {
		if err := t.endSessionsOf(user); err != nil {
			return err
		}
	}
	return nil
}

// endSessionsOf ends the sessions, pushes and digests of one user in this region.
func (t *txn) endSessionsOf(user string) error {
	x := &logpb.Revocation{User: user, Upto: everyToken} // not stored: the account or bot record implies it
	return errors.Join(t.endDeliveries(x), t.addRow(&RecordChanged{x}, t.s.region))
}

// eachRoomOf calls f with each membership that a user or one of the user's bots has in a room.
func (t *txn) eachRoomOf(user string, f func(*conversation, *logpb.Membership) error) error {
	joined := make(map[string][]event.Conv)
	for _, prefix := range [][]byte{joinedPrefix(user), append([]byte{tableJoined}, BotUser(user, "")...)} {
		err := t.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
			at := len(key) - len(event.Conv{})
			name := string(key[1 : at-1])
			creator, err := t.CreatorOf(name)
			if name == user || creator == user {
				joined[name] = append(joined[name], event.Conv(key[at:]))
			}
			return true, err
		})
		if err != nil {
			return err
		}
	}

	for _, name := range slices.Sorted(maps.Keys(joined)) {
		for _, conv := range joined[name] {
			c, err := t.loadConversation(conv)
			if err != nil || c == nil {
				return err
			}

			membership, err := t.membership(c, name)
			if err == nil && c.kind == event.ConvRoom {
				err = f(c, membership)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// applyAccountToRoom applies a changed account to a membership of its user, or of one of the user's bots.
//
// Each region finds the room's successor by itself, so the room has an owner whichever regions can be reached. The
// events that make the change permanent are written by the region that received the operator's request or, if that
// region has no replica, by the member's home region.
func (t *txn) applyAccountToRoom(c *conversation, m *logpb.Membership, a *logpb.Account, isReplicated bool) error {
	user := m.GetMember().GetUser()
	home := m.GetMember().GetHome()
	formerSuccessor := c.successor
	if isOwner(m) || c.successor != "" {
		c.successorKnown = false
	}
	if err := t.findSuccessor(c); err != nil || !IsDeactivated(a) || !t.canWriteIn(c) {
		return err
	}

	if t.restoreStep == logpb.RestoreStep_EARLY_RECORDS {
		return nil
	}
	if isReplicated {
		if err := t.undoJoinsAfterDeactivation(c, m, a.GetDeactivated()); err != nil || home != t.s.region {
			return err
		}
	}

	var err error
	switch {
	case user != a.GetUser():
		_, err = t.writeLeave(c, user, logpb.ToMembers([]*logpb.Member{m.GetMember()}))
		return err
	case isOwner(m):
		demoted := []event.Member{{User: user, Home: home, Role: event.RoleMember}}
		_, err = t.writeServerEvent(c, roleEvent(user, event.RoleMember, demoted))
	case formerSuccessor != user:
		return nil
	}
	return errors.Join(err, t.announceSuccessor(c))
}
