package screen

import "github.com/parley-chat/parley/region/event"

// scroll is the visible position in a conversation: its end, which follows new events, or a line of a message at the
// top, which stays in place.
type scroll struct {
	follow bool
	seek   bool // the position moves to the first unseen message, once that is loaded
	id     event.ID
	offset int // lines below the first line of id, or above it

	awaitsBacklog bool // the conversation is to open with the page around the read mark
}

// top returns the index of the first visible line.
func (s *scroll) top(lines []line, height int) int {
	last := max(len(lines)-height, 0)
	if s.follow {
		return last
	}
	for i, l := range lines {
		if l.id == s.id && !l.rule {
			return min(max(i+s.offset, 0), last)
		}
	}
	return 0 // the message was removed; the events above it are fetched again
}

// setTop scrolls to a line. At the end it follows new events, if the latest ones are loaded.
func (s *scroll) setTop(lines []line, height, top int, latest bool) {
	last := max(len(lines)-height, 0)
	if len(lines) == 0 || (latest && top >= last) {
		*s = scroll{follow: true}
		return
	}

	top = min(max(top, 0), last)
	// Lines below the last message are positioned relative to it.
	at := top
	for at > 0 && lines[at].id.IsZero() {
		at--
	}

	id := lines[at].id
	first := at
	for first > 0 && lines[first-1].id == id {
		first--
	}
	for first < len(lines)-1 && lines[first].rule {
		first++
	}

	*s = scroll{id: id, offset: top - first}
}

// reveal scrolls as little as necessary to show all lines of id, from the first one.
func (s *scroll) reveal(lines []line, height int, id event.ID, latest bool) {
	first, last := -1, -1
	for i, l := range lines {
		if l.id == id {
			if first < 0 {
				first = i
			}
			last = i
		}
	}
	if first < 0 {
		return
	}

	top := s.top(lines, height)
	switch {
	case first < top:
		s.setTop(lines, height, first, latest)
	case last >= top+height:
		s.setTop(lines, height, min(last-height+1, first), latest)
	}
}
