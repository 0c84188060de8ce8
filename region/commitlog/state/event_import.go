package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An import writes history from another service as ordinary events, which are marked and have their original times.
// Stamps can't go back, so a conversation accepts more history only while all of its events are imported. To keep it
// that way, a room is archived, and admits no visitors, until its import ends.
//
// Every step of a command is idempotent, so an importer simply repeats a command whose outcome it doesn't know. The
// keys of a conversation's messages ascend, and the highest key tells a later run where to continue.
//
// Imported events rest on no user's rights, so no conflict undoes them. They count as read by everybody, they have no
// delivery trace, and their replies make nobody follow a thread.

// maxImportedJoin is how many members one imported join or leave names. Their names fit into the text of an event.
const maxImportedJoin = 200

// CanImport reports whether a conversation has only imported events. snapshot is nil if it doesn't exist.
func CanImport(snapshot *logpb.ConversationSnapshot) bool {
	return isOnlyImported(logpb.ToStamp(snapshot.GetTs(), snapshot.GetN()), snapshot.GetImported())
}

func isOnlyImported(latest event.Stamp, x *logpb.Imported) bool {
	return latest.Compare(logpb.ToStamp(x.GetTs(), x.GetN())) <= 0
}

// isBeingImported reports whether a room has an unfinished import, which a join would prevent from finishing. In an
// archived room, the only sign of a finished import is that the members have read the whole room, so markRead ignores
// their read marks until then.
func (t *txn) isBeingImported(c *conversation) (bool, error) {
	if !c.settings.IsArchived() || c.imported == nil || !isOnlyImported(c.latestStamp, c.imported) {
		return false, nil
	}

	members, err := t.memberNamesOf(c)
	if err != nil {
		return false, err
	}
	marks, err := t.readMarksOf(c.id, members)
	hasReadAll := func(user string) bool { return logpb.ToCursor(marks[user].GetUpto()).Covers(c.heads) }
	return !slices.ContainsFunc(members, hasReadAll), err
}

// memberNamesOf returns the users who are in a conversation.
func (t *txn) memberNamesOf(c *conversation) (members []string, err error) {
	err = t.eachMembership(c.id, "", func(m *logpb.Membership) bool {
		if !m.GetLeft() {
			members = append(members, m.GetMember().GetUser())
		}
		return true
	})
	return members, err
}

// trackImport records an event if it is imported.
func (c *conversation) trackImport(e *event.Event) {
	if !e.Imported {
		return
	}

	x := &logpb.Imported{Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N)}
	if e.Kind == event.KindMessage {
		x.Key = e.Key
		x.FirstKey = e.Key
	}
	c.mergeImported(x)
}

func (c *conversation) mergeImported(x *logpb.Imported) {
	old := c.imported
	at := logpb.ToStamp(old.GetTs(), old.GetN()).Max(logpb.ToStamp(x.GetTs(), x.GetN()))
	first := min(cmp.Or(old.GetFirstKey(), x.GetFirstKey()), cmp.Or(x.GetFirstKey(), old.GetFirstKey()))
	c.imported = &logpb.Imported{Ts: at.Packed(), N: uint32(at.N), Key: max(old.GetKey(), x.GetKey()), FirstKey: first}
}

// importHistory applies a part of a conversation's import.
func (t *txn) importHistory(x *logpb.Import) (Result, error) {
	id, err := t.checkImport(x)
	if err != nil {
		return refuse(coded.BadRequest, "import: %v", err), nil
	}

	c, err := t.loadConversation(id)
	switch {
	case err != nil:
		return Result{}, err
	case c == nil && (len(x.GetMembers()) == 0 || x.GetMembers()[0].GetHome() != t.s.region):
		return refuse(coded.NotFound, "conversation %s is not in %s", id, t.s.region), nil
	case c != nil && (c.settings.IsDeleted() || !isOnlyImported(c.latestStamp, c.imported)):
		return refuse(coded.Conflict, "conversation %s is in use, so it can't take older messages", id), nil
	case c != nil && (len(c.heads) == 0 || c.imported == nil):
		return refuseRestoring(), nil
	case c != nil && c.membersAt(t.s.region) == 0:
		return refuse(coded.NotFound, "conversation %s has left %s", id, t.s.region), nil
	}

	t.importedAt = x.GetCreated()
	defer func() { t.importedAt = 0 }()

	if c == nil {
		c = t.newImported(id, x)
	}
	if result, err := t.importMembers(c, x); err != nil || result.Refusal != nil {
		return result, err
	}

	for _, m := range x.GetMessages() {
		if err := t.importMessage(c, m); err != nil {
			return Result{}, err
		}
	}

	if x.GetEnd() == nil {
		return Result{}, nil
	}
	return Result{}, t.endImport(c, x.GetEnd())
}

// checkImport checks the whole command, so that it is applied completely or not at all.
func (t *txn) checkImport(x *logpb.Import) (event.Conv, error) {
	id, err := event.ConvFromBytes(x.GetConv())
	switch {
	case err != nil:
		return id, err
	case id.IsPinned() || id.IsEncrypted():
		return id, fmt.Errorf("conv %s: want neither a pinned nor an encrypted conversation", id)
	case x.GetKind() != event.ConvRoom && x.GetKind() != event.ConvDM:
		return id, fmt.Errorf("kind %q: want %s or %s", x.GetKind(), event.ConvRoom, event.ConvDM)
	case len(x.GetName()) > event.MaxName || len(x.GetEnd().GetTopic()) > event.MaxTopic:
		return id, fmt.Errorf("name and topic: want up to %d and %d bytes", event.MaxName, event.MaxTopic)
	}

	errs := []error{t.checkOriginalTime(x.GetCreated())}
	if len(x.GetMembers()) > 0 {
		errs = append(errs, t.checkGroup(id, x.GetKind(), x.GetMembers()))
	}
	for _, m := range logpb.ToMembers(slices.Concat(x.GetMembers(), x.GetFormerMembers())) {
		m.Role = event.RoleMember
		errs = append(errs, m.Check())
	}

	for _, m := range x.GetMessages() {
		e := importedMessage(id, m.GetMessage())
		e.Origin = t.origin()
		e.Seq = 1
		errs = append(errs, e.Check(), t.checkOriginalTime(m.GetMessage().GetTs()))
		errs = append(errs, event.CheckUser(cmp.Or(m.GetPinnedBy(), e.From)))
		for _, r := range m.GetReactions() {
			errs = append(errs, importedReaction(e, r).Check())
		}
	}
	return id, cmp.Or(errs...)
}

func (t *txn) checkOriginalTime(ts int64) error {
	if ts <= 0 || ts > t.now+maxClockLead {
		return fmt.Errorf("time %d: want Unix milliseconds in the past", ts)
	}
	return nil
}

// newImported returns a conversation without events.
func (t *txn) newImported(id event.Conv, x *logpb.Import) *conversation {
	c := &conversation{id: id, kind: x.GetKind()}
	if c.kind == event.ConvRoom {
		c.name = x.GetName()
		t.setInitialSettings(c, initialSettings(x))
	}
	return c
}

func initialSettings(x *logpb.Import) []string {
	if x.GetPublic() {
		return []string{event.SettingPublic, event.SettingArchived}
	}
	return []string{event.SettingArchived}
}

// importMembers writes the joins and leaves of users who have never been in a conversation. An author who isn't a
// member gets a leave, because an erasure looks only where a user is or was a member. A command with later messages
// comes from a later export, so its members replace the earlier members.
func (t *txn) importMembers(c *conversation, x *logpb.Import) (Result, error) {
	isNew := len(c.heads) == 0
	if c.kind == event.ConvDM {
		if !isNew {
			return Result{}, nil
		}
		members, err := t.strangersAmong(c, x.GetMembers())
		if err != nil {
			return Result{}, err
		}
		return t.createDirect(c, members[0].User, members)
	}

	joining, err := t.strangersAmong(c, x.GetMembers())
	if err != nil {
		return Result{}, err
	}

	messages := x.GetMessages()
	if !isNew && len(x.GetMembers()) > 0 && len(messages) > 0 &&
		messages[0].GetMessage().GetKey() > c.imported.GetKey() {
		if err := t.replaceImportedMembers(c, uniqueMembers(x.GetMembers())); err != nil {
			return Result{}, err
		}
		joining = nil
	}

	by := event.Administrator
	if isNew {
		by = joining[0].User
		joining[0].Role = event.RoleOwner
	}
	if err := t.importMemberEvents(c, by, event.KindJoin, joining); err != nil {
		return Result{}, err
	}
	if isNew {
		if err := cmp.Or(t.importSettings(c, initialSettings(x)...), t.indexRoom(c)); err != nil {
			return Result{}, err
		}
	}

	former, err := t.strangersAmong(c, x.GetFormerMembers())
	if err != nil {
		return Result{}, err
	}
	return Result{}, t.importMemberEvents(c, event.Administrator, event.KindLeave, former)
}

// replaceImportedMembers makes the given users the only members of a room.
func (t *txn) replaceImportedMembers(c *conversation, members []event.Member) error {
	missing := make(map[string]bool, len(members))
	for i := range members {
		missing[members[i].User] = true
		members[i].Role = event.RoleMember
	}

	var leaving []*logpb.Member
	err := t.eachMembership(c.id, "", func(m *logpb.Membership) bool {
		if user := m.GetMember().GetUser(); !m.GetLeft() && missing[user] {
			delete(missing, user)
		} else if !m.GetLeft() {
			leaving = append(leaving, m.GetMember())
		}
		return true
	})

	joining := slices.DeleteFunc(members, func(m event.Member) bool { return !missing[m.User] })
	if err := cmp.Or(err, t.importMemberEvents(c, event.Administrator, event.KindJoin, joining)); err != nil {
		return err
	}
	return t.importMemberEvents(c, event.Administrator, event.KindLeave, logpb.ToMembers(leaving))
}

// strangersAmong returns the users who have never been members, without duplicates.
func (t *txn) strangersAmong(c *conversation, users []*logpb.Member) (strangers []event.Member, _ error) {
	for _, m := range uniqueMembers(users) {
		membership, err := t.membership(c, m.User)
		if err != nil {
			return nil, err
		}
		m.Role = event.RoleMember
		if membership == nil {
			strangers = append(strangers, m)
		}
	}
	return strangers, nil
}

func (t *txn) importMemberEvents(c *conversation, by, kind string, members []event.Member) error {
	for some := range slices.Chunk(members, maxImportedJoin) {
		e := &event.Event{From: by, Kind: kind, Members: some, Text: memberNames(some)}
		if _, err := t.writeServerEvent(c, e); err != nil {
			return err
		}
	}
	return nil
}

// importSettings writes an event for each of the given settings, unless the entry's version doesn't support the
// setting.
func (t *txn) importSettings(c *conversation, texts ...string) error {
	for _, text := range texts {
		if SettingsVersion(text) > t.version {
			continue
		}
		if _, err := t.writeSetting(c, event.Administrator, text); err != nil {
			return err
		}
	}
	return nil
}

func importedMessage(conv event.Conv, x *logpb.Event) *event.Event {
	return &event.Event{
		Conv:     conv,
		From:     x.GetFrom(),
		Key:      x.GetKey(),
		Kind:     event.KindMessage,
		Text:     x.GetText(),
		Data:     x.GetData(),
		Files:    logpb.ToFiles(x.GetFiles()),
		Mentions: x.GetMentions(),
	}
}

// importedReaction returns a reaction, with a key that says who has reacted to what.
func importedReaction(message *event.Event, x *logpb.Event) *event.Event {
	return &event.Event{
		Conv:   message.Conv,
		Origin: message.Origin,
		Seq:    message.Seq + 1,
		From:   x.GetFrom(),
		Key:    fmt.Sprintf("imported-%x", event.HashKey(message.Conv, message.From, message.Key+" "+x.GetText())),
		Kind:   event.KindReaction,
		Text:   x.GetText(),
		Ref:    message.ID(),
		Thread: message.Root(),
	}
}

// importedEdit returns an edit that changes nothing, so that all clients show a message as edited. It directly follows
// the message, because an edit with its own time would push the stamps of later messages ahead.
func importedEdit(message *event.Event) *event.Event {
	edit := &event.Event{
		From:   message.From,
		Conv:   message.Conv,
		Key:    fmt.Sprintf("imported-edit-%x", event.HashKey(message.Conv, message.From, message.Key)),
		Kind:   event.KindEdit,
		Ref:    message.ID(),
		Thread: message.Root(),
	}
	return edit.WithEdit(message)
}

// importMessage writes a message with its edit, its reactions and its pin, unless the conversation has it already. A
// reply to a message that is missing becomes a top-level message.
func (t *txn) importMessage(c *conversation, x *logpb.ImportedMessage) error {
	e := importedMessage(c.id, x.GetMessage())
	if x.GetRootKey() != "" {
		root, err := t.key(idempotencyKeyOf(&event.Event{Conv: c.id, From: x.GetRootFrom(), Key: x.GetRootKey()}))
		if root != nil {
			e.Ref = firstCopy(root)
			e.InThread = x.GetMessage().GetInThread()
			e.Thread, err = t.threadOf(c.id, e.Ref, event.ID{})
		}
		if err != nil {
			return err
		}
	}

	t.importedAt = x.GetMessage().GetTs()
	if isNew, err := t.importEvent(c, e); !isNew || err != nil {
		return err
	}

	if x.GetEdited() && e.Text != "" && t.version >= versionImportedEdits {
		if _, err := t.importEvent(c, importedEdit(e)); err != nil {
			return err
		}
	}
	for _, r := range x.GetReactions() {
		if _, err := t.importEvent(c, importedReaction(e, r)); err != nil {
			return err
		}
	}

	if x.GetPinnedBy() == "" {
		return nil
	}
	pin := &logpb.ConversationChange{By: x.GetPinnedBy(), Kind: event.KindPin, Event: logpb.FromID(e.ID())}
	_, err := t.changePin(c, pin) // ignores the refusal of pins beyond the limit
	return err
}

// importEvent writes an event unless its idempotency key was used.
func (t *txn) importEvent(c *conversation, e *event.Event) (isNew bool, _ error) {
	dbKey := idempotencyKeyOf(e)
	if k, err := t.key(dbKey); k != nil || err != nil {
		return false, err
	}
	t.assignSeq(c, e)
	return true, t.writeEvent(c, e, eventSource{unusedKey: dbKey})
}

// endImport opens a room, and raises the members' read marks for clients that don't know of imports.
func (t *txn) endImport(c *conversation, end *logpb.ImportEnd) error {
	if c.kind == event.ConvRoom {
		var settings []string
		if c.settings.IsArchived() && !end.GetArchived() {
			settings = append(settings, event.SettingUnarchived)
		}
		if end.GetDefault() && c.settings.IsPublic() && !c.settings.IsDefault() {
			settings = append(settings, event.SettingDefault)
		}

		_, err := t.changeTopic(c, &logpb.ConversationChange{By: event.Administrator, Topic: end.GetTopic()})
		if err := cmp.Or(err, t.importSettings(c, settings...)); err != nil {
			return err
		}
	}

	members, err := t.memberNamesOf(c)
	for _, user := range members {
		err = cmp.Or(err, t.raiseAndSendReadMark(c, user, slices.Clone(c.heads), nil))
	}
	return err
}
