package screen

import (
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

// fetchNearby fetches missing events close to the visible ones: the previous page, the next page, or the latest
// events if the user goes to the end.
func (m *model) fetchNearby() tea.Cmd {
	t := m.currentConversation()
	if t == nil || t.hasLeft || t.loading || !m.online {
		return nil
	}
	if t.window.isCut && t.scroll.follow {
		t.clear()
	}
	if !t.hasNewestPage {
		return m.fetchEarlier(t)
	}
	lines, height := m.lines(t), m.conversationHeight()
	top := t.scroll.top(lines, height)
	switch {
	case top < height && !t.hasFirstPage:
		return m.fetchEarlier(t)
	case t.window.isCut && top+2*height > len(lines):
		return m.fetchLater(t)
	}
	return nil
}

// fetchEarlier fetches the newest page of a conversation, or the page before the loaded events.
func (m *model) fetchEarlier(t *conversation) tea.Cmd {
	before := t.oldest
	return m.history(t, wire.History{Before: before}, func(page *wire.Page) {
		if t.oldest == before { // otherwise the events that follow the page were removed
			t.addEarlierPage(page.Events, page.More)
		}
	})
}

// fetchLater fetches the page after the loaded events.
func (m *model) fetchLater(t *conversation) tea.Cmd {
	after := t.window.upto
	return m.history(t, wire.History{After: after, Onward: true}, func(page *wire.Page) {
		if t.window.isCut && t.window.upto.Equal(after) {
			t.addLaterPage(page.Events, page.More)
		}
	})
}

// history fetches a page of a conversation, one at a time.
func (m *model) history(t *conversation, f wire.History, take func(*wire.Page)) tea.Cmd {
	t.loading = true
	f.Conv, f.Limit = t.conv, wire.DefaultPage
	return m.request(func(ctx context.Context) answerMsg {
		page, err := m.client.History(ctx, f)
		return func(m *model) tea.Cmd {
			if err == nil {
				t.loading = false
				take(page)
				m.people.want(namedIn(page.Events...)...)
				m.trim(t)
				return nil
			}
			var refusal *wire.Error
			if errors.As(err, &refusal) {
				m.showFailure("load messages in "+m.title(t.conv), err)
				if !refusal.Retryable() {
					t.loading, t.hasNewestPage, t.hasFirstPage = false, true, true
					return nil
				}
			}
			return tea.Tick(retryPage, func(time.Time) tea.Msg {
				return answerMsg(func(*model) tea.Cmd {
					t.loading = false // Update fetches again
					return nil
				})
			})
		}
	})
}

// fetchMemberCount requests the number of members of the open room after it has changed.
func (m *model) fetchMemberCount() tea.Cmd {
	t := m.currentConversation()
	if t == nil || !t.hasMemberChanges || t.hasLeft || t.counting || !m.online {
		return nil
	}
	t.hasMemberChanges, t.counting = false, true
	return m.request(func(ctx context.Context) answerMsg {
		about, err := m.client.Info(ctx, t.conv)
		return func(*model) tea.Cmd {
			t.counting = false
			if err == nil { // otherwise the old number stays until the next change
				t.info = about
			}
			return nil
		}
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
		return m.findNamed(ctx, what)
	}, failed)
}

// findNamed returns the conversation with an ID, or the direct conversation with a user.
func (m *model) findNamed(ctx context.Context, what string) (*wire.Conversation, error) {
	if conv, err := event.ParseConv(what); err == nil {
		return m.client.Info(ctx, conv)
	}
	return m.client.Create(ctx, wire.Create{Kind: event.ConvDM, Members: []string{what}, DisplayNames: true})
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
