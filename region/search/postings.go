package search

import (
	"encoding/binary"
	"math"
	"slices"
)

// posting is one occurrence of a term in a segment. A list stores it as three varints and a tag: the distance from the
// previous posting's ordinal, words and at.
type posting struct {
	ordinal uint32 // of the message
	words   uint32 // how many words the message has, or 0 if the term isn't a word
	at      uint32 // the position of this word among them
	tag     uint32 // of the conversation
}

// tagBytes is the length of a tag.
const tagBytes = 3

// tagOf returns the start of a conversation's ID. It lets a search skip nearly all messages of other people's
// conversations without looking them up. Conversations can share a tag, so it never grants access.
func tagOf(conv []byte) uint32 { return uint32(conv[0])<<16 | uint32(conv[1])<<8 | uint32(conv[2]) }

// listWriter encodes postings, which must be in the order of their ordinals.
type listWriter struct {
	list []byte
	last uint32 // the previous ordinal
}

func (w *listWriter) add(p posting) {
	w.list = binary.AppendUvarint(w.list, uint64(p.ordinal-w.last))
	w.list = binary.AppendUvarint(w.list, uint64(p.words))
	w.list = binary.AppendUvarint(w.list, uint64(p.at))
	w.list = append(w.list, byte(p.tag>>16), byte(p.tag>>8), byte(p.tag))
	w.last = p.ordinal
}

// shortBytes is the length of a posting whose varints have one byte each, as nearly all in a long list do.
const shortBytes = 3 + tagBytes

// beginsShort reports whether the first posting of a list has shortBytes.
func beginsShort(list []byte) bool {
	return len(list) >= shortBytes && list[0]|list[1]|list[2] <= math.MaxInt8
}

// appendPostings decodes the postings of a list whose tags pass a filter.
func appendPostings(dst []posting, list []byte, filter *tagFilter) ([]posting, error) {
	var ordinal uint32
	for len(list) > 0 {
		n, distance := skipShort(list, filter)
		p, rest, err := cutPosting(list[n:])
		if err != nil {
			return nil, err
		}
		list = rest
		ordinal += distance + p.ordinal

		if filter.has(p.tag) {
			p.ordinal = ordinal
			dst = append(dst, p)
		}
	}
	return dst, nil
}

// skipShort returns the length and the total distance of the first short postings that don't pass a filter. It never
// skips the last posting. A search by a user with few conversations spends most of its time here.
func skipShort(list []byte, filter *tagFilter) (n int, distance uint32) {
	const continuationBits = 0x808080 << 40
	for ; n+8 <= len(list); n += shortBytes {
		fields := binary.BigEndian.Uint64(list[n : n+8])
		if fields&continuationBits != 0 || filter.has(uint32(fields>>16)%(1<<(8*tagBytes))) {
			break
		}
		distance += uint32(fields >> 56)
	}
	return n, distance
}

// appendListWithout copies a list without the postings of the removed ordinals, which are sorted.
func appendListWithout(dst, list []byte, removed []uint32) ([]byte, error) {
	w := listWriter{list: dst}
	var ordinal uint32

	for len(list) > 0 {
		if w.last == ordinal { // the distances stay the same until the next removed posting
			if len(removed) == 0 {
				break
			}
			unchanged := list
			for beginsShort(list) && len(list) > shortBytes && ordinal+uint32(list[0]) < removed[0] {
				ordinal += uint32(list[0])
				list = list[shortBytes:]
			}
			w = listWriter{list: append(w.list, unchanged[:len(unchanged)-len(list)]...), last: ordinal}
		}

		p, rest, err := cutPosting(list)
		if err != nil {
			return nil, err
		}
		list = rest
		ordinal += p.ordinal

		at, isRemoved := slices.BinarySearch(removed, ordinal)
		removed = removed[at:]
		if !isRemoved {
			p.ordinal = ordinal
			w.add(p)
		}
	}
	return append(w.list, list...), nil
}

// cutPosting decodes the first posting of a list, with the distance as its ordinal.
func cutPosting(list []byte) (p posting, rest []byte, err error) {
	if beginsShort(list) {
		p = posting{ordinal: uint32(list[0]), words: uint32(list[1]), at: uint32(list[2]), tag: tagOf(list[3:])}
		return p, list[shortBytes:], nil
	}

	var numbers [3]uint32
	for i := range numbers {
		number, n := binary.Uvarint(list)
		if n <= 0 || number > maxDocumentWords {
			return p, nil, errDamaged
		}
		numbers[i] = uint32(number)
		list = list[n:]
	}

	if len(list) < tagBytes {
		return p, nil, errDamaged
	}
	return posting{ordinal: numbers[0], words: numbers[1], at: numbers[2], tag: tagOf(list)}, list[tagBytes:], nil
}

// maxDocumentWords is more words than a message can have.
const maxDocumentWords = 1 << 20

// tagFilter is a set of tags that ignores their last byte, so that it fits into a CPU's cache.
type tagFilter [1 << 16 / 64]uint64

func (f *tagFilter) add(tag uint32) { f[tag>>8/64] |= 1 << (tag >> 8 % 64) }

func (f *tagFilter) has(tag uint32) bool { return f[tag>>8/64]&(1<<(tag>>8%64)) != 0 }

// overlaps reports whether the filter may have a tag from low to high.
func (f *tagFilter) overlaps(low, high uint32) bool {
	return slices.ContainsFunc(f[low>>8/64:high>>8/64+1], func(bits uint64) bool { return bits != 0 })
}
