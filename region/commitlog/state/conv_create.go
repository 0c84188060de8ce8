package state

import (
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// createUnpinned creates a conversation without a zone, or finds the existing one.
func (t *txn) createUnpinned(m *logpb.ConversationChange) (Result, error) {
	if id, err := event.ConvFromBytes(m.GetConv()); err == nil && id.IsPinned() && t.version >= versionZones {
		return refuse(coded.BadRequest, "conv: %s is the ID of a pinned room: want a zone", id), nil
	}
	return t.createConversation(m, nil)
}

// createConversation creates a conversation, or finds the existing one. zone is nil unless it is a pinned room.
func (t *txn) createConversation(m *logpb.ConversationChange, zone *logpb.Zone) (Result, error) {
	id, err := event.ConvFromBytes(m.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}
	if m.GetKind() != event.ConvRoom && m.GetKind() != event.ConvDM {
		return refuse(coded.BadRequest, "kind: %q, want %s or %s", m.GetKind(), event.ConvRoom, event.ConvDM), nil
	}
	if len(m.GetName()) > event.MaxName || !utf8.ValidString(m.GetName()) {
		return refuse(coded.BadRequest, "name: %d bytes, want UTF-8 up to %d", len(m.GetName()), event.MaxName), nil
	}
	if err := t.checkGroup(id, m.GetKind(), m.GetMembers()); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	c, err := t.loadConversation(id)
	if err != nil {
		return Result{}, err
	}

	isEmpty := c != nil && (c.memberCount() == 0 || c.settings.IsHidden())
	if isEmpty && c.kind == event.ConvRoom && t.version >= versionRepeats {
		// otherwise new members would see its earlier messages
		return refuse(coded.Forbidden, "key: it created a room that has no members left: want a new key"), nil
	}
	if c != nil && c.memberCount() > 0 {
		membership, err := t.membership(c, m.GetBy())
		if err == nil && (membership == nil || membership.GetLeft()) {
			return refuse(coded.Forbidden, "key: it created a room that you are no longer in: want a new key"), nil
		}
		if err == nil && c.kind == event.ConvDM && t.version >= versionDMSettings {
			mark, err := t.readMark(c.id, membership.GetMember().GetUser())
			if err != nil || len(mark.GetDmSettings().GetLeft()) == 0 {
				return Result{}, err
			}
			return t.changeDMSettings(c, mark.GetUser(), ReopenDM)
		}
		return Result{}, err
	}

	if c == nil {
		c = &conversation{id: id, kind: m.GetKind(), name: m.GetName(), zone: zone}
	}

	members := uniqueMembers(m.GetMembers())
	hasCreator := false
	for i := range members {
		members[i].Role = event.RoleMember
		if members[i].User == m.GetBy() {
			hasCreator = true
			if m.GetKind() == event.ConvRoom {
				members[i].Role = event.RoleOwner
			}
		}
	}
	if !hasCreator {
		return refuse(coded.BadRequest, "members: want the creator, %q, among them", m.GetBy()), nil
	}

	if t.version >= versionRooms && c.kind == event.ConvRoom {
		return t.createRoom(c, m, members)
	}
	if t.version >= versionEncryption && c.kind == event.ConvDM {
		return t.createDirect(c, m.GetBy(), members)
	}
	return t.changeMembers(c, m.GetBy(), event.KindJoin, members)
}
