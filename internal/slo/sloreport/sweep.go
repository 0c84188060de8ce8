package sloreport

import (
	"slices"
	"time"
)

// sweep finds the items that overlap each of a series of periods, without examining all items for each period.
type sweep[T any] struct {
	span    func(T) (start, end time.Time)
	pending []T // the earliest first
	active  []T
}

// newSweep returns a sweep over a copy of items.
func newSweep[T any](items []T, span func(T) (start, end time.Time)) *sweep[T] {
	byStart := func(a, b T) int {
		startOfA, _ := span(a)
		startOfB, _ := span(b)
		return startOfA.Compare(startOfB)
	}
	return &sweep[T]{span: span, pending: slices.SortedStableFunc(slices.Values(items), byStart)}
}

// during returns the items that overlap or touch a period, neither of whose ends may be earlier than in the previous
// call. The result is valid until the next call.
func (s *sweep[T]) during(from, to time.Time) []T {
	for len(s.pending) > 0 {
		if start, _ := s.span(s.pending[0]); start.After(to) {
			break
		}
		s.active = append(s.active, s.pending[0])
		s.pending = s.pending[1:]
	}

	s.active = slices.DeleteFunc(s.active, func(item T) bool {
		_, end := s.span(item)
		return end.Before(from)
	})
	return s.active
}
