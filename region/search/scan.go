package search

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// hit is a message that matches.
type hit struct {
	conv    event.Conv
	id      event.ID // set by page
	sortKey []byte   // the rank if the best matches come first, then the place and the conversation
}

func (h *hit) place() []byte { return h.sortKey[len(h.sortKey)-len(h.conv)-placeBytes:][:placeBytes] }

// scan finds the messages that match a query, conversation by conversation.
type scan struct {
	ctx      context.Context // of one request
	q        *query
	isRanked bool
	convs    []*state.View // the latest active first
	snapshot *pebble.Snapshot
	clauses  []clause
	limits   limits
	// isThorough means that reading long lists is worth it.
	isThorough bool
	// lists have parts of the query, the shortest one first. A match is in each of them.
	lists []list
	// isListed means that the lists tell which messages match. Otherwise their documents do.
	isListed  bool
	needWords bool // whether a message in all lists matches depends on its words
	documents cursor
	words     []string // of a message, as far as lists have them

	after []byte // the sort key of the last hit of the previous page
	limit int
	hits  []hit // sorted; at most limit+1, or maxRanked
	// reads counts the entries of lists and the documents that were read, and documentsRead only these.
	reads, documentsRead int
}

// errManyDocuments means that a search has read many documents and should load longer lists.
var errManyDocuments = errors.New("many documents")

// newScan starts a search in conversations. The latest active one must be the first.
func (x *index) newScan(ctx context.Context, q *query, isRanked bool, convs []*state.View) (_ *scan, err error) {
	s := &scan{
		ctx:        ctx,
		q:          q,
		isRanked:   isRanked,
		isThorough: isRanked,
		convs:      convs,
		snapshot:   x.db.NewSnapshot(),
		limits:     x.limits,
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.close())
		}
	}()
	documents := &pebble.IterOptions{LowerBound: []byte{tableDocument}, UpperBound: []byte{tableDocument + 1}}
	if s.documents.Iterator, err = s.snapshot.NewIter(documents); err != nil {
		return nil, err
	}
	if s.clauses, err = x.clauses(q); err != nil {
		return nil, err
	}
	s.needWords = isRanked || slices.ContainsFunc(q.phrases, func(p phrase) bool { return len(p) > 1 })
	if err = s.openLists(); err != nil {
		return nil, err
	}
	return s, nil
}

// openLists opens the lists with which the search begins. It sets isListed if they have all of the query.
func (s *scan) openLists() error {
	s.isListed = len(s.q.from) < 2
	for _, c := range s.clauses {
		l, err := s.listOf(c)
		if err != nil {
			return err
		}
		if l != nil {
			s.lists = append(s.lists, l)
		} else {
			s.isListed = false
		}
	}
	slices.SortStableFunc(s.lists, func(a, b list) int { return cmp.Compare(a.size(), b.size()) })
	return nil
}

func (s *scan) closeLists() (err error) {
	for _, l := range s.lists {
		err = errors.Join(err, l.close())
	}
	s.lists = nil
	return err
}

func (s *scan) close() error {
	err := s.closeLists()
	if s.documents.Iterator != nil {
		err = errors.Join(err, s.documents.Close())
	}
	return errors.Join(err, s.snapshot.Close())
}

// page returns at most limit hits after the one with a sort key, and whether more follow.
func (s *scan) page(after []byte, limit int) (hits []hit, more bool, err error) {
	s.after, s.limit = after, limit
	err = s.addConversations()
	if errors.Is(err, errManyDocuments) {
		s.isThorough = true
		if err = errors.Join(s.closeLists(), s.openLists()); err == nil {
			err = s.addConversations()
		}
	}
	if err != nil {
		return nil, false, err
	}
	if s.isRanked {
		slices.SortFunc(s.hits, func(a, b hit) int { return bytes.Compare(a.sortKey, b.sortKey) })
	}
	n := min(len(s.hits), limit)
	for i := range s.hits[:n] {
		h := &s.hits[i]
		d, err := s.document(h.conv, h.place())
		if err != nil {
			return nil, false, err
		}
		h.id = d.id
	}
	return s.hits[:n], len(s.hits) > n, nil
}

func (s *scan) addConversations() error {
	s.hits = nil
	for _, v := range s.convs {
		if s.canSkip(v) {
			break
		}
		if err := s.addConversation(v.ID); err != nil {
			return err
		}
	}
	return nil
}

// canSkip reports whether a conversation, and all that were active earlier, cannot change the page.
func (s *scan) canSkip(v *state.View) bool {
	if s.isRanked {
		return len(s.hits) >= maxRanked
	}
	return len(s.hits) > s.limit && bytes.Compare(timePrefix(v.Active.TS), s.hits[s.limit].sortKey[:6]) > 0
}

// addConversation adds the hits of a conversation, the latest first.
func (s *scan) addConversation(conv event.Conv) error {
	at := make([]byte, 0, placeBytes+1)
	if s.q.before > 0 {
		at = append(at, timePrefix(s.q.before-1)...)
	}
	if !s.isRanked && bytes.Compare(s.after, at) > 0 {
		at = append(at[:0], s.after[:placeBytes]...)
	}
	if len(s.lists) == 0 {
		return s.addDocuments(conv, at)
	}
	for i := 0; ; {
		if err := s.countRead(); err != nil {
			return err
		}
		place, err := s.lists[i].seek(conv, at)
		if err != nil || place == nil {
			return err
		}
		isSame := bytes.Equal(place, at)
		at = append(at[:0], place...)
		if i > 0 && !isSame {
			i = 0
			continue
		}
		i++
		if i < len(s.lists) {
			continue
		}
		if more, err := s.add(conv, at, nil); err != nil || !more {
			return err
		}
		at, i = append(at, 0), 0 // what follows this place
	}
}

// addDocuments adds the hits of a conversation without the help of lists.
func (s *scan) addDocuments(conv event.Conv, from []byte) error {
	all := documentKey(conv, nil)
	start := documentKey(conv, from)
	for ok := s.documents.seek(start); ok && bytes.HasPrefix(s.documents.Key(), all); ok = s.documents.next() {
		if err := s.countRead(); err != nil {
			return err
		}
		d, err := s.documents.document()
		if err != nil {
			return err
		}
		if more, err := s.add(conv, s.documents.Key()[len(all):], d); err != nil || !more {
			return err
		}
	}
	return s.documents.Error()
}

// countRead counts an entry of a list or a document that is read. It fails at maxReads, and soon after the end of the
// request.
func (s *scan) countRead() error {
	s.reads++
	if s.reads > maxReads {
		return errTooMany
	}
	if s.reads%1024 == 0 {
		return s.ctx.Err()
	}
	return nil
}

// add adds a message if it matches. Without a document, it is the present one of all lists. add reports whether later
// ones may belong to the page too.
func (s *scan) add(conv event.Conv, place []byte, d *document) (more bool, err error) {
	if s.q.since > 0 && bytes.Compare(place[:6], timePrefix(s.q.since)) > 0 {
		return false, nil
	}
	sortKey := append(append(make([]byte, 0, 1+placeBytes+len(conv)), place...), conv[:]...)
	if !s.isRanked {
		if len(s.hits) > s.limit && bytes.Compare(sortKey, s.hits[s.limit].sortKey) > 0 {
			return false, nil
		}
		if bytes.Compare(sortKey, s.after) <= 0 {
			return true, nil
		}
	}
	words, isMatch, err := s.match(conv, place, d)
	if err != nil || !isMatch {
		return true, err
	}
	if s.isRanked {
		sortKey = slices.Insert(sortKey, 0, s.q.rank(words))
		if bytes.Compare(sortKey, s.after) > 0 {
			s.hits = append(s.hits, hit{conv: conv, sortKey: sortKey})
		}
		return len(s.hits) < maxRanked, nil
	}
	i, _ := slices.BinarySearchFunc(s.hits, sortKey, func(h hit, sortKey []byte) int {
		return bytes.Compare(h.sortKey, sortKey)
	})
	s.hits = slices.Insert(s.hits, i, hit{conv: conv, sortKey: sortKey})
	s.hits = s.hits[:min(len(s.hits), s.limit+1)]
	return true, nil
}

// match reports whether a message matches, and returns its words as far as its rank depends on them.
func (s *scan) match(conv event.Conv, place []byte, d *document) (words []string, isMatch bool, err error) {
	if d == nil && s.isListed && !s.needWords {
		return nil, true, nil
	}
	if d == nil && s.isListed {
		s.words = s.words[:0]
		for _, l := range s.lists {
			if s.words, err = l.addWords(s.words); err != nil {
				return nil, false, err
			}
		}
		return s.words, s.q.matchesWords(s.words), nil
	}
	s.documentsRead++
	if s.documentsRead > s.limits.documents && !s.isThorough {
		return nil, false, errManyDocuments
	}
	if d == nil {
		if d, err = s.document(conv, place); err != nil {
			return nil, false, err
		}
	}
	return d.words, s.q.matches(d), nil
}

// document reads the document of a message that a list has.
func (s *scan) document(conv event.Conv, place []byte) (*document, error) {
	key := documentKey(conv, place)
	if s.documents.seek(key) && bytes.Equal(s.documents.Key(), key) {
		return s.documents.document()
	}
	return nil, cmp.Or(s.documents.Error(), errDamaged)
}
