package state

import (
	"encoding/binary"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// maxTrimRows is how many rows one TrimContent examines.
const maxTrimRows = 1_000

// trimContent removes the text and data of older events that the database has. The rest stays: sender, place, and the
// hash that tells events with the same key apart. The events that a conversation list shows keep their content, and so
// do deletions, which Reconcile sends without asking the database.
func (t *txn) trimContent(x *logpb.TrimContent) (Result, error) {
	t.s.meta.Stored = max(t.s.meta.GetStored(), x.GetUpto())
	after := max(t.s.meta.GetTrimmed(), t.s.meta.GetCompacted())
	upto, err := t.lastRowToTrim(x, after)
	if err != nil || upto <= after {
		return Result{Progress: t.s.meta.GetTrimmed()}, err
	}

	rows, err := t.Rows(after, maxTrimRows)
	if err != nil {
		return Result{}, err
	}
	firstReceipt := receiptKey(t.s.meta.GetTrimmed() + 1)
	for _, r := range rows {
		if r.N > upto || (r.Event() != nil && t.isRecent(r.Event().Stamp, x.GetBefore())) {
			break
		}
		if r.Event() != nil {
			if err := t.trimEvent(r.Event(), r.N); err != nil {
				return Result{}, err
			}
		}
		t.s.meta.Trimmed = r.N
	}

	trimmed := t.s.meta.GetTrimmed()
	return Result{Progress: trimmed}, t.deleteRange(firstReceipt, receiptKey(trimmed+1))
}

// lastRowToTrim records the command's receipt, and returns the last row that the database has had for long enough.
//
// An event's stamp doesn't show which database dumps contain the event: it may have been imported or backfilled, or
// have waited for a link or for the database.
func (t *txn) lastRowToTrim(x *logpb.TrimContent, after uint64) (upto uint64, err error) {
	if t.version < versionTrimByReceipt || x.GetAt() == 0 { // a purge sends an empty command, only to add an entry
		return x.GetUpto(), nil
	}
	if err := t.addReceipt(x, after); err != nil {
		return 0, err
	}

	err = t.scan(receiptKey(after+1), []byte{tableStored + 1}, func(key, value []byte) (more bool, err error) {
		at := int64(binary.BigEndian.Uint64(value))
		if at >= x.GetBefore() {
			return at > x.GetAt()+maxClockLead, nil // a wrong clock's receipt must not block the later ones
		}
		upto = binary.BigEndian.Uint64(key[1:])
		return upto < after+maxTrimRows, nil
	})
	return upto, err
}

// addReceipt records since when the database has had the rows up to x.Upto. If there are receipts for later rows, the
// database was restored from a dump. Those receipts are deleted, so the rows' age restarts when the database gets them
// back.
func (t *txn) addReceipt(x *logpb.TrimContent, after uint64) error {
	if x.GetUpto() < t.s.meta.GetTrimmed() {
		t.s.meta.HasLostTrimmed = true
	}

	key := receiptKey(x.GetUpto())
	if err := t.deleteRange(append(key, 0), []byte{tableStored + 1}); err != nil {
		return err
	}

	if isKnown, err := t.has(key); err != nil || isKnown || x.GetUpto() <= after {
		return err
	}
	return t.set(key, binary.BigEndian.AppendUint64(nil, uint64(x.GetAt())))
}

func receiptKey(row uint64) []byte { return binary.BigEndian.AppendUint64([]byte{tableStored}, row) }

// isRecent reports whether an event was written at or after the given time. Events with a stamp far in the future do
// not count as recent: they may be old, and would block the trimming of all later rows.
func (t *txn) isRecent(at event.Stamp, before int64) bool {
	if t.version < versionStampEpochs {
		return at.Packed() >= before
	}
	return at.TS >= before && at.TS <= t.now+maxClockLead
}

// trimEvent removes the content of the event in a row that the database has.
func (t *txn) trimEvent(e *event.Event, row uint64) error {
	c, err := t.loadConversation(e.Conv)
	if err != nil {
		return err
	}

	if c != nil && c.settings.IsDeleted() {
		return nil // the database drops the room
	}
	if c != nil && row < c.droppedRow {
		return nil // the database drops the event, and gets it back only with a later row
	}
	if !e.HasContent() || e.ServerMade() || e.Kind == event.KindDelete || (c != nil && c.lastListed == e.ID()) {
		return nil
	}
	hasUserText := !e.IsRoomChange() || e.Kind == event.KindRename || e.Kind == event.KindTopic
	if !hasUserText && t.version >= versionKeptSettings {
		return nil // another replica needs the text to apply the change, even if the database has lost it
	}
	if isLast, err := t.isLastMessage(c, e); isLast || err != nil {
		return err
	}
	if isPreviewed, err := t.isPreviewedEdit(c, e); isPreviewed || err != nil {
		return err
	}

	return t.put(eventKey(e.Conv, e.ID()), logpb.FromEvent(e.Trimmed()))
}

// isLastMessage reports whether an event is the View.LastMessage of a conversation, which may be nil.
func (t *txn) isLastMessage(c *conversation, e *event.Event) (bool, error) {
	if t.version < versionLastMessage || c == nil || c.lastListed.IsZero() || !isShownMessage(e) {
		return false, nil
	}

	last, err := t.Event(c.id, c.lastListed)
	if err != nil || last == nil || isShownMessage(last) {
		return false, err
	}
	message, err := t.latestWhere(c, RoomMessages, isShownMessage)
	return message != nil && message.ID() == e.ID(), err
}

// isPreviewedEdit reports whether an event is the latest edit of a message that a conversation list shows.
func (t *txn) isPreviewedEdit(c *conversation, e *event.Event) (bool, error) {
	if t.version < versionCurrentState || c == nil || e.Kind != event.KindEdit {
		return false, nil
	}

	message, err := t.originalOf(c.id, e.Ref)
	if err != nil || message == nil || message.Stored {
		return false, err
	}
	if isLast, err := t.isLastMessage(c, message); err != nil || (!isLast && c.lastListed != message.ID()) {
		return false, err
	}

	latest, err := t.LatestEditOf(message)
	return latest != nil && latest.ID() == e.ID(), err
}
