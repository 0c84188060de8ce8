package screen

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/region/event"
)

// The terminal has room for one list of messages, so it shows the replies that stay in their thread among the others,
// with a quote and a label. Its read marks cover them too.

// replyInThread makes the input a reply that stays in the thread of the chosen message.
func (m *model) replyInThread() tea.Cmd {
	r := m.chosenRow()
	cmd := m.writeAbout(event.KindMessage)
	if m.chosen.IsZero() && r != nil { // otherwise it can't be replied to
		m.setTarget(target{kind: event.KindMessage, id: r.ID(), inThread: true, hint: "In thread: " + m.excerpt(r)})
	}
	return cmd
}

// toggleFollow follows or unfollows the thread of the chosen message.
func (m *model) toggleFollow() tea.Cmd {
	r := m.chosenRow()
	if r == nil || r.Kind != event.KindMessage {
		m.showError(errNoMessageChosen)
		return nil
	}

	conv, id := r.Conv, r.ID()
	return m.request(func(ctx context.Context) answerMsg {
		state, err := m.client.Thread(ctx, conv, id)
		if err == nil {
			state, err = m.client.Follow(ctx, conv, id, !state.Following)
		}

		return func(m *model) tea.Cmd {
			switch {
			case err != nil:
				m.showError(err)
			case state.Following:
				m.showNote("You'll be notified of new replies in this thread.")
			default:
				m.showNote("You won't be notified of new replies in this thread.")
			}
			return nil
		}
	})
}
