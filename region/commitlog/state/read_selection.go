package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/bits"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/region/event"
)

// Selection is a subset of a conversation's events, which can be read without examining the others.
type Selection uint32

// These numbers appear in queries and in the stored bitmaps, so they must not change.
const (
	AllEvents Selection = iota
	// Entries are what a client shows on a line of its own: all but edits, reactions, deletions and deleted events. A
	// deleted message remains an entry while it has replies.
	Entries
	// RoomEntries are the Entries that don't stay in a thread.
	RoomEntries
	// AllMessages are the messages and missed calls that aren't deleted. A page of them may include other events while
	// an upgrade is still building the index.
	AllMessages
	// RoomMessages are the AllMessages that don't stay in a thread.
	RoomMessages

	selections = int(RoomMessages) // the number of selections, excluding AllEvents
)

// exclusions says, for each Selection, whether it leaves an event out.
type exclusions [selections + 1]bool

// isPlainMessage reports whether an event belongs to every Selection, as most do.
func isPlainMessage(e *event.Event) bool { return isReply(e) && !e.InThread }

// exclusionsOf returns the selections that leave an event out.
func (r Reader) exclusionsOf(e *event.Event) (exclusions, error) {
	isChange := e.Kind == event.KindEdit || e.Kind == event.KindReaction || e.Kind == event.KindDelete
	isEntry := !isChange && e.Kind != event.KindDup && !e.IsDeleted()
	isMessage := isEntry && (e.Kind == event.KindMessage || e.Kind == event.KindCallMissed)

	if !isChange && e.IsDeleted() {
		replies, err := r.Replies(e.Conv, []*event.Event{e})
		if err != nil {
			return exclusions{}, err
		}
		isEntry = replies[0] > 0
	}

	return exclusions{
		Entries:      !isEntry,
		RoomEntries:  !isEntry || e.InThread,
		AllMessages:  !isMessage,
		RoomMessages: !isMessage || e.InThread,
	}, nil
}

// For each origin and Selection, a bitmap marks the events that are left out. So a plain message costs nothing. Level 0
// has a bit for each sequence number, and each higher level has a bit for each word below it that is full. Skipping a
// million events therefore takes a few reads.
//
// The bitmaps only speed readers up. They lack the events from before versionCurrentState until those are indexed.

const wordBits = 64

// words holds one 64-bit word from each Selection's bitmap, all at the same index.
type words [selections]uint64

// bitmaps reads the bitmaps of one origin. It caches the level 0 words that it read last.
type bitmaps struct {
	r      Reader
	conv   event.Conv
	origin string

	cached      *words
	cachedIndex uint64
}

func (b *bitmaps) key(level byte, index uint64) []byte {
	return append(idKey(tableExcluded, b.conv, event.ID{Origin: b.origin, Seq: index}), level)
}

func (b *bitmaps) read(level byte, index uint64) (words, error) {
	if level == 0 && b.cached != nil && b.cachedIndex == index {
		return *b.cached, nil
	}

	var w words
	value, closer, err := b.r.r.Get(b.key(level, index))
	if err == nil {
		_, err = binary.Decode(value, binary.BigEndian, w[:])
		err = errors.Join(err, closer.Close())
	}
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return w, fmt.Errorf("read the index of %s: %w", b.conv, err)
	}

	if level == 0 {
		b.cached = &w
		b.cachedIndex = index
	}
	return w, nil
}

// nearest returns the index of the first unset bit in a level, searching forward or backward from i. At level 0, that
// is the sequence number of an event that the selection may include, or 0, which no event has.
func (b *bitmaps) nearest(s Selection, level byte, i uint64, isBackward bool) (uint64, error) {
	for {
		index, offset := i/wordBits, i%wordBits
		w, err := b.read(level, index)
		if err != nil {
			return 0, err
		}

		if isBackward {
			if unset := ^w[s-1] << (wordBits - 1 - offset); unset != 0 {
				return i - uint64(bits.LeadingZeros64(unset)), nil
			}
			index, err = b.nearest(s, level+1, index-1, true)
			i = index*wordBits + wordBits - 1
		} else {
			if unset := ^w[s-1] >> offset; unset != 0 {
				return i + uint64(bits.TrailingZeros64(unset)), nil
			}
			index, err = b.nearest(s, level+1, index+1, false)
			i = index * wordBits
		}
		if err != nil {
			return 0, err
		}
	}
}

// setExclusions writes an event's bits.
func (t *txn) setExclusions(conv event.Conv, id event.ID, isSet exclusions) error {
	b := bitmaps{r: t.Reader, conv: conv, origin: id.Origin}
	for level, i := byte(0), id.Seq; ; level, i = level+1, i/wordBits {
		w, err := b.read(level, i/wordBits)
		if err != nil {
			return err
		}

		old := w
		changesNextLevel := false
		var value []byte
		for s := range w {
			w[s] &^= 1 << (i % wordBits)
			if isSet[s+1] {
				w[s] |= 1 << (i % wordBits)
			}
			value = binary.BigEndian.AppendUint64(value, w[s])

			isSet[s+1] = w[s] == math.MaxUint64
			changesNextLevel = changesNextLevel || isSet[s+1] != (old[s] == math.MaxUint64)
		}

		switch key := b.key(level, i/wordBits); w {
		case old:
		case words{}:
			err = t.delete(key)
		default:
			err = t.set(key, value)
		}
		if err != nil || !changesNextLevel {
			return err
		}
	}
}
