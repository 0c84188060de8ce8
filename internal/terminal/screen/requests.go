package screen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/stall"
	"github.com/parley-chat/parley/region/event"
)

const (
	// requestTimeout is how long a request may go without progress.
	requestTimeout = 30 * time.Second
	// pingInterval is how often the round trip is measured.
	pingInterval = 15 * time.Second
	// awayAfter is the time without a key after which this user counts as away.
	awayAfter = 10 * time.Minute
	// retryPage is the delay before a page is requested again after an error.
	retryPage = 2 * time.Second
	// maxRepeats bounds the repeats of requestPatiently.
	maxRepeats = 10
)

// answerMsg applies an answer to the model.
type answerMsg func(*model) tea.Cmd

// request runs a request on its own goroutine. f returns the function that handles its answer.
func (m *model) request(f func(ctx context.Context) answerMsg) tea.Cmd {
	return func() tea.Msg {
		ctx, cancel := stall.WithTimeout(m.ctx, m.client, requestTimeout)
		defer cancel()
		return f(ctx)
	}
}

// requestPatiently is request for a read that nothing else would ask for again. f also returns the read's error. While
// that says that the server is busy, and there is a connection, f is repeated and its answer is dropped.
func (m *model) requestPatiently(f func(ctx context.Context) (answerMsg, error)) tea.Cmd {
	return m.requestRepeating(maxRepeats, f)
}

func (m *model) requestRepeating(repeats int, f func(ctx context.Context) (answerMsg, error)) tea.Cmd {
	return m.request(func(ctx context.Context) answerMsg {
		answer, err := f(ctx)
		refusal, isRefused := errors.AsType[*wire.Error](err)
		isBusy := isRefused && refusal.Retryable() && refusal.Reason == "" // a reason names an outage
		isTimeout := err != nil && ctx.Err() != nil                        // as after many rate limits
		if repeats == 0 || (!isBusy && !isTimeout) {
			return answer
		}

		again := func(m *model) tea.Cmd {
			if !m.online {
				return answer(m)
			}
			return m.requestRepeating(repeats-1, f)
		}
		return func(*model) tea.Cmd { return after(retryDelay(err), again) }
	})
}

// retryDelay returns how long to wait before repeating a request that has failed.
func retryDelay(err error) time.Duration { return max(retryPage, requestedDelay(err)) }

// requestedDelay returns the delay that a refusal asks for, or 0.
func requestedDelay(err error) time.Duration {
	if refusal, ok := errors.AsType[*wire.Error](err); ok {
		return time.Duration(refusal.RetryMS) * time.Millisecond
	}
	return 0
}

// after applies f to the model after a delay.
func after(delay time.Duration, f answerMsg) tea.Cmd {
	return tea.Tick(delay, func(time.Time) tea.Msg { return f })
}

// fetchNearby fetches missing events close to the visible ones: the previous page, the next page, or the latest
// events if the user goes to the end.
func (m *model) fetchNearby() tea.Cmd {
	c := m.currentConversation()
	if c == nil || c.hasLeft || c.loading || !m.online {
		return nil
	}
	if c.window.isCut && c.scroll.follow {
		c.clear()
	}
	if c.scroll.awaitsBacklog {
		return m.fetchBacklog(c)
	}

	lines, height := m.lines(c), m.conversationHeight()
	top := c.scroll.top(lines, height)
	if cmd := m.fetchLocal(c, top < height); cmd != nil {
		return cmd
	}
	if !c.hasNewestPage {
		return m.fetchEarlier(c)
	}

	isNearBoundary := top-height < c.layout.boundary && c.layout.boundary < top+2*height
	var cmd tea.Cmd // stays nil while an unavailable page waits for its retry
	if (top < height || isNearBoundary) && !c.hasFirstPage {
		cmd = m.fetchEarlier(c)
	}
	if cmd == nil && c.window.isCut && top+2*height > len(lines) {
		cmd = m.fetchLater(c)
	}
	if cmd == nil {
		cmd = m.fetchReactions(c)
	}
	return cmd
}

// fetchEarlier fetches the newest page of a conversation, or the page before the loaded events. It has messages in
// their current state.
func (m *model) fetchEarlier(c *conversation) tea.Cmd {
	before := c.oldest
	return m.history(c, earlierPage, wire.History{Before: before, Current: true}, func(page *wire.Page) {
		if c.oldest == before { // otherwise the events that follow the page were removed
			c.addEarlierPage(page.Events, page.More)
			c.setMissing(earlierPage, page.OlderUnavailable && !c.hasFirstPage)
			if page.OlderUnavailable && c.hasMoreToList() { // the unlisted messages are probably among them
				c.setMissing(unreadPage, true)
			}
			c.noteMoreReactions(page)
		}
	})
}

// fetchLater fetches the page after the loaded events. Outside a backlog it has raw events, because they may change
// loaded messages.
func (m *model) fetchLater(c *conversation) tea.Cmd {
	head := c.delivered
	f := wire.History{After: c.window.upto, Onward: true, Current: c.isInBacklog()}
	return m.history(c, laterPage, f, func(page *wire.Page) {
		switch {
		case !c.window.isCut || !c.window.upto.Equal(f.After):
			return
		case !page.Current:
			c.window.backlog = nil
			c.addLaterPage(page.Events, page.More)
		case c.isInBacklog():
			c.addBacklogPage(page, head)
		}
		c.setMissing(laterPage, page.NewerUnavailable)
	})
}

// history fetches a page of a conversation, one at a time apart from unavailable ones.
func (m *model) history(c *conversation, kind pageKind, f wire.History, take func(*wire.Page)) tea.Cmd {
	f.Conv, f.Limit = c.conv, cmp.Or(f.Limit, wire.DefaultPage)
	add := func(page *wire.Page) {
		take(page)
		m.learnFromPage(page)
		if c != m.currentConversation() || !c.scroll.follow { // otherwise the screen needs the page
			m.trim(c)
		}
	}
	if c.isMissing(kind) {
		return m.retryMissing(c, kind, f, add)
	}

	c.loading = true
	return m.request(func(ctx context.Context) answerMsg {
		page, err := m.client.History(ctx, f)
		return func(m *model) tea.Cmd {
			switch {
			case err == nil:
				c.loading = false
				add(page)
				return nil
			case isUnavailable(err):
				c.loading = false
				m.showMissing(c, kind)
				return nil
			}

			var refusal *wire.Error
			if errors.As(err, &refusal) {
				m.showFailure("load messages in "+m.title(c.conv), err)
				if !refusal.Retryable() {
					c.loading, c.hasNewestPage, c.hasFirstPage = false, true, true
					clear(c.moreReactions)
					return nil
				}
			}
			return tea.Tick(retryDelay(err), func(time.Time) tea.Msg {
				return answerMsg(func(*model) tea.Cmd {
					c.loading = false // Update fetches again
					return nil
				})
			})
		}
	})
}

// fetchMemberCount requests the number of members of the open room after it has changed.
func (m *model) fetchMemberCount() tea.Cmd {
	c := m.currentConversation()
	if c == nil || !c.hasMemberChanges || c.hasLeft || c.counting || !m.online {
		return nil
	}

	c.hasMemberChanges, c.counting = false, true
	return m.requestPatiently(func(ctx context.Context) (answerMsg, error) {
		about, err := m.client.Info(ctx, c.conv)
		return func(*model) tea.Cmd {
			c.counting = false
			if err == nil { // otherwise the old number stays until the next change
				c.info = about
			}
			return nil
		}, err
	})
}

// schedulePing measures the round trip at intervals.
func (m *model) schedulePing(wait time.Duration) tea.Cmd {
	return tea.Tick(wait, func(time.Time) tea.Msg {
		return answerMsg(func(m *model) tea.Cmd { return tea.Batch(m.schedulePing(pingInterval), m.ping()) })
	})
}

// ping measures the round trip, and reports whether the user is away.
func (m *model) ping() tea.Cmd {
	if !m.online {
		return nil
	}
	away := time.Since(m.lastKeyAt) > awayAfter
	return m.request(func(ctx context.Context) answerMsg {
		rtt, err := m.client.Ping(ctx, wire.Ping{Away: away})
		return func(m *model) tea.Cmd {
			if err == nil && m.online {
				m.rtt = max(rtt, time.Microsecond)
			}
			return nil
		}
	})
}

// openNamed opens a conversation by user or by ID. failed handles an error.
func (m *model) openNamed(what string, failed func(*model, error) tea.Cmd) tea.Cmd {
	return m.openFound(what, func(ctx context.Context) (*wire.Conversation, error) {
		return m.findNamed(ctx, what, failed)
	}, failed)
}

// findNamed returns the conversation with an ID, or the direct conversation with a user.
func (m *model) findNamed(
	ctx context.Context, what string, failed func(*model, error) tea.Cmd,
) (*wire.Conversation, error) {
	if conv, err := event.ParseConv(what); err == nil {
		return m.client.Info(ctx, conv)
	}
	return m.createByName(ctx, what, wire.Create{Kind: event.ConvDM, Members: []string{what}}, failed)
}

// openFound opens a conversation when the server has returned it. Keys that are pressed meanwhile belong to it.
func (m *model) openFound(
	what string, find func(context.Context) (*wire.Conversation, error), failed func(*model, error) tea.Cmd,
) tea.Cmd {
	p := &panel{kind: panelWaiting, title: "Opening " + oneLine(what) + "…"}
	m.panel = p

	return m.request(func(ctx context.Context) answerMsg {
		about, err := find(ctx)
		return func(m *model) tea.Cmd {
			given := m.panel != p // Esc was pressed
			if err != nil {
				if !given {
					m.panel = nil
					if m.offerMatches(err) || m.offerRooms(err) {
						return nil
					}
				}
				return failed(m, err)
			}

			m.updateConversation(about)
			if given {
				m.showNote("Added %s to your conversations.", m.title(about.ID))
				return m.watch()
			}

			cmds := []tea.Cmd{m.openConversation(about.ID), m.watch()}
			for _, k := range p.heldKeys {
				cmds = append(cmds, m.key(k))
			}
			return tea.Batch(cmds...)
		}
	})
}

func (m *model) showNote(format string, args ...any) {
	m.note = note{text: oneLine(fmt.Sprintf(format, args...))}
}
