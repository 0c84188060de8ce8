package screen

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// author is what a page has said about one of its senders.
type author struct {
	name    string
	namedAt time.Time
	conv    event.Conv
	written event.ID // one of their events, or zero
}

// authorIn returns what to keep of a page's author.
func authorIn(page *wire.Page, a wire.Author) author {
	kept := author{name: a.Name, namedAt: time.Now(), conv: page.Conv}
	for _, e := range page.Events {
		if e.From == a.User {
			kept.written = e.ID()
		}
	}
	return kept
}

// refreshAuthors checks, one at a time, the names that stand in for empty profiles and are older than the request for
// those. They may have been erased since.
func (m *model) refreshAuthors(profiles []wire.Profile) tea.Cmd {
	for i, x := range profiles {
		a := m.people.authors[x.User]
		if x.Name != "" || a.name == "" || !a.namedAt.Before(m.people.wantedAt[x.User]) {
			continue
		}
		c := m.conversations[a.conv]
		if c == nil || a.written.IsZero() {
			m.forgetAuthor(x.User)
			continue
		}

		// Unlike Message, After also finds notices, reactions and deleted messages.
		f := wire.History{Conv: a.conv, Onward: true, After: c.head.With(a.written.Origin, a.written.Seq-1), Limit: 1}
		return m.requestPatiently(func(ctx context.Context) (answerMsg, error) {
			page, err := m.client.History(ctx, f)
			return func(m *model) tea.Cmd {
				m.updateAuthor(x.User, page, err)
				return m.refreshAuthors(profiles[i+1:])
			}, err
		})
	}
	return nil
}

// updateAuthor takes the response to a request for one of a user's events. During an outage, the name stays.
func (m *model) updateAuthor(user string, page *wire.Page, err error) {
	if err != nil {
		if isFinal(err) {
			m.forgetAuthor(user)
		}
		return
	}

	if slices.ContainsFunc(page.Events, func(e *event.Event) bool { return e.From == user }) {
		m.learnFromPage(page)
	} else {
		m.forgetAuthor(user)
	}
}

// forgetAuthor drops a name that no page confirms anymore.
func (m *model) forgetAuthor(user string) {
	delete(m.people.authors, user)
	x := m.people.profiles[user]
	x.Name = ""
	m.learn(x)
}
