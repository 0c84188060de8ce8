package search

import (
	"bytes"
	"encoding/binary"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/region/event"
)

// The tables of the index.
const (
	tableDocument = 'd' // conversation, place -> segment, ordinal, document
	tableMeta     = 'm' // -> meta
	tableOrdinals = 'o' // segment, ordinal / ordinalsPerKey -> the keys of those messages
	tablePending  = 'p' // the conversation's whole ID, seq, origin -> 1
	tableRecent   = 'r' // the next segment, message key -> document
	tableSegment  = 's' // segment -> its description
	tableList     = 'w' // term, 0, segment -> postings
	tableRemoved  = 'x' // segment, the number of its earlier removals -> segment, ordinal, document
)

const (
	// placeBytes is the length of a place, and timeBytes that of the time at its start. See messageKey.
	placeBytes, timeBytes = 10, 6
	// convBytes is how much of a conversation's ID the keys have. IDs are random, so this much tells them apart.
	convBytes = 8
	// keyBytes is the length of a messageKey.
	keyBytes = placeBytes + convBytes
	// segmentBytes is the length of a segment's number.
	segmentBytes = 4
	// ordinalsPerKey is how many messages share a key of tableOrdinals.
	ordinalsPerKey = 64
)

// messageKey identifies a message by its place and its conversation. A place is the inverted stamp, so that the latest
// message sorts first, and two bytes of a hash that tell messages of other regions or epochs apart.
type messageKey [keyBytes]byte

func keyOf(e *event.Event) (key messageKey) {
	hash := xxhash.Sum64String(e.Origin) ^ uint64(e.Stamp.Epoch)*0x9e3779b97f4a7c15

	binary.BigEndian.PutUint64(key[:], ^(uint64(e.Stamp.TS)<<16 | uint64(e.Stamp.N)))
	binary.BigEndian.PutUint16(key[8:], uint16(hash>>48))
	copy(key[placeBytes:], e.Conv[:])
	return key
}

func (k *messageKey) place() []byte { return k[:placeBytes] }

func (k *messageKey) conv() []byte { return k[placeBytes:] }

// timeOf returns the time of a place, in Unix milliseconds.
func timeOf(place []byte) int64 { return int64(^binary.BigEndian.Uint64(place) >> 16) }

// timePrefix returns the prefix of the places of all messages sent at ts, which is in Unix milliseconds.
func timePrefix(ts int64) []byte {
	return binary.BigEndian.AppendUint64(nil, ^(uint64(ts) << 16))[:timeBytes]
}

// documentKey returns the key of a document in tableDocument, or the start of a conversation's keys.
func documentKey(conv, place []byte) []byte {
	key := append(make([]byte, 0, 1+keyBytes), tableDocument)
	return append(append(key, conv[:convBytes]...), place...)
}

// messageOf is the inverse of documentKey.
func messageOf(documentKey []byte) (key messageKey) {
	copy(key.conv(), documentKey[1:])
	copy(key.place(), documentKey[1+convBytes:])
	return key
}

// pendingKey returns the key of a message in tablePending.
func pendingKey(message eventID) []byte {
	key := append([]byte{tablePending}, message.conv[:]...)
	key = binary.BigEndian.AppendUint64(key, message.id.Seq)
	return append(key, message.id.Origin...)
}

// pendingMessageOf is the inverse of pendingKey.
func pendingMessageOf(key []byte) (eventID, error) {
	const seqAt = 1 + len(event.Conv{})
	const originAt = seqAt + 8
	if len(key) < originAt {
		return eventID{}, errDamaged
	}

	id := event.ID{Origin: string(key[originAt:]), Seq: binary.BigEndian.Uint64(key[seqAt:])}
	return eventID{event.Conv(key[1:seqAt]), id}, nil
}

// segmentKey returns the start of a segment's keys in a table.
func segmentKey(table byte, segment uint32) []byte {
	key := append(make([]byte, 0, 1+segmentBytes+keyBytes), table)
	return binary.BigEndian.AppendUint32(key, segment)
}

func ordinalsKey(segment, ordinal uint32) []byte {
	return binary.BigEndian.AppendUint16(segmentKey(tableOrdinals, segment), uint16(ordinal/ordinalsPerKey))
}

func removedKey(segment, earlier uint32) []byte {
	return binary.BigEndian.AppendUint32(segmentKey(tableRemoved, segment), earlier)
}

func appendListKey(dst []byte, term string, segment uint32) []byte {
	dst = append(append(append(dst, tableList), term...), 0)
	return binary.BigEndian.AppendUint32(dst, segment)
}

// endOf returns the first key after those that begin with a prefix.
func endOf(prefix []byte) []byte {
	end := bytes.Clone(prefix)
	for i := len(end) - 1; i >= 0; i-- {
		end[i]++
		if end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}

// within returns the options of an iterator over the keys that begin with a prefix.
func within(prefix ...byte) *pebble.IterOptions {
	return &pebble.IterOptions{LowerBound: prefix, UpperBound: endOf(prefix)}
}

// lookUp returns the value of a key, or nil. It is valid until the iterator moves.
func lookUp(it *pebble.Iterator, key []byte) ([]byte, error) {
	if !it.SeekPrefixGE(key) { // a prefix is a whole key
		return nil, it.Error()
	}
	return it.ValueAndErr()
}
