package state

import (
	"errors"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An invitation lets users join a room. It exists only in one region, which counts the users who join, so their number
// is exact: the region that made it, or the region to which it has moved with its creator. It ends when it expires, is
// used up or revoked, when its creator leaves the room or is deactivated, and when someone whom it has admitted is
// excluded (room_invitation_exclusions.go). All regions record its uses and its end: see room_invitation_spent.go.

const (
	// maxInvitations is how many valid invitations a region can hold for each room.
	maxInvitations = 100
	// MaxInvitationAge is the longest lifetime of an invitation, in milliseconds.
	MaxInvitationAge = 366 * 24 * 60 * 60 * 1000
	// maxSecret bounds the secret of an invitation, in bytes.
	maxSecret = 64
	// MaxJoins is how many users can join in one event, whose text lists all their names.
	MaxJoins = event.MaxText / (event.MaxUser + 1)
)

func invitationKey(conv event.Conv, secret string) []byte {
	return append(append([]byte{tableInvitation}, conv[:]...), secret...)
}

// Invitations returns the invitations to a conversation that this region has made or adopted, including ended
// invitations. A hidden room has none.
func (r Reader) Invitations(conv event.Conv) ([]*logpb.Invitation, error) {
	if isHidden, err := r.isHidden(conv); err != nil || isHidden {
		return nil, err
	}
	return r.invitations(conv, r.countSpent)
}

// Invitations is like Reader.Invitations, but follows the rules of the entry's version, and also works for a hidden
// room.
func (t *txn) Invitations(conv event.Conv) ([]*logpb.Invitation, error) {
	return t.invitations(conv, t.countSpent)
}

func (r Reader) invitations(conv event.Conv, countSpent func(*logpb.Invitation) error) ([]*logpb.Invitation, error) {
	var all []*logpb.Invitation
	prefix := invitationKey(conv, "")
	err := r.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		x := &logpb.Invitation{}
		all = append(all, x)
		if err := x.UnmarshalVT(value); err != nil {
			return false, err
		}
		return true, countSpent(x)
	})
	return all, err
}

// HasEnded reports whether an invitation has expired or is used up.
func HasEnded(x *logpb.Invitation, now int64) bool {
	return x.GetExpires() <= now || x.GetUsed() >= x.GetUses()
}

func (t *txn) changeInvitation(x *logpb.InvitationChange) (Result, error) {
	conv, err := event.ConvFromBytes(x.GetInvitation().GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}
	isPublicJoin := x.GetJoins() != nil && t.version >= versionRooms
	if secret := x.GetInvitation().GetSecret(); (secret == "" && !isPublicJoin) || len(secret) > maxSecret {
		return refuse(coded.BadRequest, "invitation: want a secret of up to %d bytes", maxSecret), nil
	}

	switch {
	case x.GetJoins() != nil && x.GetStep() != logpb.InvitationChange_WHOLE && t.version >= versionSignUp:
		return t.joinInSteps(conv, x)
	case x.GetJoins() != nil:
		return t.useInvitation(conv, x.GetInvitation().GetSecret(), x.GetJoins())
	case x.GetWithdrawnBy() != "":
		return t.withdrawInvitation(conv, x.GetInvitation().GetSecret(), x.GetWithdrawnBy())
	}
	return t.makeInvitation(conv, x.GetInvitation())
}

func (t *txn) makeInvitation(conv event.Conv, x *logpb.Invitation) (Result, error) {
	c, member, err := t.memberOf(conv, x.GetBy())
	switch {
	case err != nil:
		return Result{}, err
	case member == nil:
		return refuseNotMember(conv), nil
	case c.kind != event.ConvRoom:
		return c.refuseDirect(sentence.GroupCannotAdd, sentence.DirectCannotAdd), nil
	case c.settings.IsArchived():
		return refuseArchived(), nil
	case x.GetExpires() <= t.now || x.GetExpires() > t.now+MaxInvitationAge:
		return refuse(coded.BadRequest,
			"expires: want a time within the next 366 days, in milliseconds since 1970"), nil
	case x.GetUses() == 0 || x.GetUses() > event.MaxInvitationUses:
		return refuse(coded.BadRequest, "uses: want 1 to %d", event.MaxInvitationUses), nil
	}
	if isDeactivated, err := t.isDeactivated(x.GetBy()); err != nil || isDeactivated {
		return refuseDeactivated(x.GetBy()), err
	}

	all, err := t.Invitations(conv)
	if err != nil {
		return Result{}, err
	}

	valid := 0
	for _, old := range all {
		if !HasEnded(old, t.now) {
			valid++
			continue
		}
		if old.GetMovedTo() != "" && old.GetExpires() > t.now {
			continue // keep the pointer to the region that holds the invitation now
		}
		if err := t.delete(invitationKey(conv, old.GetSecret())); err != nil {
			return Result{}, err
		}
	}
	if valid >= maxInvitations {
		return refuseWith(coded.Conflict, sentence.InviteLimit(maxInvitations)), nil
	}

	made := &logpb.Invitation{
		Conv: conv[:], Secret: x.GetSecret(), By: x.GetBy(), Uses: x.GetUses(), Expires: x.GetExpires(),
	}
	if t.version >= versionExclusions {
		made.Seen = logpb.FromCursor(c.heads)
	}
	return Result{}, t.addInvitation(made, t.tokenWarrant(x.GetBy(), x.GetWarrant()))
}

// addInvitation stores an invitation with its warrant, unless the warrant is void. w may be nil.
func (t *txn) addInvitation(x *logpb.Invitation, w *logpb.Warrant) error {
	isVoid, err := t.hasLostToken(w)
	if err != nil {
		return err
	}

	if w != nil && t.version >= versionDecisions {
		x.Warrant = w
		if isVoid {
			return t.auditVoidInvitation(x)
		}
		// Write a row, so that other regions' positions show whether they have seen the invitation.
		err = t.addRevocation(invitationRevocation(x, 0))
	}
	return errors.Join(err, t.put(invitationKey(event.Conv(x.GetConv()), x.GetSecret()), x))
}

// endInvitations removes the invitations that a user has made to a room.
func (t *txn) endInvitations(c *conversation, maker string) error {
	if t.version < versionGrants {
		return nil
	}

	all, err := t.Invitations(c.id)
	for _, x := range all {
		if x.GetBy() == maker {
			err = errors.Join(err, t.deleteInvitation(x))
		}
	}
	return err
}

// backedInvitation returns an invitation and its room, or nil if it does not exist or its creator no longer backs it.
// The caller checks HasEnded for each user who joins, and writes the join with the creator as its sender.
func (t *txn) backedInvitation(conv event.Conv, secret string) (*logpb.Invitation, *conversation, error) {
	x := &logpb.Invitation{}
	if exists, err := t.get(invitationKey(conv, secret), x); err != nil || !exists || x.GetMovedTo() != "" {
		return nil, nil, err
	}

	c, maker, err := t.memberOf(conv, x.GetBy())
	if err != nil || maker == nil || c.membersAt(t.s.region) == 0 {
		return nil, nil, err // without a member here, this region does not learn who leaves the room
	}
	return x, c, t.countSpent(x)
}

// joinTogether adds several users to a room in one event. Result.Progress is the room's member count.
func (t *txn) joinTogether(x *logpb.Joins) (Result, error) {
	conv, err := event.ConvFromBytes(x.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	result, err := t.useInvitation(conv, x.GetSecret(), x.GetMembers()...)
	if err != nil || result.Refusal != nil {
		return result, err
	}

	c, err := t.loadConversation(conv)
	if err != nil {
		return result, err
	}
	result.Progress = uint64(c.memberCount())
	return result, nil
}

// useInvitation adds users to the room. A user who is a member already does not count as a use. If too few uses are
// left, the first users join, and the result is a refusal. If one of the users may not join, none does. A public room
// needs no secret.
func (t *txn) useInvitation(conv event.Conv, secret string, users ...*logpb.Member) (Result, error) {
	if secret == "" {
		return t.joinPublicRoom(conv, users)
	}

	ended := refuseEndedInvitation()
	x, c, err := t.backedInvitation(conv, secret)
	if err != nil || x == nil {
		return ended, err
	}

	var joining []event.Member
	for _, member := range uniqueMembers(users) {
		member.Role = event.RoleMember
		if err := member.Check(); err != nil {
			return refuse(coded.BadRequest, "%v", err), nil
		}

		membership, err := t.membership(c, member.User)
		if err != nil {
			return Result{}, err
		}
		if isReturn, err := t.isReturnByOwnBot(membership, x.GetBy()); err != nil {
			return Result{}, err
		} else if isReturn {
			return refuseWith(coded.Forbidden, sentence.BotCannotInviteCreator), nil
		}
		if membership == nil || membership.GetLeft() {
			joining = append(joining, member)
		}
	}

	if len(joining) == 0 {
		return Result{}, nil
	}
	if HasEnded(x, t.now) {
		return ended, nil
	}
	if r, err := t.refuseIfRemoved(c, x, joining); err != nil || r.Refusal != nil {
		return r, err
	}

	admitted := joining[:min(len(joining), int(x.GetUses()-x.GetUsed()))]
	if err := t.actAs(c, x.GetBy(), logpb.Basis_MEMBER); err != nil {
		return Result{}, err
	}
	defer t.markInvited(x)()
	result, err := t.changeMembers(c, x.GetBy(), event.KindJoin, admitted)
	if err != nil || result.Refusal != nil {
		return result, err
	}

	x.Used += uint32(len(admitted))
	if len(admitted) < len(joining) {
		result = ended
	}
	return result, errors.Join(t.put(invitationKey(conv, secret), x), t.spendInvitation(x, x.GetUsed()))
}

// markInvited makes subsequent joins rest on an invitation, until the returned function is called.
func (t *txn) markInvited(x *logpb.Invitation) (end func()) {
	t.invitation = x
	return func() { t.invitation = nil }
}

func refuseEndedInvitation() Result {
	return refuseWith(coded.NotFound, sentence.InviteExpired)
}

// joinInSteps applies one step of a join by someone who is signing up. The use is counted before the account exists,
// so that an invitation creates no more accounts than it has uses. The user enters only afterward, because the name of
// a failed registration may go to someone else.
func (t *txn) joinInSteps(conv event.Conv, change *logpb.InvitationChange) (Result, error) {
	x, c, err := t.backedInvitation(conv, change.GetInvitation().GetSecret())
	if err != nil || x == nil {
		return refuseEndedInvitation(), err
	}

	users := []*logpb.Member{change.GetJoins()}
	if change.GetStep() == logpb.InvitationChange_ENTER {
		defer t.markInvited(x)()
		return t.addMembers(&logpb.ConversationChange{Conv: conv[:], By: x.GetBy(), Members: users})
	}

	if HasEnded(x, t.now) {
		return refuseEndedInvitation(), nil
	}
	join := &event.Event{Kind: event.KindJoin, Members: logpb.ToMembers(users)}
	if r, err := t.checkJoin(c, join); err != nil || r.Refusal != nil {
		return r, err
	}

	x.Used++
	return Result{}, errors.Join(t.put(invitationKey(conv, x.GetSecret()), x), t.spendInvitation(x, x.GetUsed()))
}

func (t *txn) withdrawInvitation(conv event.Conv, secret, by string) (Result, error) {
	_, member, err := t.memberOf(conv, by)
	if err != nil {
		return Result{}, err
	}
	if member == nil {
		return refuseNotMember(conv), nil
	}

	var x logpb.Invitation
	exists, err := t.get(invitationKey(conv, secret), &x)
	if err != nil || !exists {
		return Result{}, err // withdrawn already
	}

	if x.GetMovedTo() != "" {
		return refuse(coded.NotFound, "token: the invitation has moved to %s", x.GetMovedTo()), nil
	}
	if x.GetBy() != by && member.GetRole() != event.RoleOwner {
		return refuseWith(coded.Forbidden, sentence.InviteNotYours), nil
	}
	return Result{}, t.deleteInvitation(&x)
}
