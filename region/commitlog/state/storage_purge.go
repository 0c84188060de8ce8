package state

import (
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Deleted content stays in the files of Raft and Pebble until each voter purges them. The state makes that possible in
// two ways. Meta.last_deletion tells a voter whether there is anything to purge. And content is stored in one place
// only: rows refer to profiles, notification settings and topics, as they do to events, because a row may outlive a
// deletion by days.

// recordDeletion records that the current entry deletes content, or carries content that is already deleted.
func (t *txn) recordDeletion() {
	if t.version >= versionPurge {
		t.s.meta.LastDeletion = t.index
	}
}

// recordEarlierDeletions runs before each entry. Earlier versions did not record their deletions, so the upgrade counts
// as a deletion.
func (t *txn) recordEarlierDeletions() {
	if meta := t.s.meta; t.version >= versionPurge && meta.GetVersion() < versionPurge && meta.GetRows() > 0 {
		meta.LastRowWithContent = meta.GetRows()
		t.recordDeletion()
	}
}

// recordIfDeleted records a deletion if an event that arrives again still has its content, but was deleted here.
func (t *txn) recordIfDeleted(e *event.Event) error {
	if t.version < versionPurge || !e.HasContent() {
		return nil
	}
	stored, err := t.Event(e.Conv, e.ID())
	if stored == nil || stored.IsDeleted() { // an event that is not stored here may have been deleted too
		t.recordDeletion()
	}
	return err
}

// removeContent removes the content from a row that is about to be stored. record is the row's record, or nil. It does
// not change what x points to, except Info.
func removeContent(x *logpb.Row, record ReplicatedRecord) {
	if record != nil {
		if k := kindOf(record); k.content != keptInRow {
			x.Envelope = k.carrier.wrap(k.content.remove(record))
			x.LacksContent = true
		}
	}

	if x.GetInfo().GetTopic() != "" {
		x.Info.Topic = ""
		x.LacksContent = true
	}
	if x.GetSnapshot().GetTopic().GetText() != "" {
		snapshot := proto.CloneOf(x.GetSnapshot())
		snapshot.Topic = nil
		x.Snapshot = snapshot
		x.LacksContent = true
	}
}

// addContent is the inverse of removeContent. It adds the current content, which may be newer than the row. That is
// harmless: profiles, settings and topics are merged to the same result everywhere, in whatever order they arrive.
func (r Reader) addContent(x *logpb.Row) error {
	if x.GetEnvelope() != nil {
		k, record := carriedBy(x.GetEnvelope(), Version)
		record, err := k.content.add(r, record)
		if err == nil {
			x.Envelope = k.carrier.wrap(record)
		}
		return err
	}

	conv := x.GetConv()
	if x.GetSnapshot() != nil {
		conv = x.GetSnapshot().GetConv()
	}
	c, err := r.conversation(event.Conv(conv))
	if err != nil || c == nil {
		return err
	}

	if x.GetInfo() != nil {
		x.Info.Topic = c.topic.GetText()
	}
	if x.GetSnapshot() != nil {
		x.Snapshot.Topic = c.topic
	}
	return nil
}
