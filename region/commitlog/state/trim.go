package state

import (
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
	rows, err := t.Rows(max(t.s.meta.GetTrimmed(), t.s.meta.GetCompacted()), maxTrimRows)
	if err != nil {
		return Result{}, err
	}
	for _, r := range rows {
		if r.N > x.GetUpto() || (r.Event() != nil && t.isRecent(r.Event().Stamp, x.GetBefore())) {
			break
		}
		if r.Event() != nil {
			if err := t.trimEvent(r.Event(), r.N); err != nil {
				return Result{}, err
			}
		}
		t.s.meta.Trimmed = r.N
	}
	return Result{Progress: t.s.meta.GetTrimmed()}, nil
}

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
	if isLast, err := t.isLastMessage(c, e); isLast || err != nil {
		return err
	}
	trimmed := e.Emptied()
	trimmed.Stored, trimmed.Mentions, trimmed.Forwarded, trimmed.Files = true, e.Mentions, e.Forwarded, onlyIDs(e.Files)
	return t.put(eventKey(e.Conv, e.ID()), logpb.FromEvent(trimmed))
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
	message, err := t.latestWhere(c, isShownMessage)
	return message != nil && message.ID() == e.ID(), err
}
