package screen

import (
	"context"
	"fmt"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
)

// showPins shows the pinned messages, the latest pinned first.
func (m *model) showPins([]string) (tea.Cmd, error) {
	c := m.currentConversation()
	if c == nil {
		return nil, errNoConversation
	}

	load := func(ctx context.Context, isRetry bool) (results, error) {
		f := wire.ListPins{Conv: c.conv, Limit: wire.MaxPage, SkipUnavailable: !isRetry}
		page, err := m.client.Pins(ctx, f)
		if err == nil && isRetry && page.More { // it may end before pins that are available
			f.SkipUnavailable = true
			page, err = m.client.Pins(ctx, f)
		}
		if err != nil {
			return results{}, err
		}

		if c.conv.IsEncrypted() {
			page.Events = m.openSummaries(ctx, c.conv, page.Events)
		}
		profiles := m.fetchNamed(ctx, namedIn(page.Events...))
		return results{isPartial: len(page.Skipped) > 0, lines: func() []string {
			m.learn(profiles...)
			return m.pinLines(page)
		}}, nil
	}
	return m.showResults("Pinned messages in "+m.title(c.conv), load), nil
}

// pinLines returns the lines for a page of pins.
func (m *model) pinLines(page *wire.Page) (lines []string) {
	for _, e := range page.Events {
		lines = append(lines, m.listLine(e, ""))
	}

	switch n := len(page.Skipped); {
	case n == 1:
		return append(lines, "1 pinned message is temporarily unavailable.")
	case n > 1:
		return append(lines, fmt.Sprintf("%d pinned messages are temporarily unavailable.", n))
	case len(lines) == 0:
		return []string{"No pinned messages"}
	}
	return lines
}
