package screen

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// maxReactionPages is how many further pages of a message's reactions are fetched, so that they don't displace the
// messages. An ellipsis stands for the rest.
const maxReactionPages = 5

// olderReactions says where the reactions that didn't come with their message continue.
type olderReactions struct {
	before event.ID // the oldest one that was fetched, if any
	pages  int      // how many were fetched
}

// noteMoreReactions records which messages of a page lack some of their reactions.
func (c *conversation) noteMoreReactions(page *wire.Page) {
	for _, id := range page.MoreReactions {
		var older olderReactions
		for _, e := range slices.Backward(page.Events) {
			if e.Kind == event.KindReaction && e.Ref == id {
				older.before = e.ID()
			}
		}
		c.moreReactions[id] = older
	}
}

// fetchReactions fetches a page of the reactions that a visible message lacks.
func (m *model) fetchReactions(c *conversation) tea.Cmd {
	lines, height := m.lines(c), m.conversationHeight()
	top := c.scroll.top(lines, height)
	for _, l := range lines[top:min(top+height, len(lines))] {
		if older, ok := c.moreReactions[l.id]; ok && older.pages < maxReactionPages {
			f := wire.History{Current: true, Reactions: l.id, Before: older.before, Limit: wire.MaxPage}
			return m.history(c, reactionPage, f, func(page *wire.Page) { c.addReactionPage(l.id, page) })
		}
	}
	return nil
}

// addReactionPage adds the next page of a message's reactions.
func (c *conversation) addReactionPage(id event.ID, page *wire.Page) {
	older, isLoaded := c.moreReactions[id]
	c.version++

	switch {
	case !isLoaded:
	case !page.Current: // the client has moved to a region that isn't upgraded
		c.moreReactions[id] = olderReactions{pages: maxReactionPages}
	case page.More && len(page.Events) > 0:
		c.addPaged(page.Events)
		c.moreReactions[id] = olderReactions{before: page.Events[0].ID(), pages: older.pages + 1}
	default:
		c.addPaged(page.Events)
		delete(c.moreReactions, id)
	}
}
