package state

import (
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A room has the settings that room_setting_table.go declares. Each change is an event and a decision (decision.go). A
// region enforces the settings that it knows, so a message from the other side of a partition may follow the event that
// archived its room.

// isRoomChange reports whether an event changes a room in the current entry.
func (t *txn) isRoomChange(e *event.Event) bool {
	return t.version >= versionRoomChanges && e.IsRoomChange() &&
		(e.Kind != event.KindSetting || t.version >= versionRooms)
}

// configureRoom changes the settings or bans of a room, or deletes it, for an owner.
func (t *txn) configureRoom(m *logpb.ConversationChange) (Result, error) {
	id, err := event.ConvFromBytes(m.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	c, member, err := t.memberOf(id, m.GetBy())
	switch {
	case err != nil:
		return Result{}, err
	case member == nil:
		return refuseNotMember(id), nil
	case c.kind != event.ConvRoom:
		return c.refuseDirect(sentence.GroupHasNoSettings, sentence.DirectHasNoSettings), nil
	case member.GetRole() != event.RoleOwner, m.GetBy() == event.Administrator: // a token may carry any name
		return refuseWith(coded.Forbidden, sentence.OnlyOwnersChangeSettings), nil
	}

	if err := t.actAsMember(c, member); err != nil {
		return Result{}, err
	}
	t.keepInvitationsIf(m.GetKeepsInvitations())
	return t.changeSettings(c, m.GetBy(), m.GetSettings())
}

// administerRoom is configureRoom for an administrator, who need not be a member. It also changes roles.
func (t *txn) administerRoom(m *logpb.ConversationChange) (Result, error) {
	id, err := event.ConvFromBytes(m.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	c, err := t.loadConversation(id)
	if err != nil {
		return Result{}, err
	}
	if isListed, err := t.isInScope(c, logpb.RoomsQuery_ALL); err != nil || !isListed {
		return Result{Refusal: NoSuchRoom(id)}, err
	}

	if refusal, err := t.actAsAdministrator(m.GetAdministrator()); refusal != nil || err != nil {
		return Result{Refusal: refusal}, err
	}

	if m.GetKind() == event.KindRole {
		if len(c.heads) == 0 { // as in changeRoom
			return refuseRestoring(), nil
		}
		return t.setRoles(c, &logpb.ConversationChange{By: event.Administrator, Members: m.GetMembers()})
	}

	isOpen, err := t.admits(c, logpb.RoomsQuery_PUBLIC)
	if err != nil || (slices.Contains(m.GetSettings(), event.SettingDefault) && (!isOpen || c.settings.IsArchived())) {
		return refuse(coded.Conflict, "Only a public room that isn't archived can be a default room."), err
	}
	t.keepInvitationsIf(m.GetKeepsInvitations())
	return t.changeSettings(c, event.Administrator, m.GetSettings())
}

// NoSuchRoom is the refusal for a room that the directory does not list.
func NoSuchRoom(id event.Conv) *coded.Error {
	return refuseWith(coded.NotFound, sentence.RoomNotFound(id)).Refusal
}

// changeSettings writes an event for each setting that changes. A deletion or a ban must be the only setting in the
// request.
func (t *txn) changeSettings(c *conversation, by string, texts []string) (r Result, err error) {
	if len(c.heads) == 0 { // as in changeRoom
		return refuseRestoring(), nil
	}

	if slices.Equal(texts, []string{event.SettingDeleted}) {
		return t.deleteRoom(c, by)
	}
	if len(texts) == 1 {
		if user, isBanned := event.ParseBan(texts[0]); user != "" {
			return t.changeBan(c, by, user, isBanned)
		}
	}

	if refusal := t.checkSettings(c, texts); refusal != nil {
		return Result{Refusal: refusal}, nil
	}

	mustRecord, err := t.mustRecord(c)
	for _, text := range texts {
		if err != nil || r.Refusal != nil {
			break
		}
		switch s, _ := settingsIn(t.version).byText(text); {
		case c.settings.Has(s.on) != (text == s.on), text != s.grant && mustRecord:
			r, err = t.writeSetting(c, by, text)
		case text == s.grant:
			err = t.confirmSetting(c, by, text)
		}
	}
	return r, err
}

func (t *txn) writeSetting(c *conversation, by, text string) (Result, error) {
	return t.writeServerEvent(c, &event.Event{From: by, Kind: event.KindSetting, Text: text})
}

// checkSettings refuses settings that a room cannot have.
func (t *txn) checkSettings(c *conversation, texts []string) *coded.Error {
	known := settingsIn(t.version)
	if len(texts) > len(known) {
		return refuse(coded.BadRequest, "settings: %d at once: want at most %d", len(texts), len(known)).Refusal
	}

	for _, text := range texts {
		if _, ok := known.byText(text); !ok {
			return refuse(coded.BadRequest, "settings: %.80q: want one of %v", text, known).Refusal
		}
		if text == event.SettingPublic && t.isEncrypted(c) {
			return refuseWith(coded.Forbidden, sentence.EncryptedRoomNotPublic).Refusal
		}
		if text == event.SettingPublic && strings.TrimSpace(c.name) == "" {
			return refuseUnnamed().Refusal
		}
	}
	return nil
}

func refuseUnnamed() Result { return refuseWith(coded.BadRequest, sentence.RoomNeedsName) }

func refuseRestoring() Result {
	return refuseWith(coded.Conflict, sentence.RoomRestoring)
}

func refuseArchived() Result { return refuseWith(coded.Forbidden, sentence.RoomArchived) }

// createRoom writes the first join of a room, and then its settings. The room has these settings from the start,
// because the join announces it to its members.
func (t *txn) createRoom(c *conversation, m *logpb.ConversationChange, members []event.Member) (Result, error) {
	if refusal := t.checkSettings(c, m.GetSettings()); refusal != nil {
		return Result{Refusal: refusal}, nil
	}

	t.setInitialSettings(c, m.GetSettings())
	r, err := t.changeMembers(c, m.GetBy(), event.KindJoin, members)
	if err != nil || r.Refusal != nil {
		return r, err
	}

	for _, text := range m.GetSettings() {
		if _, err := t.writeSetting(c, m.GetBy(), text); err != nil {
			return r, err
		}
	}
	return r, t.indexRoom(c)
}

// setSetting applies a change, unless the same setting has a newer change. It ignores settings that the entry's version
// doesn't know. The caller marks c as dirty.
func (t *txn) setSetting(c *conversation, s *logpb.RoomSetting) {
	if setting, ok := settingsIn(t.version).byText(s.GetText()); ok {
		c.replaceSetting([2]string{setting.on, setting.off}, s)
	}
}

// replaceSetting is setSetting for a change with one of the texts in pair. It reports whether the change is the latest.
func (c *conversation) replaceSetting(pair [2]string, s *logpb.RoomSetting) bool {
	latest := []*logpb.RoomSetting{s}
	for _, old := range c.settings.GetLatest() {
		if !slices.Contains(pair[:], old.GetText()) {
			latest = append(latest, old)
		} else if !settingPlace(old).Before(settingPlace(s)) {
			return false
		}
	}

	slices.SortFunc(latest, func(a, b *logpb.RoomSetting) int { return strings.Compare(a.GetText(), b.GetText()) })
	c.settings = &logpb.RoomSettings{Latest: latest}
	return true
}

func settingPlace(s *logpb.RoomSetting) event.Place {
	return event.Place{Stamp: logpb.ToStamp(s.GetTs(), s.GetN()), Origin: s.GetOrigin()}
}

// mergeSettings applies the settings in a snapshot.
func (t *txn) mergeSettings(c *conversation, x *logpb.RoomSettings) {
	if t.version < versionRooms {
		return
	}
	for _, s := range x.GetLatest() {
		t.setSetting(c, s)
		t.markDirty(c)
	}
}

// checkSettingsFor is checkMayPost for an event. Members who can't post may still delete, and react to an
// announcement: see event_read_only.go.
func (t *txn) checkSettingsFor(
	c *conversation, e *event.Event, sender *logpb.Member, asMember bool,
) (*coded.Error, error) {
	isOpenReaction := e.Kind == event.KindReaction && !c.settings.IsArchived()
	if t.version < versionReadOnlySenders && (e.Kind == event.KindDelete || isOpenReaction) {
		return nil, nil
	}

	cannotPost, err := t.checkMayPost(c, sender, asMember)
	switch {
	case err != nil || cannotPost == nil:
		return nil, err
	case e.Kind == event.KindDelete:
		return t.checkReadOnlyDeletion(e, cannotPost)
	case isOpenReaction:
		return t.checkReadOnlyReaction(c, e), nil
	}
	return cannotPost, nil
}

// checkMayPost refuses a message that the settings of a room do not allow. A bot may announce if it or its creator is
// an owner. With asMember, ownership is ignored.
func (t *txn) checkMayPost(c *conversation, sender *logpb.Member, asMember bool) (*coded.Error, error) {
	switch {
	case c.settings.IsArchived():
		return refuseArchived().Refusal, nil
	case !c.settings.IsAnnouncement() || sender.GetRole() == event.RoleOwner:
		return nil, nil
	}

	name, err := t.CreatorOf(sender.GetUser())
	if err != nil {
		return nil, err
	}
	_, creator, err := t.memberOf(c.id, name)
	if err != nil || (creator.GetRole() == event.RoleOwner && !asMember) {
		return nil, err
	}
	return refuseWith(coded.Forbidden, sentence.OnlyOwnersPost).Refusal, nil
}
