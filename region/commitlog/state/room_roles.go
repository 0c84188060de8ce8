package state

import (
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An owner can change the roles of a room's members. For each user the change with the latest stamp wins, in whatever
// order the changes arrive. A user who joins starts with the role in their join event. A room without an owner has a
// successor: see room_successor.go.

// setRoles gives the role of the first member in the request to all members in it.
func (t *txn) setRoles(c *conversation, m *logpb.ConversationChange) (Result, error) {
	named := uniqueMembers(m.GetMembers())
	if len(named) == 0 || (named[0].Role != event.RoleOwner && named[0].Role != event.RoleMember) {
		return refuse(coded.BadRequest, "role: want %s or %s, and users", event.RoleOwner, event.RoleMember), nil
	}

	role := named[0].Role
	if role == event.RoleOwner && c.successor == m.GetBy() {
		// the successor would lose ownership as soon as the room has another owner
		named = append(named, event.Member{User: c.successor})
	}

	mustRecord, err := t.mustRecord(c)
	if err != nil {
		return Result{}, err
	}
	var given []event.Member
	var owners []string
	for _, member := range named {
		membership, err := t.membership(c, member.User)
		if err != nil {
			return Result{}, err
		}
		if membership == nil || membership.GetLeft() {
			return refuseWith(coded.NotFound, sentence.UserNotMember(member.User)), nil
		}
		if r, err := t.rankOf(member.User); err != nil || (r == rankDeactivated && role == event.RoleOwner) {
			return refuseDeactivated(member.User), err
		}

		if role == event.RoleOwner && isOwner(membership) && member.User != m.GetBy() {
			owners = append(owners, member.User)
		}
		isRecorded := membership.GetMember().GetRole() != role ||
			(role == event.RoleMember && mustRecord && member.User != c.successor)
		if isRecorded &&
			!slices.ContainsFunc(given, func(m event.Member) bool { return m.User == member.User }) {
			given = append(given, event.Member{User: member.User, Home: membership.GetMember().GetHome(), Role: role})
		}
	}

	if err := t.confirmRole(c, m.GetBy(), role, owners); err != nil || len(given) == 0 {
		return Result{}, err
	}
	if role == event.RoleMember && (c.successor == "" || t.version < versionDecisions) {
		if isOwned, err := t.hasOwner(c, rankBot, given); err != nil || !isOwned {
			return refuseWith(coded.Forbidden, sentence.RoomNeedsOwner), err
		}
	}

	return t.writeServerEvent(c, roleEvent(m.GetBy(), role, given))
}

func roleEvent(by, role string, given []event.Member) *event.Event {
	text := []string{role}
	for _, m := range given {
		text = append(text, m.User)
	}
	return &event.Event{From: by, Kind: event.KindRole, Text: strings.Join(text, " "), Members: given}
}

// setRole sets a user's role, unless a newer role is stored.
func (t *txn) setRole(c *conversation, r *logpb.Role) error {
	old, err := t.role(c.id, r.GetUser())
	if err != nil || (old != nil && !rolePlace(old).Before(rolePlace(r))) {
		return err
	}

	if err := t.put(roleKey(c.id, r.GetUser()), r); err != nil {
		return err
	}

	membership, err := t.membership(c, r.GetUser())
	if err != nil || membership == nil || membership.GetLeft() {
		return err
	}
	return t.setMembership(c, membership)
}

// withRole returns a membership with the latest role that its user was given after joining.
func (t *txn) withRole(c *conversation, membership *logpb.Membership) (*logpb.Membership, error) {
	if membership.GetLeft() || c.kind != event.ConvRoom {
		return membership, nil
	}

	r, err := t.role(c.id, membership.GetMember().GetUser())
	if err != nil || r == nil || r.GetRole() == membership.GetMember().GetRole() ||
		!membershipPlace(membership).Before(rolePlace(r)) {
		return membership, err
	}

	m := membership.GetMember()
	return &logpb.Membership{
		Member:   &logpb.Member{User: m.GetUser(), Home: m.GetHome(), Role: r.GetRole()},
		Ts:       membership.GetTs(),
		N:        membership.GetN(),
		Origin:   membership.GetOrigin(),
		NextHome: membership.GetNextHome(),
		Moves:    membership.GetMoves(),
		Since:    t.sinceOf(membership),
	}, nil
}

// isOwner reports whether a membership belongs to a current member with the role of owner.
func isOwner(membership *logpb.Membership) bool {
	return !membership.GetLeft() && membership.GetMember().GetRole() == event.RoleOwner
}

// roleOf returns a member's role.
func (c *conversation) roleOf(membership *logpb.Membership) string {
	if user := membership.GetMember().GetUser(); user != "" && user == c.successor {
		return event.RoleOwner
	}
	return membership.GetMember().GetRole()
}

func rolePlace(r *logpb.Role) event.Place {
	return event.Place{Stamp: logpb.ToStamp(r.GetTs(), r.GetN()), Origin: r.GetOrigin()}
}

// role returns the latest role that a user was given, or nil.
func (r Reader) role(conv event.Conv, user string) (*logpb.Role, error) {
	x := &logpb.Role{}
	ok, err := r.get(roleKey(conv, user), x)
	if err != nil || !ok {
		return nil, err
	}
	return x, nil
}

// allRoles returns the latest role that each user of a conversation was given.
func (r Reader) allRoles(conv event.Conv) (roles []*logpb.Role, err error) {
	prefix := roleKey(conv, "")
	err = r.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		role := &logpb.Role{}
		roles = append(roles, role)
		return true, role.UnmarshalVT(value)
	})
	return roles, err
}

func roleKey(c event.Conv, user string) []byte {
	return append(append([]byte{tableRole}, c[:]...), user...)
}

// CurrentRoles returns the roles of those users who are in a room. A hidden room has no members.
func (r Reader) CurrentRoles(conv event.Conv, users []event.Member) (map[string]string, error) {
	c, err := r.conversation(conv)
	if err != nil || c == nil || c.kind == event.ConvDM {
		return nil, err
	}

	roles := make(map[string]string, len(users))
	for _, m := range users {
		isMember, err := r.isMember(conv, m.User)
		if err != nil {
			return nil, err
		}
		if !isMember {
			continue
		}

		membership, err := r.membership(conv, m.User)
		if err != nil {
			return nil, err
		}
		roles[m.User] = c.roleOf(membership)
	}
	return roles, nil
}
