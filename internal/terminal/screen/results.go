package screen

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/internal/util/retry"
)

// results is a list of messages for a panel, such as pins.
type results struct {
	lines     func() []string // runs on the model's goroutine
	isPartial bool            // some messages are unavailable
}

// resultLoader loads results. It runs in a request, one at a time. Only a retry should wait for slow sources.
type resultLoader func(ctx context.Context, isRetry bool) (results, error)

// showResults shows the available results in a panel, and adds the others while that is open.
func (m *model) showResults(title string, load resultLoader) tea.Cmd {
	return m.request(func(ctx context.Context) answerMsg {
		found, err := load(ctx, false)
		if isUnavailable(err) {
			found.isPartial = true
			found.lines = func() []string { return []string{"These messages are temporarily unavailable."} }
		} else if err != nil {
			return errorAnswer(err)
		}

		return func(m *model) tea.Cmd {
			m.panel = &panel{kind: panelText, title: title, lines: found.lines()}
			if m.note.text == searchingNote {
				m.note = note{}
			}
			if !found.isPartial {
				return nil
			}
			return m.completeResults(m.panel, load, retry.New(firstRetry, longestRetry))
		}
	})
}

// completeResults loads a panel's results again, until they are complete or the panel is closed.
func (m *model) completeResults(p *panel, load resultLoader, delays *retry.Delays) tea.Cmd {
	reload := m.request(func(ctx context.Context) answerMsg {
		found, err := load(ctx, true)
		return func(m *model) tea.Cmd {
			m.isReloading = false
			switch {
			case isFinal(err):
				p.lines = []string{errorText(err)}
				return nil
			case err == nil:
				p.lines = found.lines()
				if !found.isPartial {
					return nil
				}
			}
			return m.completeResults(p, load, delays)
		}
	})

	return after(delays.NextBackOff(), func(m *model) tea.Cmd {
		switch {
		case m.panel != p:
			return nil
		case m.isReloading: // for a panel that was closed
			return m.completeResults(p, load, delays)
		}
		m.isReloading = true
		return reload
	})
}
