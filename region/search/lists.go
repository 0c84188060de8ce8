package search

import (
	"bytes"
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/region/event"
)

// list has the messages with a term, by conversation.
type list interface {
	// seek moves to the first message of a conversation at a place or after it. It returns that one's place, which is
	// valid until the next call, or nil if there is none.
	seek(conv event.Conv, from []byte) ([]byte, error)
	// addWords adds the list's words to the current message's words; see addPlaces.
	addWords(words []string) ([]string, error)
	// size returns the number of messages. It is math.MaxInt if that is not known.
	size() int
	close() error
}

// cursor finds keys. It seeks only if the next few keys come before the wanted one.
type cursor struct {
	*pebble.Iterator
	from []byte // no key is between this one and the present one; empty if that is not known
}

const maxSteps = 4

// seek moves to the first key that is not before the given one, and reports whether there is one.
func (c *cursor) seek(key []byte) bool {
	if len(c.from) > 0 && bytes.Compare(c.from, key) <= 0 {
		for ok, steps := c.Valid(), 0; ok && steps <= maxSteps; ok, steps = c.Next(), steps+1 {
			if bytes.Compare(c.Key(), key) >= 0 {
				c.from = append(c.from[:0], key...)
				return true
			}
		}
	}
	c.from = append(c.from[:0], key...)
	return c.SeekGE(key)
}

func (c *cursor) next() bool {
	c.from = c.from[:0]
	return c.Next()
}

// document returns the document at the cursor.
func (c *cursor) document() (*document, error) {
	value, err := c.ValueAndErr()
	if err != nil {
		return nil, err
	}
	return decodeDocument(value)
}

// storedList reads a list from the index.
type storedList struct {
	cursor cursor
	term   string
	key    []byte
}

func (l *storedList) seek(conv event.Conv, from []byte) ([]byte, error) {
	l.key = appendTermKey(l.key[:0], l.term, conv, from)
	all := l.key[:len(l.key)-len(from)]
	if !l.cursor.seek(l.key) || !bytes.HasPrefix(l.cursor.Key(), all) {
		return nil, l.cursor.Error()
	}
	return l.cursor.Key()[len(all):], nil
}

func (l *storedList) addWords(words []string) ([]string, error) {
	places, err := l.cursor.ValueAndErr()
	if err != nil || len(places) == 0 {
		return words, err
	}
	return addPlaces(words, l.term, places)
}

func (l *storedList) size() int { return math.MaxInt }

func (l *storedList) close() error { return l.cursor.Close() }

// loadedList has the lists of one or more terms in memory.
type loadedList struct {
	entries []entry // sorted by their keys
	terms   []string
	places  []byte // of all entries
	at      int    // the present entry
}

// entry is a message with a term.
type entry struct {
	key       [convBytes + placeBytes]byte
	term      int32
	from, end int32 // its part of the places
}

func (l *loadedList) seek(conv event.Conv, from []byte) ([]byte, error) {
	var buf [convBytes + placeBytes + 1]byte
	key := append(append(buf[:0], conv[:convBytes]...), from...)
	l.at, _ = slices.BinarySearchFunc(l.entries, key, func(e entry, key []byte) int {
		return bytes.Compare(e.key[:], key)
	})
	if l.at == len(l.entries) || !bytes.HasPrefix(l.entries[l.at].key[:], conv[:convBytes]) {
		return nil, nil
	}
	return l.entries[l.at].key[convBytes:], nil
}

func (l *loadedList) addWords(words []string) (_ []string, err error) {
	for i := l.at; i < len(l.entries) && l.entries[i].key == l.entries[l.at].key && err == nil; i++ {
		if e := l.entries[i]; e.end > e.from {
			words, err = addPlaces(words, l.terms[e.term], l.places[e.from:e.end])
		}
	}
	return words, err
}

func (l *loadedList) size() int { return len(l.entries) }

func (l *loadedList) close() error { return nil }

// clause is a part of a query that each match has: a word, the beginning of one, or a property.
type clause struct {
	text     string
	isPrefix bool
	bytes    uint64 // how much the index has about it, approximately
}

// keys returns the first key of the lists of a clause, and the first one after them.
func (c *clause) keys() (low, high []byte) {
	low = append([]byte{tableTerm}, c.text...)
	if !c.isPrefix {
		low = append(low, 0)
	}
	return low, endOf(low)
}

// limits bound the lists that a search loads, in bytes of the index.
type limits struct {
	// word bounds the list of a whole word, for each conversation of the user. Finding a word in a conversation takes
	// about as long as reading this much.
	word uint64
	// prefix bounds the lists of the beginning of a word. If they are larger, the search reads messages, many of which
	// match. If it has read the number of documents without filling the page, it loads up to longPrefix after all.
	prefix, longPrefix uint64
	documents          int
	// entries bounds the messages of a loaded list.
	entries int
}

var defaultLimits = limits{word: 64, prefix: 256 << 10, longPrefix: 16 << 20, documents: 20_000, entries: 200_000}

// clauses returns the parts of the query that have lists, the rarest first.
func (x *index) clauses(q *query) ([]clause, error) {
	var clauses []clause
	for _, p := range q.phrases {
		for _, w := range p {
			clauses = append(clauses, clause{text: w.text, isPrefix: w.isPrefix})
		}
	}
	if q.hasFile {
		clauses = append(clauses, clause{text: termFile})
	}
	if q.hasLink {
		clauses = append(clauses, clause{text: termLink})
	}
	if len(q.from) == 1 {
		clauses = append(clauses, clause{text: termFrom + q.from[0]})
	}
	for i := range clauses {
		var err error
		if clauses[i].bytes, err = x.db.EstimateDiskUsage(clauses[i].keys()); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(clauses, func(a, b clause) int {
		return cmp.Or(cmp.Compare(a.bytes, b.bytes), strings.Compare(a.text, b.text))
	})
	return slices.Compact(clauses), nil
}

const (
	// maxLists bounds the lists that are compared. The documents have the rest.
	maxLists = 6
	// fewMessages is how many documents are read rather than loading the lists of a prefix.
	fewMessages = 500
)

// listOf returns a list of the messages that a clause matches. It returns nil if reading their documents is cheaper.
func (s *scan) listOf(c clause) (list, error) {
	maxBytes := s.limits.word * uint64(len(s.convs))
	if c.isPrefix {
		maxBytes = s.limits.prefix
		if s.isThorough {
			maxBytes = s.limits.longPrefix
		}
		if slices.ContainsFunc(s.lists, func(l list) bool { return l.size() <= fewMessages }) {
			maxBytes = 0
		}
	}
	if len(s.lists) == maxLists {
		return nil, nil
	}
	if c.bytes < maxBytes {
		if l, err := s.load(c); err != nil || l != nil {
			return l, err
		}
	}
	if c.isPrefix {
		return nil, nil
	}
	low, high := c.keys()
	it, err := s.snapshot.NewIter(&pebble.IterOptions{LowerBound: low, UpperBound: high})
	if err != nil {
		return nil, err
	}
	return &storedList{cursor: cursor{Iterator: it}, term: c.text}, nil
}

// load reads the lists of a clause into memory, without the messages of other conversations. It returns nil if too
// many remain.
func (s *scan) load(c clause) (*loadedList, error) {
	isIncluded := make(map[[convBytes]byte]struct{}, len(s.convs))
	for _, v := range s.convs {
		isIncluded[[convBytes]byte(v.ID[:])] = struct{}{}
	}
	low, high := c.keys()
	it, err := s.snapshot.NewIter(&pebble.IterOptions{LowerBound: low, UpperBound: high})
	if err != nil {
		return nil, err
	}
	l := &loadedList{}
	for ok := it.First(); ok && len(l.entries) <= s.limits.entries; ok = it.Next() {
		key := it.Key()
		text, key := key[1:len(key)-convBytes-placeBytes-1], key[len(key)-convBytes-placeBytes:]
		if _, ok := isIncluded[[convBytes]byte(key)]; !ok {
			continue
		}
		if n := len(l.terms); n == 0 || l.terms[n-1] != string(text) {
			l.terms = append(l.terms, string(text))
		}
		places, err := it.ValueAndErr()
		if err != nil {
			return nil, errors.Join(err, it.Close())
		}
		from := len(l.places)
		l.places = append(l.places, places...)
		l.entries = append(l.entries, entry{
			[convBytes + placeBytes]byte(key), int32(len(l.terms) - 1), int32(from), int32(len(l.places)),
		})
	}
	if err := it.Close(); err != nil || len(l.entries) > s.limits.entries {
		return nil, err
	}
	if len(l.terms) > 1 {
		slices.SortFunc(l.entries, func(a, b entry) int { return bytes.Compare(a.key[:], b.key[:]) })
	}
	return l, nil
}
