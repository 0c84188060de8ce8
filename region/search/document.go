package search

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/parley-chat/parley/region/event"
)

// placeBytes is the length of a place, see placeOf.
const placeBytes = 10

// placeOf returns the place of a message in the index of its conversation, which has the latest message first. A place
// is the stamp, and two bytes of a hash that tell messages of other regions or epochs apart.
func placeOf(e *event.Event) []byte {
	p := binary.BigEndian.AppendUint64(make([]byte, 0, placeBytes), ^(uint64(e.Stamp.TS)<<16 | uint64(e.Stamp.N)))
	hash := xxhash.Sum64String(e.Origin) ^ uint64(e.Stamp.Epoch)*0x9e3779b97f4a7c15
	return binary.BigEndian.AppendUint16(p, uint16(hash>>48))
}

// timePrefix returns the bytes with which the places of all messages of a time begin, in Unix milliseconds. Earlier
// messages have greater places.
func timePrefix(ts int64) []byte { return placeOf(&event.Event{Stamp: event.Stamp{TS: ts}})[:6] }

// document is a message as the index stores it.
type document struct {
	id      event.ID
	from    string
	hasFile bool
	hasLink bool
	// words has the words of the text. The words of the name of each file follow, after an empty word.
	words []string
}

const (
	flagFile = 1 << iota
	flagLink
)

// documentOf returns the document of a message with a text, which may come from an edit. It returns nil for a message
// without text and files.
func documentOf(e *event.Event, text string) *document {
	if text == "" && len(e.Files) == 0 {
		return nil
	}
	text = withoutRoomAddresses(text)
	d := &document{id: e.ID(), from: e.From, hasFile: len(e.Files) > 0, hasLink: hasLink(text)}
	d.addWords(text)
	for i := range e.Files {
		d.words = append(d.words, "")
		d.addWords(e.Files[i].Name)
	}
	return d
}

func (d *document) addWords(text string) {
	for _, w := range readingsOf(text) {
		d.words = append(d.words, w.text)
	}
}

// encode returns the document as the index stores it.
func (d *document) encode() []byte {
	size := 16 + len(d.id.Origin) + len(d.from)
	for _, w := range d.words {
		size += 1 + len(w)
	}
	dst, flags := make([]byte, 0, size), byte(0)
	if d.hasFile {
		flags |= flagFile
	}
	if d.hasLink {
		flags |= flagLink
	}
	dst = binary.AppendUvarint(append(dst, flags), d.id.Seq)
	dst = append(append(dst, d.id.Origin...), 0)
	dst = append(dst, d.from...)
	for _, w := range d.words {
		dst = append(append(dst, 0), w...)
	}
	return dst
}

var errDamaged = errors.New("the index is corrupt")

func decodeDocument(b []byte) (*document, error) {
	if len(b) < 2 {
		return nil, errDamaged
	}
	d := &document{hasFile: b[0]&flagFile != 0, hasLink: b[0]&flagLink != 0}
	seq, n := binary.Uvarint(b[1:])
	if n <= 0 {
		return nil, errDamaged
	}
	parts := strings.Split(string(b[1+n:]), "\x00")
	if len(parts) < 2 {
		return nil, errDamaged
	}
	d.id, d.from, d.words = event.ID{Origin: parts[0], Seq: seq}, parts[1], parts[2:]
	return d, nil
}

// The terms for what a message has besides words. No word begins with these characters.
const (
	termFrom = "\x01" // and a user
	termFile = "\x02f"
	termLink = "\x02l"
)

// term is a term of a document, and what the list of the term has about the document.
type term struct {
	text string
	// places has the number of words of the document, and the places of this one among them. It is empty for what is
	// not a word.
	places []byte
}

// terms returns the terms under which the index lists the document, in their order.
func (d *document) terms() []term {
	type form struct {
		text string
		at   int
	}
	order := make([]form, 0, len(d.words))
	for i, w := range d.words {
		for ok := w != ""; ok; w, ok = cutArabicPrefix(w) {
			order = append(order, form{w, i})
		}
	}
	slices.SortFunc(order, func(a, b form) int {
		return cmp.Or(strings.Compare(a.text, b.text), cmp.Compare(a.at, b.at))
	})
	terms := append(make([]term, 0, len(order)+3), term{text: termFrom + d.from})
	if d.hasFile {
		terms = append(terms, term{text: termFile})
	}
	if d.hasLink {
		terms = append(terms, term{text: termLink})
	}
	places := make([]byte, 0, 4*len(order))
	for begin := 0; begin < len(order); {
		text, from := order[begin].text, len(places)
		places = binary.AppendUvarint(places, uint64(len(d.words)))
		for ; begin < len(order) && order[begin].text == text; begin++ {
			places = binary.AppendUvarint(places, uint64(order[begin].at))
		}
		terms = append(terms, term{text, places[from:len(places):len(places)]})
	}
	return terms
}

// addPlaces puts a word at its places among the words of a document, which it returns. The others are empty.
func addPlaces(words []string, word string, places []byte) ([]string, error) {
	count, n := binary.Uvarint(places)
	if n <= 0 || count > maxDocumentWords || (len(words) > 0 && len(words) != int(count)) {
		return nil, errDamaged
	}
	if len(words) == 0 {
		words = slices.Grow(words, int(count))[:count]
		clear(words)
	}
	for places = places[n:]; len(places) > 0; places = places[n:] {
		var at uint64
		at, n = binary.Uvarint(places)
		if n <= 0 || at >= count {
			return nil, errDamaged
		}
		if len(word) > len(words[at]) { // of several forms of a word, the longest has the others
			words[at] = word
		}
	}
	return words, nil
}

// maxDocumentWords is more words than a message can have.
const maxDocumentWords = 1 << 20

// The keys of the index.
const (
	tableMeta     = 'm' // -> meta
	tableDocument = 'd' // conversation, place -> document
	tableTerm     = 'w' // term, 0, conversation, place -> the places of the word in the document
)

// convBytes is how much of a conversation's ID the keys have. IDs are random, so this much tells them apart.
const convBytes = 8

func documentKey(conv event.Conv, place []byte) []byte {
	key := append(make([]byte, 0, 1+convBytes+placeBytes), tableDocument)
	return append(append(key, conv[:convBytes]...), place...)
}

func appendTermKey(dst []byte, term string, conv event.Conv, place []byte) []byte {
	dst = append(append(append(dst, tableTerm), term...), 0)
	return append(append(dst, conv[:convBytes]...), place...)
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
