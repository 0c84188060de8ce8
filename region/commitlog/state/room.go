package state

import (
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An owner can change a room's attributes: its name, its topic (room_topic.go), its settings (room_settings.go), the
// roles of its members (room_roles.go) and its pinned messages (event_pins.go). For each attribute the change with the
// latest stamp wins, in whatever order the changes arrive. This file checks who may change them, and passes commands,
// events and snapshots on to each feature.

// changeRoom changes a room's name, its topic, the roles of members or a pinned message.
func (t *txn) changeRoom(m *logpb.ConversationChange) (Result, error) {
	id, err := event.ConvFromBytes(m.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	c, member, err := t.memberOf(id, m.GetBy())
	if err != nil {
		return Result{}, err
	}

	isPin := m.GetKind() == event.KindPin || m.GetKind() == event.KindUnpin
	isOwner := member.GetRole() == event.RoleOwner
	switch {
	case member == nil:
		return refuseNotMember(id), nil
	case c.kind == event.ConvDM && !(&event.Event{Kind: m.GetKind()}).ChangesRoom():
		return t.changeDirect(c, m.GetBy(), m.GetKind())
	case c.kind != event.ConvRoom && !isPin:
		return c.refuseDirect(sentence.GroupHasNoDetails, sentence.DirectHasNoDetails), nil
	case c.kind == event.ConvRoom && !isOwner && isPin && !t.letsMembersPin(c):
		return refuseWith(coded.Forbidden, sentence.OnlyOwnersPin), nil
	case c.kind == event.ConvRoom && !isOwner && !isPin:
		return refuseWith(coded.Forbidden, sentence.OnlyOwnersChangeDetails), nil
	case c.settings.IsArchived() && m.GetKind() != event.KindRole:
		return refuseArchived(), nil
	case len(c.heads) == 0: // without heads, the change couldn't record which events precede it
		return refuseRestoring(), nil
	}

	switch m.GetKind() {
	case event.KindPin, event.KindUnpin:
		return t.changePin(c, m)
	case event.KindRename:
		return t.changeName(c, m)
	case event.KindTopic:
		return t.changeTopic(c, m)
	case event.KindRole:
		if err := t.actAsMember(c, member); err != nil {
			return Result{}, err
		}
		return t.setRoles(c, m)
	}
	return refuse(coded.BadRequest,
		"kind: %q, want %s, %s or %s", m.GetKind(), event.KindRename, event.KindTopic, event.KindRole), nil
}

// applyRoomEvent applies a change of a room's name, topic, settings, roles or pinned messages. row is the event's row.
func (t *txn) applyRoomEvent(c *conversation, e *event.Event, row *EventAdded) error {
	if e.Kind == event.KindRename && e.Said == 0 {
		t.setName(c, e.Text, e.Place())
	}
	if e.Kind == event.KindTopic && (e.Said == 0 || (t.isErasableTopic(e) && e.IsDeleted())) {
		t.setTopic(c, t.topicOf(e))
	}
	if e.Kind == event.KindPin || e.Kind == event.KindUnpin {
		return t.applyPinEvent(c, e)
	}
	if e.Kind == event.KindSetting {
		t.setSetting(c, &logpb.RoomSetting{Text: e.Text, Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N), Origin: e.Origin})
		if err := t.applyVisibilityEvent(c, e, row); err != nil {
			return err
		}
	}

	if err := t.indexRoom(c); err != nil {
		return err
	}

	for i, since := range senioritiesIn(e) {
		m := e.Members[i]
		r := &logpb.Role{
			User: m.User, Role: m.Role, Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N), Origin: e.Origin, Since: since,
		}
		if err := t.setRole(c, r); err != nil {
			return err
		}
	}
	return t.findSuccessor(c)
}

// addAttributes adds the attributes of c to a snapshot.
func (r Reader) addAttributes(c *conversation, snapshot *logpb.ConversationSnapshot) (err error) {
	snapshot.NameTs, snapshot.NameN = c.namedAt.Stamp.Packed(), uint32(c.namedAt.Stamp.N)
	snapshot.NameOrigin = c.namedAt.Origin
	snapshot.Topic = c.topic
	snapshot.Settings = c.settings
	snapshot.Imported = c.imported

	if snapshot.Pins, err = r.allPins(c.id); err != nil {
		return err
	}
	if snapshot.Bans, err = r.allBans(c.id); err != nil {
		return err
	}
	snapshot.Roles, err = r.allRoles(c.id)
	return err
}

// mergeAttributes applies the attributes in a snapshot.
func (t *txn) mergeAttributes(c *conversation, snapshot *logpb.ConversationSnapshot) error {
	if t.version < versionRoomChanges {
		return nil
	}

	if x := snapshot.GetImported(); x != nil && t.version >= versionImport {
		c.mergeImported(x)
		t.markDirty(c)
	}
	if err := t.setPins(c, snapshot.GetPins()...); err != nil {
		return err
	}

	if c.kind != event.ConvRoom {
		return nil
	}

	if err := t.discardInitialSettings(c, ""); err != nil {
		return err
	}
	t.replaceInitialName(c, snapshot)
	if snapshot.GetNameOrigin() != "" {
		stamp := logpb.ToStamp(snapshot.GetNameTs(), snapshot.GetNameN())
		t.setName(c, snapshot.GetName(), event.Place{Stamp: stamp, Origin: snapshot.GetNameOrigin()})
	}
	if err := t.mergeTopic(c, snapshot.GetTopic()); err != nil {
		return err
	}

	for _, r := range snapshot.GetRoles() {
		if err := t.setRole(c, r); err != nil {
			return err
		}
	}
	if err := t.mergeBans(c, snapshot.GetBans()...); err != nil {
		return err
	}

	t.mergeSettings(c, snapshot.GetSettings())
	if err := t.mergeVisibility(c, snapshot.GetSettings()); err != nil {
		return err
	}
	return t.indexRoom(c)
}

// checkAttributes returns an error if an attribute in the snapshot is not valid.
func checkAttributes(snapshot *logpb.ConversationSnapshot) error {
	var errs []error
	for _, r := range snapshot.GetRoles() {
		m := event.Member{User: r.GetUser(), Home: event.RegionOf(r.GetOrigin()), Role: r.GetRole()}
		errs = append(errs, m.Check())
	}
	for _, x := range snapshot.GetBans() {
		errs = append(errs, event.CheckUser(x.GetUser()))
	}
	for _, p := range snapshot.GetPins() {
		errs = append(errs, event.CheckOrigin(p.GetEvent().GetOrigin()))
	}
	return errors.Join(errs...)
}

// changeName renames a room.
func (t *txn) changeName(c *conversation, m *logpb.ConversationChange) (Result, error) {
	if len(m.GetName()) > event.MaxName || !utf8.ValidString(m.GetName()) {
		return refuse(coded.BadRequest, "name: %d bytes, want UTF-8 up to %d", len(m.GetName()), event.MaxName), nil
	}
	if c.settings.IsPublic() && strings.TrimSpace(m.GetName()) == "" {
		return refuseUnnamed(), nil
	}
	if m.GetName() == c.name {
		return Result{}, nil
	}

	return t.writeServerEvent(c, &event.Event{From: m.GetBy(), Kind: event.KindRename, Text: m.GetName()})
}

// setName sets a room's name from the event at a place, unless a later event has set it.
func (t *txn) setName(c *conversation, name string, at event.Place) {
	if c.namedAt.Before(at) {
		c.name = name
		c.namedAt = at
		t.markDirty(c)
	}
}
