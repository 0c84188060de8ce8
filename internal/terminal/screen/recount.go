package screen

import (
	"context"
	"errors"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
)

// maxRecounts is how many unread counts are requested at a time.
const maxRecounts = 4

// fetchUnreadCounts requests the unread counts that a list has cut short, or that a thread mark may have changed. It
// starts with direct conversations.
func (m *model) fetchUnreadCounts() tea.Cmd {
	if !m.online {
		return nil
	}

	var direct, rooms []*conversation
	for _, conv := range m.order {
		switch c := m.conversations[conv]; {
		case !c.isCountStale || c.isRecounting || c.hasLeft:
		case c.isDirect():
			direct = append(direct, c)
		default:
			rooms = append(rooms, c)
		}
	}

	due := slices.Concat(direct, rooms)
	var cmds []tea.Cmd
	for _, c := range due[:min(len(due), maxRecounts-m.recounts)] {
		cmds = append(cmds, m.recount(c))
	}
	return tea.Batch(cmds...)
}

// recount requests the unread count of a conversation.
func (m *model) recount(c *conversation) tea.Cmd {
	c.isCountStale, c.isRecounting = false, true
	m.recounts++

	return m.request(func(ctx context.Context) answerMsg {
		about, err := m.client.Info(ctx, c.conv)
		return func(m *model) tea.Cmd {
			refusal, isRefused := errors.AsType[*wire.Error](err)
			switch {
			case isRefused && refusal.Retryable():
				return recountLater(c, retryDelay(err))
			case err != nil && !isRefused:
				return recountLater(c, retryPage)
			case err == nil && !c.hasLeft:
				isStale := c.isCountStale // since the request
				c.describe(about)
				c.isCountStale = isStale // asking again would not count further
			}

			c.isRecounting = false
			m.recounts--
			return nil
		}
	})
}

// recountLater ends a failed recount after a delay. Update then requests it again.
func recountLater(c *conversation, delay time.Duration) tea.Cmd {
	return tea.Tick(delay, func(time.Time) tea.Msg {
		return answerMsg(func(m *model) tea.Cmd {
			c.isCountStale, c.isRecounting = true, false
			m.recounts--
			return nil
		})
	})
}
