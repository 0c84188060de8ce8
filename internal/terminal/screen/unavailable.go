package screen

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

// Old messages can be unavailable while another region or the database is down. The screen says where they are missing,
// and asks for them again while that place is in view.

const (
	// maxRetries is how many requests for unavailable pages run at a time. Each can hold one of the session's 8 request
	// slots for slowestFailure, and other reads wait when all are taken.
	maxRetries = 2
	// slowestFailure is how long a server waits for a silent region or database.
	slowestFailure = 10 * time.Second
	// firstRetry is the delay after the first failed retry. It doubles up to longestRetry.
	firstRetry, longestRetry = 500 * time.Millisecond, 8 * time.Second

	unreadUnavailable = "Some unread messages are temporarily unavailable."
)

// pageKind says what a page is needed for. An unavailable page of one kind doesn't hold up the others.
type pageKind int

const (
	earlierPage pageKind = iota
	laterPage
	reactionPage
	unreadPage
)

// missingPage is the state of retrying an unavailable page.
type missingPage struct {
	delays    *retry.Delays
	isWaiting bool // for a response, or for the next attempt
	hasFailed bool // a retry has failed, so the source isn't merely slow

	oldestLocal   event.ID // where the pages of fetchLocal continue
	isLocalPaused bool     // such a page is being loaded, or there are no more
}

func isUnavailable(err error) bool { return errors.Is(err, &wire.Error{Code: wire.CodeUnavailable}) }

// isMissing reports whether the next page of a kind is unavailable.
func (c *conversation) isMissing(kind pageKind) bool { return c.missing[kind] != nil }

// setMissing records whether the next page of a kind is unavailable. The response to an earlier retry is then ignored.
func (c *conversation) setMissing(kind pageKind, isMissing bool) {
	delete(c.missing, kind)
	if isMissing {
		c.missing[kind] = &missingPage{delays: retry.New(firstRetry, longestRetry)}
	}
	c.version++
}

// showMissing records that a page is unavailable. If the user waits at its end of the lines, it reveals the notice.
func (m *model) showMissing(c *conversation, kind pageKind) {
	if kind == laterPage && !c.window.isCut { // the user has left the window
		return
	}

	before, height := len(m.lines(c)), m.conversationHeight()
	top := c.scroll.top(m.lines(c), height)
	c.setMissing(kind, true)

	switch added := len(m.lines(c)) - before; {
	case c != m.currentConversation() || c.scroll.follow:
	case kind == earlierPage && top == 0:
		m.scrollBy(-added)
	case kind == laterPage && top+height >= before:
		m.scrollBy(added)
	}
}

// retryMissing requests an unavailable page again. It returns nil if that isn't due.
func (m *model) retryMissing(c *conversation, kind pageKind, f wire.History, take func(*wire.Page)) tea.Cmd {
	missing := c.missing[kind]
	if missing.isWaiting || m.retries >= maxRetries {
		return nil
	}

	missing.isWaiting = true
	m.retries++
	return m.request(func(ctx context.Context) answerMsg {
		page, err := m.client.History(ctx, f)
		return func(m *model) tea.Cmd {
			m.retries--
			switch {
			case c.missing[kind] != missing:
			case err == nil:
				c.setMissing(kind, false)
				take(page)
			case isFinal(err):
				c.setMissing(kind, false) // the next, ordinary request reports it
			default:
				missing.hasFailed = true
				return after(max(missing.delays.NextBackOff(), requestedDelay(err)), func(*model) tea.Cmd {
					missing.isWaiting = false // Update fetches again
					return nil
				})
			}
			return nil
		}
	})
}

// fetchLocal fetches a page of the messages that the region has beyond an unavailable earlier page. Those arrived late,
// which takes several origins. After the first page, it waits until the user is near the top.
func (m *model) fetchLocal(c *conversation, isNearTop bool) tea.Cmd {
	missing := c.missing[earlierPage]
	if missing == nil || missing.isLocalPaused || len(c.head) < 2 {
		return nil
	}
	if !missing.oldestLocal.IsZero() && !isNearTop {
		return nil
	}

	missing.isLocalPaused = true
	f := wire.History{Conv: c.conv, Before: cmp.Or(missing.oldestLocal, c.oldest), Current: true, LocalOnly: true}
	f.Limit = wire.DefaultPage
	return m.request(func(ctx context.Context) answerMsg {
		page, err := m.client.History(ctx, f)
		return func(m *model) tea.Cmd {
			if err != nil {
				return after(longestRetry, func(*model) tea.Cmd {
					missing.isLocalPaused = false
					return nil
				})
			}

			if c.missing[earlierPage] == missing && len(page.Events) > 0 {
				missing.oldestLocal = page.Events[0].ID()
				missing.isLocalPaused = !page.More
				c.addPaged(page.Events)
				m.learnFromPage(page)
			}
			return nil
		}
	})
}

// keepsFailing reports whether the next page of a kind was unavailable on a retry too.
func (c *conversation) keepsFailing(kind pageKind) bool {
	return c.isMissing(kind) && c.missing[kind].hasFailed
}

// firstPagedRow returns the index of the row before which the next earlier page belongs, or the number of rows. The
// rows above it have arrived late, or before a stall.
func (c *conversation) firstPagedRow() int {
	isPaged := func(r *row) bool { return c.stalledAfter.Before(r.Place()) }
	if i := slices.IndexFunc(c.events, func(e *event.Event) bool { return e.ID() == c.oldest }); i >= 0 {
		isPaged = func(r *row) bool { return !r.Place().Before(c.events[i].Place()) }
	}

	if i := slices.IndexFunc(c.rows(), isPaged); i >= 0 {
		return i
	}
	return len(c.rows())
}

// addPageBoundary records that the next earlier page belongs after the lines so far, and says so if it is unavailable.
// next is the following row, if any.
func (m *model) addPageBoundary(c *conversation, next event.ID) {
	c.layout.boundary = len(c.layout.lines)
	switch {
	case !c.isMissing(earlierPage):
	case c.layout.boundary == 0:
		m.addNotice(c, "Older messages are temporarily unavailable.", next)
	default:
		m.addNotice(c, "Some messages are temporarily unavailable.", next)
	}
}

// addNotice adds a text to the lines of a conversation. next is the following row, if any.
func (m *model) addNotice(c *conversation, text string, next event.ID) {
	for _, part := range m.cells.wrap(text, m.conversationWidth()-1) {
		notice := line{text: " " + m.styles.mark.Render(part), id: next, rule: !next.IsZero()}
		c.layout.lines = append(c.layout.lines, notice)
	}
}
