package search

import (
	"bytes"
	"errors"
	"sort"

	"github.com/parley-chat/parley/region/event"
)

// waveGrowth is how many times more segments a wave has than the previous one.
const waveGrowth = 4

// addSegments adds the hits in the lists of clauses. It begins with the latest segment, and reads more and more of them
// at a time, until the page is settled.
func (s *scan) addSegments(clauses []clause) error {
	var segments []segment
	for _, g := range s.segments {
		if g.Latest >= s.q.since && g.Earliest < s.before && s.scope.filter.overlaps(g.LowTag, g.HighTag) {
			segments = append(segments, g)
		}
	}

	size := 1
	for {
		segments = segments[:sort.Search(len(segments), func(i int) bool { return s.isSettled(segments[i].Latest) })]
		if len(segments) == 0 {
			return nil
		}

		size = min(size, len(segments))
		w, err := s.loadWave(segments[:size], clauses)
		if errors.Is(err, errLargeWave) {
			size = max(1, size/waveGrowth)
			continue
		}
		if err != nil {
			return err
		}

		for i := range w.segments {
			if err := s.addSegment(w, &w.segments[i]); err != nil {
				return err
			}
		}

		segments = segments[size:]
		switch {
		case w.size == 0:
			size *= waveGrowth * waveGrowth
		case w.size*waveGrowth <= s.limits.occurrences:
			size *= waveGrowth
		}
	}
}

// addSegment adds the hits among the messages that all lists of a segment have, the latest first.
func (s *scan) addSegment(w *wave, l *loadedSegment) error {
	candidates, err := s.inPeriod(l.segment, l.lists[w.clauses-1])
	if err != nil {
		return err
	}
	isListed := w.clauses == len(s.clauses) && len(s.q.from) < 2 // or else only the documents tell what matches

	for i, o := range candidates {
		if s.isSettled(l.Latest) {
			break
		}
		isRepeated := i > 0 && candidates[i-1].ordinal == o.ordinal
		if isRepeated || s.scope.byTag[o.tag] == nil {
			continue
		}
		if err := s.countRead(); err != nil {
			return err
		}

		if isListed {
			err = s.addByLists(w, l, o.ordinal)
		} else {
			err = s.addByDocument(l, o.ordinal)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addByLists adds a message if the positions of its words match. It looks the message up only if it may be on the page.
func (s *scan) addByLists(w *wave, l *loadedSegment, ordinal uint32) (err error) {
	if s.current.words, err = w.wordsOf(s.current.words, l, ordinal); err != nil {
		return err
	}
	if !s.q.matchesWords(s.current.words) {
		return nil
	}

	rank := s.rank()
	if s.isRanked && len(s.after) > 0 && rank < s.after[0] {
		return nil
	}
	if s.isBeyondPage(rank, l.Latest) && l.isClean() { // in other segments, only its key tells whether it counts
		s.matches++
		return nil
	}

	key, err := s.advanceTo(l, ordinal)
	if err == nil {
		s.add(key, rank, event.ID{})
	}
	return err
}

// addByDocument adds a message if its document matches.
func (s *scan) addByDocument(l *loadedSegment, ordinal uint32) error {
	if err := s.countDocument(); err != nil {
		return err
	}
	key, err := s.advanceTo(l, ordinal)
	if err != nil || s.scope.find(key) == nil { // a removed message has no conversation
		return err
	}
	if err := s.readDocument(key.conv(), key.place()); err != nil {
		return err
	}

	if s.q.matches(&s.current) {
		s.add(key, s.rank(), s.current.id)
	}
	return nil
}

// advanceTo returns the key of a message, and notes that the rest of its segment is no later.
func (s *scan) advanceTo(l *loadedSegment, ordinal uint32) (*messageKey, error) {
	key, err := s.keyOf(l.Number, ordinal)
	if err == nil {
		l.Latest = timeOf(key.place())
	}
	return key, err
}

// keyOf returns the key of a message in a segment. It is valid until the next call.
func (s *scan) keyOf(segment, ordinal uint32) (*messageKey, error) {
	var keys []byte
	var err error
	if key := ordinalsKey(segment, ordinal); s.ordinals.Valid() && bytes.Equal(s.ordinals.Key(), key) {
		keys, err = s.ordinals.ValueAndErr()
	} else {
		keys, err = lookUp(s.ordinals, key)
	}
	if err != nil {
		return nil, err
	}
	return keyAt(keys, ordinal)
}

// inPeriod returns the part of a segment's list whose messages are from the period of the page.
func (s *scan) inPeriod(g segment, list []occurrence) (_ []occurrence, err error) {
	firstBefore := func(limit int64) int {
		return sort.Search(len(list), func(i int) bool {
			key, keyErr := s.keyOf(g.Number, list[i].ordinal)
			if keyErr != nil {
				err = keyErr
				return true
			}
			return timeOf(key.place()) < limit
		})
	}

	if g.Latest >= s.before {
		list = list[firstBefore(s.before):]
	}
	if g.Earliest < s.q.since {
		list = list[:firstBefore(s.q.since)]
	}
	return list, err
}
