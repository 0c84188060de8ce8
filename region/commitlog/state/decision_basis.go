package state

import (
	"cmp"
	"errors"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A command states its authority before it writes a decision. That basis travels with each of its events, and says
// which rights they need.

// actAs sets the basis of the current command's events to a user's rank in a room. c may be nil unless rank is OWNER.
func (t *txn) actAs(c *conversation, user string, rank logpb.Basis_Rank) error {
	if t.version < versionDecisions {
		return nil
	}

	person, err := t.PersonBehind(user)
	if err != nil {
		return err
	}
	account, err := t.Account(person)
	if err != nil {
		return err
	}
	t.basis = &logpb.Basis{User: user, Rank: rank, Row: t.s.meta.GetRows() + 1}
	t.basis.IsPerson = person == user && IsPerson(account)
	t.basis.SkipsSpareGrants = t.version >= versionSpareGrants
	t.basis.AccountSeen = raiseToCover(nil, account.GetDecisions())
	if rank != logpb.Basis_OWNER {
		return nil
	}

	membership, err := t.membership(c, user)
	role, roleErr := t.role(c.id, user)
	since := t.seniorityOf(membership).Stamp.Max(roleSeniority(role).Stamp)
	t.basis.SinceTs, t.basis.SinceN = since.Packed(), uint32(since.N)
	if t.version >= versionInheritance && user == c.successor && !isOwner(membership) {
		return errors.Join(err, roleErr, t.actAsSuccessor(c))
	}
	return errors.Join(err, roleErr)
}

// actAsMember is actAs with a member's current role.
func (t *txn) actAsMember(c *conversation, m *logpb.Member) error {
	if m.GetRole() == event.RoleOwner {
		return t.actAs(c, m.GetUser(), logpb.Basis_OWNER)
	}
	return t.actAs(c, m.GetUser(), logpb.Basis_MEMBER)
}

// actAsAdministrator is actAs for an administrator, or for an operator if user is "". The request may come from a
// region that hasn't yet learned that the user has lost the role.
func (t *txn) actAsAdministrator(user string) (*coded.Error, error) {
	if user == "" || t.version < versionDecisions {
		return nil, nil
	}
	account, err := t.Account(user)
	if err != nil || HasLostRole(account) {
		return NotAdministrator(), err
	}
	return nil, t.actAs(nil, user, logpb.Basis_ADMINISTRATOR)
}

// NotAdministrator is the refusal for a user who lacks the administrator role.
func NotAdministrator() *coded.Error {
	return refuse(coded.Forbidden, "Only administrators can do this.").Refusal
}

// addBasis adds the basis of the current command to an event that is a decision.
func (t *txn) addBasis(c *conversation, e *event.Event) (err error) {
	d := t.decisionOf(c, e)
	if d == nil {
		return nil
	}

	basis := t.basis
	if basis == nil {
		basis = &logpb.Basis{Row: t.s.meta.GetRows() + 1}
	}
	defer func() {
		basis.Unchanged = nil
		basis.Seniorities = nil
		basis.Unseen = nil
		basis.People = nil
		basis.Invitation = nil
		basis.KeepsInvitations = false
	}()

	if t.invitation != nil && e.Kind == event.KindJoin && t.version >= versionExclusions {
		basis.Invitation = invitationID(t.invitation)
	}
	basis.KeepsInvitations = t.keepsInvitations && restricts(d)

	if basis.People, err = t.peopleIn(d); err != nil {
		return err
	}

	if t.version >= versionUnseen {
		if basis.Unseen, err = t.unseenIn(c); err != nil {
			return err
		}
	}
	if restricts(d) || isUndo(e) {
		if basis.Seniorities, err = t.senioritiesBefore(c, e); err != nil {
			return err
		}
	}

	for _, x := range d.GetChanges() {
		if e.Kind == event.KindJoin {
			break // nobody joins twice
		}
		isHeld, _, err := t.stateOf(c, authority.RightOf(x))
		if err != nil {
			return err
		}
		if isHeld == x.GetIsGrant() {
			basis.Unchanged = append(basis.Unchanged, &logpb.RightChange{Right: x.GetRight(), User: x.GetUser()})
		}
	}

	e.Before = slices.Clone(c.heads)
	e.Basis, err = basis.MarshalVT()
	return err
}

// peopleIn returns the people with a colon in their names whose rights a decision changes.
func (t *txn) peopleIn(d *logpb.Decision) (people []string, err error) {
	for _, x := range d.GetChanges() {
		if !MayBeBot(x.GetUser()) {
			continue
		}

		a, err := t.Account(x.GetUser())
		if err != nil {
			return nil, err
		}
		if IsPerson(a) {
			people = append(people, x.GetUser())
		}
	}

	slices.Sort(people)
	return slices.Compact(people), nil
}

// creatorIn is Reader.CreatorOf as the region that wrote a basis saw it, for its author or a user whom its event names.
func (t *txn) creatorIn(b *logpb.Basis, user string) string {
	_, isListed := slices.BinarySearch(b.GetPeople(), user)
	isAuthor := user == b.GetUser() && b.GetIsPerson()
	if t.version >= versionPeople && (isListed || isAuthor) {
		return ""
	}
	return BotCreator(user)
}

// needsOf implements authority.Needs for all decisions: it returns the rights without which a change is void.
func (t *txn) needsOf(d *logpb.Decision, c *logpb.RightChange) (rights []authority.Right, isLost bool) {
	if d.GetBasis() == nil || d.GetIsUndo() || t.isResignation(d, c) {
		return nil, false
	}

	rights = t.needsOfAuthor(d.GetBasis())
	user := c.GetUser()
	creator := t.creatorIn(d.GetBasis(), user)
	switch {
	case !c.GetIsGrant():
	case c.GetRight() == logpb.Right_OWNERSHIP:
		rights = append(rights, authority.Right{Kind: logpb.Right_MEMBERSHIP, User: user})
	case c.GetRight() == logpb.Right_MEMBERSHIP && creator != "":
		rights = append(rights, authority.Right{Kind: logpb.Right_MEMBERSHIP, User: creator})
		rights = slices.Concat(rights, absenceOfBans(user), absenceOfBans(creator))
	case c.GetRight() == logpb.Right_MEMBERSHIP:
		rights = append(rights, absenceOfBans(user)...)
	}
	return rights, d.GetLacksAccount()
}

// isResignation reports whether a member gives up a right of their own or of their bot, which needs no authority.
func (t *txn) isResignation(d *logpb.Decision, c *logpb.RightChange) bool {
	author := d.GetBasis().GetUser()
	rank := d.GetBasis().GetRank()
	isByMember := rank == logpb.Basis_MEMBER || rank == logpb.Basis_OWNER
	isAboutAuthor := c.GetUser() != "" && (c.GetUser() == author || t.creatorIn(d.GetBasis(), c.GetUser()) == author)
	return isRestriction(c) && isByMember && isAboutAuthor
}

// absenceOfBans returns the rights that a ban revokes. The right for administrators' bans comes first.
func absenceOfBans(user string) []authority.Right {
	return []authority.Right{
		{Kind: logpb.Right_NO_BAN_BY_ADMINISTRATOR, User: user},
		{Kind: logpb.Right_NO_BAN_BY_OWNER, User: user},
	}
}

// needsOfAuthor returns the rights that a rank consists of, in a room and in the author's account.
func (t *txn) needsOfAuthor(b *logpb.Basis) []authority.Right {
	user := b.GetUser()
	active := authority.Right{Kind: logpb.Right_ACTIVE_ACCOUNT, User: t.accountOf(b)}
	member := authority.Right{Kind: logpb.Right_MEMBERSHIP, User: user}

	switch b.GetRank() {
	case logpb.Basis_VISITOR:
		return []authority.Right{{Kind: logpb.Right_PUBLIC_ROOM}}
	case logpb.Basis_MEMBER:
		return []authority.Right{active, member}
	case logpb.Basis_OWNER:
		return []authority.Right{active, member, {Kind: logpb.Right_OWNERSHIP, User: user}}
	case logpb.Basis_ADMINISTRATOR:
		return []authority.Right{active, {Kind: logpb.Right_ADMINISTRATOR_ROLE, User: user}}
	default:
		return nil
	}
}

// accountBehind returns the user on whose account a decision rests, or "".
func (t *txn) accountBehind(d *logpb.Decision) string {
	b := d.GetBasis()
	needsAuthor := func(c *logpb.RightChange) bool { return !t.isResignation(d, c) }
	if d.GetIsUndo() || b.GetRow() == 0 || (b.GetRank() < logpb.Basis_MEMBER && b.GetDeactivation() == nil) ||
		!slices.ContainsFunc(d.GetChanges(), needsAuthor) {
		return ""
	}
	return t.accountOf(b)
}

// basesOf returns the account-dependent bases of a decision in a room: its own basis, and any inherited bases.
func (t *txn) basesOf(d *logpb.Decision) (bases []*logpb.Inheritance) {
	if t.accountBehind(d) != "" {
		bases = append(bases, &logpb.Inheritance{Origin: d.GetOrigin(), Basis: d.GetBasis()})
	}
	if t.version >= versionInheritance {
		bases = append(bases, d.GetBasis().GetInherited()...)
	}
	return bases
}

// accountsBehind returns the users on whose accounts a decision in a room rests.
func (t *txn) accountsBehind(d *logpb.Decision) (users []string) {
	for _, x := range t.basesOf(d) {
		users = append(users, t.accountOf(x.GetBasis()))
	}
	return users
}

// accountOf returns the user on whose account a basis rests: its author, or the creator of a bot.
func (t *txn) accountOf(b *logpb.Basis) string {
	return cmp.Or(t.creatorIn(b, b.GetUser()), b.GetUser())
}

// lacksAccount reports whether the decisions about any account behind a decision in a room void it.
func (t *txn) lacksAccount(d *logpb.Decision) (bool, error) {
	for _, x := range t.basesOf(d) {
		if isLost, err := t.hasLostBasis(x.GetOrigin(), x.GetBasis()); err != nil || isLost {
			return isLost, err
		}
	}
	return false, nil
}

// hasLostBasis reports whether basis b, written by the log with the given origin, is voided by the decisions about its
// user's account.
func (t *txn) hasLostBasis(origin string, b *logpb.Basis) (bool, error) {
	account, err := t.Account(t.accountOf(b))
	if err != nil || len(account.GetDecisions()) == 0 {
		return false, err
	}

	ledger := authority.NewLedger(account.GetDecisions())
	if cause := b.GetDeactivation(); cause != nil {
		return slices.ContainsFunc(ledger.Changes(activeRight(account)), func(c *authority.Change) bool {
			return c.GetIsVoid() && c.Of.GetOrigin() == cause.GetOrigin() && c.Of.GetSeq() == cause.GetSeq()
		}), nil
	}
	return !t.isBacked(ledger, origin, b), nil
}

// isBacked reports whether basis b, written by the log with the given origin, is supported by the decisions about its
// author's account.
func (t *txn) isBacked(account *authority.Ledger, origin string, b *logpb.Basis) bool {
	relate := func(other *logpb.Decision) authority.Relation {
		switch {
		case authority.Covers(b.GetAccountSeen(), other):
			return authority.Earlier
		case hadRead(other.GetRows(), origin, b.GetRow()):
			return authority.Later
		}
		return authority.Concurrent
	}
	isLost := func(r authority.Right) bool { return !account.Backs(r, relate) }
	return !slices.ContainsFunc(t.needsOfAuthor(b), isLost)
}

// raiseToCover returns cursor, advanced to cover the given decisions.
func raiseToCover(cursor []*logpb.Pos, decisions []*logpb.Decision) []*logpb.Pos {
	raised := logpb.ToCursor(cursor)
	for _, d := range decisions {
		raised = raised.With(d.GetOrigin(), max(d.GetSeq(), raised.Get(d.GetOrigin())))
	}
	return logpb.FromCursor(raised)
}
