package search

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/region/event"
)

// A message is pending while its document needs content that the log has trimmed. The index records only its ID, and
// moves on. fetch.go gets the content later.

// putSource updates the document of a message, or makes the message pending.
func (b *batch) putSource(s source) error {
	isPending := len(s.missing()) > 0
	if err := b.setPending(eventID{s.message.Conv, s.message.ID()}, isPending); err != nil {
		return err
	}

	switch {
	case !isPending:
		return b.put(s.message, s.document())
	case s.wasEdited:
		return b.put(s.message, nil) // its document may have replaced or deleted words
	}
	return nil // its document, if any, has the only text that it ever had
}

// setPending records whether a message is pending. A batch may do so once for each message.
func (b *batch) setPending(message eventID, isPending bool) error {
	if !isPending && b.x.meta.Load().pending == 0 {
		return nil
	}

	key := pendingKey(message)
	old, err := b.lookUp(key)
	wasPending := old != nil
	if err != nil || wasPending == isPending {
		return err
	}

	if isPending {
		b.pending++
		return b.writes.Set(key, []byte{1}, nil)
	}
	b.pending--
	return b.writes.Delete(key, nil)
}

// nextPending returns up to maxEvents pending messages of one conversation. They follow the key after, or else are the
// first ones. At least one message must be pending.
func (x *index) nextPending(after []byte) (conv event.Conv, ids []event.ID, err error) {
	it, err := x.db.NewIter(within(tablePending))
	if err != nil {
		return conv, nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	ok := it.SeekGE(append(after, 0))
	if !ok && it.Error() == nil {
		ok = it.First()
	}
	if !ok && it.Error() == nil {
		return conv, nil, errDamaged
	}

	for ; ok && len(ids) < maxEvents; ok = it.Next() {
		message, err := pendingMessageOf(it.Key())
		if err != nil {
			return conv, nil, err
		}
		if len(ids) > 0 && message.conv != conv {
			break
		}

		conv = message.conv
		ids = append(ids, message.id)
	}
	return conv, ids, nil
}

// forgetPending removes pending messages that the state no longer has, in a write of its own.
func (x *index) forgetPending(conv event.Conv, ids []event.ID) error {
	if len(ids) == 0 {
		return nil
	}

	b := x.batch()
	defer b.close()
	for _, id := range ids {
		if err := b.setPending(eventID{conv, id}, false); err != nil {
			return err
		}
	}
	return b.commit(*x.meta.Load())
}

// countPending returns the number of pending messages.
func countPending(db *pebble.DB) (int64, error) {
	it, err := db.NewIter(within(tablePending))
	if err != nil {
		return 0, err
	}

	var n int64
	for ok := it.First(); ok; ok = it.Next() {
		n++
	}
	return n, it.Close()
}
