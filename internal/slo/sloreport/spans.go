package sloreport

import (
	"slices"
	"time"
)

// span is the time from start up to end, which may be forever.
type span struct{ start, end time.Time }

func (s span) contains(t time.Time) bool { return !t.Before(s.start) && t.Before(s.end) }

// spans is a set of times. Its spans are in order, and are neither empty nor adjacent. No method changes its receiver.
type spans []span

// union returns the time that lies in any of some spans.
func union(all ...span) spans {
	all = slices.DeleteFunc(slices.Clone(all), func(s span) bool { return !s.start.Before(s.end) })
	slices.SortFunc(all, func(a, b span) int { return a.start.Compare(b.start) })
	return spans(all).closeGaps(0)
}

// spansOf returns the time that some incidents cover.
func spansOf(incidents []Incident) spans {
	var all []span
	for _, i := range incidents {
		s := span{i.Start, forever}
		if i.End != nil {
			s.end = *i.End
		}
		all = append(all, s)
	}
	return union(all...)
}

// closeGaps merges the spans that are at most a certain time apart.
func (all spans) closeGaps(longest time.Duration) (closed spans) {
	for _, s := range all {
		if n := len(closed) - 1; n >= 0 && s.start.Sub(closed[n].end) <= longest {
			closed[n].end = later(closed[n].end, s.end)
		} else {
			closed = append(closed, s)
		}
	}
	return closed
}

// subtract returns the time that is not in others.
func (all spans) subtract(others spans) (rest spans) {
	for _, s := range all {
		for len(others) > 0 && !others[0].end.After(s.start) {
			others = others[1:]
		}

		for _, other := range others {
			if !other.start.Before(s.end) {
				break
			}
			if s.start.Before(other.start) {
				rest = append(rest, span{s.start, other.start})
			}
			s.start = other.end
		}
		if s.start.Before(s.end) {
			rest = append(rest, s)
		}
	}
	return rest
}

// within returns the time that lies in a period.
func (all spans) within(period span) (inside spans) {
	for _, s := range all {
		s = span{later(s.start, period.start), earlier(s.end, period.end)}
		if s.start.Before(s.end) {
			inside = append(inside, s)
		}
	}
	return inside
}

// widen moves both ends of each span outward, or inward if the margin is negative.
func (all spans) widen(margin time.Duration) spans {
	var widened []span
	for _, s := range all {
		widened = append(widened, span{s.start.Add(-margin), earlier(s.end.Add(margin), forever)})
	}
	return union(widened...)
}

// length returns the total time. No span may last forever.
func (all spans) length() (sum time.Duration) {
	for _, s := range all {
		sum += s.end.Sub(s.start)
	}
	return sum
}
