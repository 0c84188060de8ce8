package search

import (
	"bytes"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/event"
)

// batch collects changes, with at most one document of each message.
type batch struct {
	contents // after the changes

	x          *index
	writes     *pebble.Batch
	stored     *pebble.Iterator            // reads the index without the changes; nil until it is needed
	messages   int64                       // the change in the index's number of messages
	pending    int64                       // the change in its number of pending messages
	ownsRecent bool                        // recent is a copy, which no search reads
	removed    map[uint32][]sealedDocument // by segment
}

func (x *index) batch() *batch {
	return &batch{contents: *x.contents.Load(), x: x, writes: x.db.NewBatch()}
}

// close frees a batch that was committed or abandoned. Its reads and writes have already returned their errors.
func (b *batch) close() {
	_ = b.writes.Close()
	if b.stored != nil {
		_ = b.stored.Close()
	}
}

// lookUp returns the value that a key had before the batch, or nil. It is valid until the next call.
func (b *batch) lookUp(key []byte) ([]byte, error) {
	if b.stored == nil {
		var err error
		if b.stored, err = b.x.db.NewIter(nil); err != nil {
			return nil, err
		}
	}
	return lookUp(b.stored, key)
}

// put replaces the document of a message; nil removes it.
func (b *batch) put(e *event.Event, d *document) error {
	m := &recentMessage{key: keyOf(e)}
	if d != nil {
		m.document = d.encode()
		m.signature = signatureOf(d)
	}

	isCurrent, err := b.removeOutdated(m)
	if err != nil || isCurrent || d == nil {
		return err
	}

	at, _ := b.findRecent(m.key)
	if at < len(b.recent) {
		b.ownRecent()
	}
	b.recent = slices.Insert(b.recent, at, m)
	b.recentBytes += len(m.document)
	b.messages++
	return b.writes.Set(b.recentKey(m.key), m.document, nil)
}

// removeOutdated removes a message's indexed document, unless that document is up to date.
func (b *batch) removeOutdated(m *recentMessage) (isCurrent bool, err error) {
	if at, isRecent := b.findRecent(m.key); isRecent {
		if bytes.Equal(b.recent[at].document, m.document) {
			return true, nil
		}
		return false, b.removeRecent(at)
	}

	if len(b.segments) == 0 || timeOf(m.key.place()) > b.segments[0].Latest {
		return false, nil // a new message needs no read
	}

	key := documentKey(m.key.conv(), m.key.place())
	value, err := b.lookUp(key)
	if err != nil || value == nil {
		return false, err
	}
	old, err := decodeSealed(value)
	if err != nil {
		return false, err
	}

	if bytes.Equal(old.document, m.document) {
		return true, nil
	}
	b.removeFromSegment(old)
	return false, b.writes.Delete(key, nil)
}

// ownRecent must be called before any change of recent other than appending.
func (b *batch) ownRecent() {
	if !b.ownsRecent {
		b.recent = slices.Clone(b.recent)
		b.ownsRecent = true
	}
}

// fillsSegment reports whether the recent messages should become a segment.
func (b *batch) fillsSegment() bool {
	size := b.x.limits.recent
	if b.nextSegment == 0 {
		size -= b.x.headStart
	}
	return len(b.recent) >= knob.IndexedRows.Or(size) || b.recentBytes >= maxRecentBytes
}

// commit writes the changes with the position after them.
func (b *batch) commit(m meta) error {
	if err := b.writeRemovals(); err != nil {
		return err
	}
	if b.fillsSegment() {
		if err := b.seal(); err != nil {
			return err
		}
	}

	m.Format = format
	m.Messages += b.messages
	m.NextSegment = b.nextSegment
	m.pending = b.x.meta.Load().pending + b.pending
	value, err := m.encode()
	if err != nil {
		return err
	}
	if err := b.writes.Set([]byte{tableMeta}, value, nil); err != nil {
		return err
	}
	if err := b.writes.Commit(pebble.NoSync); err != nil {
		return err
	}

	b.x.contents.Store(new(b.contents))
	b.x.meta.Store(&m)
	return nil
}
