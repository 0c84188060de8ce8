package screen

import (
	"context"
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/stall"
	"github.com/parley-chat/parley/region/event"
)

// A backlog is a long run of unread messages, none of which is late. Its conversation opens with the page around the
// read mark. Later messages are loaded and listed as the user scrolls to them.

// minBacklog is how many unread messages may not fit into the newest page, with a screen of read ones.
const minBacklog = wire.DefaultPage / 2

// backlogTimeout is how long the newest page waits for a backlog that makes no progress, and may be unavailable.
const backlogTimeout = 1500 * time.Millisecond

// isInBacklog reports whether the loaded events end within a backlog.
func (c *conversation) isInBacklog() bool { return c.window.backlog != nil }

// awaitsBacklog reports whether the page around the read mark is about to replace the loaded events.
func (m *model) awaitsBacklog(c *conversation) bool { return c.scroll.awaitsBacklog && m.online }

// isMarkLoaded reports whether the loaded pages reach back to the read mark.
func (c *conversation) isMarkLoaded() bool {
	return c.hasFirstPage || (c.hasNewestPage && c.oldest.Seq <= c.read.Get(c.oldest.Origin))
}

// fetchBacklog loads the page around the read mark. If there is none, the conversation opens from its newest page.
func (m *model) fetchBacklog(c *conversation) tea.Cmd {
	if c.isStalled || c.isMissing(unreadPage) || time.Since(m.backlogGivenUpAt) < slowestFailure {
		c.scroll.awaitsBacklog = false // the request would only take another of the session's slots
		return m.fetchNearby()
	}

	c.loading = true
	read, head := c.read, c.delivered
	timeout := backlogTimeout + m.rtt
	return m.request(func(ctx context.Context) answerMsg {
		ctx, cancel := stall.WithTimeout(ctx, m.client, timeout)
		defer cancel()
		page := m.pageAroundMark(ctx, c.conv, read)
		isGivenUp := errors.Is(ctx.Err(), context.DeadlineExceeded)

		return func(m *model) tea.Cmd {
			if isGivenUp {
				m.backlogGivenUpAt = time.Now()
			}

			isWanted := c.scroll.awaitsBacklog && c == m.currentConversation()
			c.loading, c.scroll.awaitsBacklog = false, false
			if !isWanted || page == nil || c.isOvertakenBy(page) {
				return nil
			}

			c.openBacklog(page, eventWindow{isCut: true, upto: read, backlog: head, limit: m.maxOpenEvents / 2})
			m.learnFromPage(page)
			return nil
		}
	})
}

// pageAroundMark returns the messages around a read mark. It returns nil if an unread event sorts before a read one,
// if unread messages are unavailable, or if a request fails. It runs in a request.
func (m *model) pageAroundMark(ctx context.Context, conv event.Conv, read event.Cursor) *wire.Page {
	f := wire.History{Conv: conv, Current: true, Onward: len(read) == 0, Limit: wire.MaxPage}
	if !f.Onward {
		f.Around = m.findLastRead(ctx, conv, read)
		if f.Around.IsZero() {
			return nil
		}
	}

	page, err := m.client.History(ctx, f)
	if err != nil || len(page.Events) == 0 || page.NewerUnavailable {
		return nil
	}
	if f.Onward {
		page.More, page.Newer = false, page.More
	}
	return page
}

// findLastRead returns the last read event if all unread ones follow it, or else the zero ID. It asks for each origin's
// last read event: an unread one that sorts earlier would displace one of them from the page.
func (m *model) findLastRead(ctx context.Context, conv event.Conv, read event.Cursor) event.ID {
	f := wire.History{Conv: conv, Onward: true, Limit: len(read)}
	for _, at := range read {
		f.After = f.After.With(at.Origin, at.Seq-1)
	}

	page, err := m.client.History(ctx, f)
	isUnread := func(e *event.Event) bool { return e.Seq > read.Get(e.Origin) }
	if err != nil || len(page.Events) < len(read) || slices.ContainsFunc(page.Events, isUnread) {
		return event.ID{}
	}

	last := page.Events[len(page.Events)-1]
	if last.Kind == event.KindDup { // the page would be around its message, which may be much earlier
		return event.ID{}
	}
	return last.ID()
}

// isOvertakenBy reports whether a page has messages that weren't delivered yet. Late ones may then precede the page.
func (c *conversation) isOvertakenBy(page *wire.Page) bool {
	return slices.ContainsFunc(page.Events, func(e *event.Event) bool {
		return !comesWithMessage(e) && e.Seq > c.delivered.Get(e.Origin)
	})
}

// openBacklog replaces the loaded events with the page around the read mark, and seeks the first unseen message.
func (c *conversation) openBacklog(page *wire.Page, window eventWindow) {
	held := c.events // they may have arrived during the request
	c.keepCounting(held)
	c.clear()
	c.window = window

	later := *page
	later.More = page.Newer
	c.addBacklogPage(&later, window.backlog)
	c.addEarlierPage(page.Events[:1], page.More)
	c.setMissing(earlierPage, page.OlderUnavailable && !c.hasFirstPage)
	c.addPaged(held)
	c.scroll.seek = true
}

// addBacklogPage loads and lists the next messages of a backlog. head covers what was delivered before the request.
func (c *conversation) addBacklogPage(page *wire.Page, head event.Cursor) {
	if !page.More {
		c.window.upto = c.window.upto.Max(head) // the page leaves out what no longer matters
	}

	c.addLaterPage(slices.DeleteFunc(slices.Clone(page.Events), comesWithMessage), page.More)
	c.addPaged(page.Events)
	c.addUnreadPage(page, head)
	c.noteMoreReactions(page)
}

// countDown subtracts the loaded messages that a new read mark covers from the server's count. Within a backlog, the
// list of unread events is incomplete.
func (c *conversation) countDown(mark event.Cursor) {
	if !c.isInBacklog() || !c.hasServerCount() || !c.window.upto.Covers(mark) {
		return
	}

	c.keepCounting(c.events) // which makes c.info a copy
	c.info.Read = c.read.Max(mark)
	if c.info.Unread.More {
		return // the server has counted only the latest messages
	}

	for _, e := range c.events {
		isPassed := e.Seq > c.read.Get(e.Origin) && e.Seq <= mark.Get(e.Origin)
		isCounted := e.From != c.me && e.CountsAsUnread() && e.HasContent() && !c.isLeftOut(e.ID())
		if isPassed && isCounted {
			c.info.Unread.Messages--
		}
	}
}

// skipBacklog marks the rest of a backlog as read, unless it is unavailable, or a listed message has yet to be seen.
func (m *model) skipBacklog(c *conversation) {
	isPart := func(u *unreadEvent) bool { return u.seq <= c.window.backlog.Get(u.Origin) }
	if !c.isMissing(laterPage) && !slices.ContainsFunc(c.reading.unseen(), isPart) {
		m.setReadMark(c, c.window.backlog)
	}
}
