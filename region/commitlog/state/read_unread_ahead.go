package state

import (
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A read mark has no gaps, so it can't cover a message while the user leaves an earlier one unread. A message that a
// badge counts is therefore also read once its thread's mark covers it. It is then read ahead.

// mayBeReadAhead reports whether a message is outside threads, and a badge may count it.
func (u *unreadCounter) mayBeReadAhead(m unreadMessage) bool {
	return !m.isInThread && (m.isMention || m.isForActive || u.c.kind == event.ConvDM)
}

// noteIfReadAhead reports whether its thread's mark covers a message, and then adds it to ReadAhead.
func (u *unreadCounter) noteIfReadAhead(id event.ID) (bool, error) {
	if !u.hasThreadMarks {
		return false, nil
	}
	if slices.Contains(u.unread.ReadAhead, id) {
		return true, nil
	}

	th, err := u.findThread(u.c.id, id)
	if err != nil {
		return false, err
	}
	if th.root != nil {
		u.limit.bytes -= len(th.root.Text) + len(th.root.Data)
	}

	m, err := u.threadMark(u.c.id, u.user, th)
	if err != nil {
		return false, err
	}
	if logpb.ToCursor(m.GetUpto()).Get(id.Origin) < id.Seq {
		return false, nil
	}

	u.unread.ReadAhead = append(u.unread.ReadAhead, id)
	return true, nil
}
