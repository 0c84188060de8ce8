package screen

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/region/event"
)

// maxThreadMarks is how many messages after a conversation's read mark get a thread mark. Each costs a request, and the
// server keeps only 500.
const maxThreadMarks = 100

// threadMarks queues the marks with which this device reads messages ahead. They are sent one at a time.
type threadMarks struct {
	waiting   []threadMark
	isSending bool // the first one
}

// threadMark moves the mark of a message's thread over that message.
type threadMark struct {
	conv    event.Conv
	id      event.ID
	isReply bool
}

// readAhead queues thread marks for messages that were just seen behind skipped ones, the latest first.
func (m *model) readAhead(c *conversation, seen []event.ID) {
	for _, id := range slices.Backward(seen) {
		u := c.reading.find(id) // nil if the read mark covers it
		if u == nil || !c.hasBadge(u) || c.hidesUnseen(u) || c.reading.countThreadMarks() >= maxThreadMarks {
			continue
		}

		u.hasThreadMark = true
		m.threadMarks.waiting = append(m.threadMarks.waiting, threadMark{conv: c.conv, id: id, isReply: u.root != id})
	}
}

// hasBadge reports whether a thread mark would take an unread message out of other devices' badges.
func (c *conversation) hasBadge(u *unreadEvent) bool {
	return !u.isInThread && (u.isMention || c.isDirect())
}

// hidesUnseen reports whether a thread mark for u would also cover an unseen reply, or an unseen root with a badge.
func (c *conversation) hidesUnseen(u *unreadEvent) bool {
	return slices.ContainsFunc(c.reading.unread, func(x unreadEvent) bool {
		isCovered := x.root == u.root && x.Origin == u.Origin && x.seq < u.seq
		return isCovered && x.isUnseen && (x.id() != x.root || c.hasBadge(&x))
	})
}

// countThreadMarks returns the number of listed events for which a thread mark was queued.
func (r *reading) countThreadMarks() (n int) {
	for i := range r.unread {
		if r.unread[i].hasThreadMark {
			n++
		}
	}
	return n
}

// sendThreadMark sends the next thread mark that is still needed. It is repeated unless the server rejects it for good.
func (m *model) sendThreadMark() tea.Cmd {
	q := &m.threadMarks
	if q.isSending {
		return nil
	}
	q.waiting = slices.DeleteFunc(q.waiting, func(mark threadMark) bool {
		c := m.conversations[mark.conv]
		return c == nil || c.hasLeft || mark.id.Seq <= c.read.Get(mark.id.Origin)
	})
	if len(q.waiting) == 0 || !m.online {
		return nil
	}

	mark := q.waiting[0]
	q.isSending = true
	return m.request(func(ctx context.Context) answerMsg {
		err := mark.send(ctx, m.client)
		return func(*model) tea.Cmd {
			if err == nil || isFinal(err) {
				q.waiting, q.isSending = q.waiting[1:], false
				return nil
			}

			q.waiting = append(q.waiting[1:], mark) // so that an unavailable conversation holds back no other
			return after(retryDelay(err), func(*model) tea.Cmd {
				q.isSending = false // Update sends the next
				return nil
			})
		}
	})
}

// send sends the mark, unless its thread may have unread replies that the room's read mark has left out.
func (mark threadMark) send(ctx context.Context, client clientAPI) error {
	if mark.isReply {
		thread, err := client.Thread(ctx, mark.conv, mark.id)
		if err != nil || thread.More || thread.Incomplete || thread.Unread != thread.UnreadInRoom {
			return err
		}
	}

	_, err := client.MarkThread(ctx, mark.conv, mark.id, event.Cursor(nil).With(mark.id.Origin, mark.id.Seq))
	return err
}
