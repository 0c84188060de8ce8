package state

import (
	"cmp"
	"math"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The members of a direct conversation never change. Each member can leave it, which hides it from their list until
// there is a message that their region didn't have then, and can block the other user unless the conversation is a
// group. These settings travel with the user's read mark, and the other members are not told. The latest change of each
// setting wins: see replica_record_fields.go.
//
// Two users may have both a plain and an encrypted conversation, in the same shard. A block in either holds in both.

// otherDirect returns the encrypted counterpart of a plain direct conversation or vice versa, or nil.
func (t *txn) otherDirect(c *conversation) (*conversation, error) {
	if c.kind != event.ConvDM || t.version < versionEncryption {
		return nil, nil
	}
	plain, encrypted := c.id.DirectPair()
	if c.id == plain {
		return t.loadConversation(encrypted)
	}
	return t.loadConversation(plain)
}

// shareBlocks sets hasBlocks on both the plain and the encrypted conversation of two users, if it is set on either.
func (t *txn) shareBlocks(c *conversation) error {
	other, err := t.otherDirect(c)
	if other != nil && c.hasBlocks != other.hasBlocks {
		c.hasBlocks = true
		other.hasBlocks = true
		t.markDirty(c)
		t.markDirty(other)
	}
	return err
}

// createDirect creates a direct conversation, unless its creator is blocked in the two users' other conversation.
func (t *txn) createDirect(c *conversation, by string, members []event.Member) (Result, error) {
	hasBlocked, isBlocked, err := t.blocksBetween(c.id, by)
	if err != nil || isBlocked {
		return refuseWith(coded.Forbidden, sentence.ConversationCannotStart), err
	}

	r, err := t.changeMembers(c, by, event.KindJoin, members)
	if err == nil && r.Refusal == nil && hasBlocked {
		_, err = t.changeDMSettings(c, by, BlockUser) // so that the user's clients show the block here too
	}
	if err != nil || r.Refusal != nil {
		return r, err
	}
	return r, t.shareBlocks(c)
}

// changeDirect is changeDMSettings, and blocks or unblocks in the other conversation of the two users as well.
func (t *txn) changeDirect(c *conversation, user, kind string) (Result, error) {
	if t.isGroup(c.id) && (kind == BlockUser || kind == UnblockUser) {
		return refuseWith(coded.Forbidden, sentence.GroupCannotBlock), nil
	}

	other, err := t.otherDirect(c)
	if other != nil && (kind == BlockUser || kind == UnblockUser) {
		_, err = t.changeDMSettings(other, user, kind)
	}
	if err != nil {
		return Result{}, err
	}
	return t.changeDMSettings(c, user, kind)
}

// changeDMSettings changes a member's settings: leave or reopen the conversation, block or unblock the other user.
func (t *txn) changeDMSettings(c *conversation, user, kind string) (Result, error) {
	have, err := t.readMark(c.id, user)
	if err != nil {
		return Result{}, err
	}

	old := have.GetDmSettings()
	settings := &logpb.DMSettings{Blocks: old.GetBlocks(), Left: old.GetLeft()}
	changed := fieldLeft
	switch kind {
	case LeaveDM:
		settings.Left = logpb.FromCursor(c.heads)
	case ReopenDM:
		settings.Left = nil
	case BlockUser, UnblockUser:
		settings.Blocks = kind == BlockUser
		changed = fieldBlocks
	default:
		return refuse(coded.BadRequest, "kind: %q, want %s, %s, %s or %s",
			kind, LeaveDM, ReopenDM, BlockUser, UnblockUser), nil
	}

	at := event.Stamp{TS: t.now}
	if before := dmSettingsStamp(old); at.Compare(before) <= 0 {
		at = before.Next()
	}
	settings.Ts, settings.N = at.Packed(), uint32(at.N)
	if t.version >= versionFields {
		s := dmFields(old)
		values := dmFields(settings)
		s.update(values, values.latest, changed)
		settings = dmSettingsOf(s)
	}

	return Result{}, t.applyAndSendDMSettings(c, user, settings, nil)
}

// The changes of a direct conversation's settings that ConversationChange.kind names.
const (
	LeaveDM     = "leave"
	ReopenDM    = "return"
	BlockUser   = "block"
	UnblockUser = "unblock"
)

func dmSettingsStamp(s *logpb.DMSettings) event.Stamp { return logpb.ToStamp(s.GetTs(), s.GetN()) }

// The names of the fields of DMSettings.
const (
	fieldBlocks = "blocks"
	fieldLeft   = "left"
)

// dmFields splits settings into their fields. Each field has its own stamp, which packs a timestamp and a 16-bit
// counter.
func dmFields(x *logpb.DMSettings) *fieldSet[logpb.DMSettings] {
	s := newFieldSet[logpb.DMSettings](min(x.GetTs(), math.MaxInt64>>16)<<16|int64(x.GetN()&math.MaxUint16),
		x.GetStamps())
	s.add(fieldBlocks, flagValue(x.GetBlocks()), func(to *logpb.DMSettings) { to.Blocks = true })
	s.add(fieldLeft, messageValue(&logpb.DMSettings{Left: x.GetLeft()}), func(to *logpb.DMSettings) {
		to.Left = x.GetLeft()
	})
	return s
}

// dmSettingsOf is the inverse of dmFields.
func dmSettingsOf(s *fieldSet[logpb.DMSettings]) *logpb.DMSettings {
	x := &logpb.DMSettings{Ts: s.latest >> 16, N: uint32(s.latest & math.MaxUint16)}
	x.Stamps = s.writeTo(x)
	return x
}

// mergeDMSettings merges received settings into the stored settings. It returns the result, or nil if nothing changes.
func (t *txn) mergeDMSettings(stored, received *logpb.DMSettings) *logpb.DMSettings {
	switch {
	case stored == nil:
		return received
	case t.version >= versionFields:
		if s := dmFields(stored); s.merge(dmFields(received)) {
			return dmSettingsOf(s)
		}
	case dmSettingsStamp(received).Compare(dmSettingsStamp(stored)) > 0:
		return received
	}
	return nil
}

// applyAndSendDMSettings applies settings, and sends them to the regions with a replica. It skips the regions in
// except, which have the settings already.
func (t *txn) applyAndSendDMSettings(c *conversation, user string, settings *logpb.DMSettings, except []string) error {
	m, err := t.applyDMSettings(c, user, settings)
	if m != nil {
		t.sendReadMark(c, m, except, true)
	}
	return err
}

// applyDMSettings applies a member's settings, and returns the member's read mark with the new settings. It returns nil
// if they change nothing.
func (t *txn) applyDMSettings(c *conversation, user string, settings *logpb.DMSettings) (*logpb.ReadMark, error) {
	if settings == nil || t.version < versionDMSettings || c.kind != event.ConvDM {
		return nil, nil
	}

	m, err := t.readMark(c.id, user)
	if err != nil {
		return nil, err
	}
	settings = t.mergeDMSettings(m.GetDmSettings(), settings)
	if settings == nil {
		return nil, nil
	}

	m.User = user
	m.DmSettings = settings
	if settings.GetBlocks() && !c.hasBlocks {
		c.hasBlocks = true
		t.markDirty(c)
		if err := t.shareBlocks(c); err != nil {
			return nil, err
		}
	}
	return m, t.put(readMarkKey(c.id, user), m)
}

// checkBlocks refuses a message in a direct conversation if either user has blocked the other. A blocked user learns
// only that the message cannot be sent.
func (t *txn) checkBlocks(c *conversation, from string) (*coded.Error, error) {
	if t.version < versionDMSettings || !c.hasBlocks || t.isGroup(c.id) {
		return nil, nil
	}

	hasBlocked, isBlocked, err := t.blocksBetween(c.id, from)
	switch {
	case err != nil:
		return nil, err
	case hasBlocked:
		return refuseWith(coded.Forbidden, sentence.UserBlocked).Refusal, nil
	case isBlocked:
		return refuseWith(coded.Forbidden, sentence.MessageRejected).Refusal, nil
	}
	return nil, nil
}

// checkBlocksFor is checkBlocks for an event. Both users may still delete their messages: see event_read_only.go.
func (t *txn) checkBlocksFor(c *conversation, e *event.Event) (*coded.Error, error) {
	cannotPost, err := t.checkBlocks(c, e.From)
	if err != nil || cannotPost == nil || e.Kind != event.KindDelete {
		return cannotPost, err
	}

	if t.version < versionReadOnlySenders { // only the blocked user's deletions are limited
		if isBlocked, err := t.isBlocked(c, e.From); err != nil || !isBlocked {
			return nil, err
		}
	}
	return t.checkReadOnlyDeletion(e, cannotPost)
}

// isBlocked reports whether the other user of a direct conversation blocks a user. It always returns false before
// version 4.
func (t *txn) isBlocked(c *conversation, user string) (bool, error) {
	if t.version < versionGrants || !c.hasBlocks || t.isGroup(c.id) {
		return false, nil
	}
	_, isBlocked, err := t.blocksBetween(c.id, user)
	return isBlocked, err
}

// blocksBetween reports whether a user of a direct conversation has blocked the other user, and whether the other has
// blocked them.
func (r Reader) blocksBetween(conv event.Conv, user string) (hasBlocked, isBlocked bool, err error) {
	plain, encrypted := conv.DirectPair()
	marks, err := r.readMarks(plain)
	otherMarks, otherErr := r.readMarks(encrypted)

	for _, m := range append(marks, otherMarks...) {
		if m.GetUser() == user {
			hasBlocked = hasBlocked || m.GetDmSettings().GetBlocks()
		} else {
			isBlocked = isBlocked || m.GetDmSettings().GetBlocks()
		}
	}
	return hasBlocked, isBlocked, cmp.Or(err, otherErr)
}

// isStillHidden reports whether the user of a read mark has left a direct conversation, and their region had all of the
// conversation's current messages and calls at that time. Stamps can't answer this, because a late message can sort
// before messages that the user has seen. The conversation is shown if this replica can't decide, because it lacks some
// of the newer events or there are too many to examine.
func (r Reader) isStillHidden(c *conversation, m *logpb.ReadMark) (bool, error) {
	left := logpb.ToCursor(m.GetDmSettings().GetLeft())
	if len(left) == 0 || !left.Covers(c.historyStart) {
		return false, nil
	}
	unhides := func(e *event.Event) bool { return e.Kind == event.KindMessage || e.IsCall() }

	// The latest message counts even if it was deleted or has expired, so that the conversation doesn't vanish again.
	if left.Get(c.lastListed.Origin) < c.lastListed.Seq {
		last, err := r.Event(c.id, c.lastListed)
		if err != nil || last == nil || unhides(last) {
			return false, err
		}
	}

	isHidden := true
	examined := 0
	err := r.eachEvent(c, Query{Select: Entries, After: left}, func(e *event.Event) bool {
		examined++
		isHidden = !unhides(e) && examined <= maxCounted
		return isHidden
	})
	return isHidden, err
}
