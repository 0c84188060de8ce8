package screen

import (
	"math/rand/v2"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// maxReactionPages is how many further pages of a message's reactions are fetched, so that they don't displace the
// messages. An ellipsis stands for the rest.
const maxReactionPages = 5

// recountDelay is the longest wait before outdated totals are fetched again, for each person who has reacted. So a
// larger crowd doesn't send more requests per second.
const recountDelay = 4 * time.Millisecond

// olderReactions says where the reactions that didn't come with their message continue.
type olderReactions struct {
	before event.ID // the oldest one that was fetched, if any
	pages  int      // how many were fetched

	totals    *wire.ReactionTotals // if set, they are shown and no pages are fetched
	seen      event.Cursor         // the events that are no reason to fetch the totals again
	isWaiting bool                 // for the time to fetch the totals again
	isDue     bool                 // that time has come
}

// completeTotals returns a message's totals from a page, or nil if it has none or they leave something out.
func completeTotals(page *wire.Page, id event.ID) *wire.ReactionTotals {
	for _, totals := range page.ReactionTotals {
		if totals.Message == id && !totals.More {
			return &totals
		}
	}
	return nil
}

// applyTotals replaces the reactions of the rows that have totals.
func (c *conversation) applyTotals(rows []*row) {
	for _, r := range rows {
		older := c.moreReactions[r.ID()]
		if older.totals == nil {
			continue
		}

		loaded := r.reactions
		r.reactions = nil
		for _, count := range older.totals.Counts {
			x := reaction{text: count.Text, total: count.Count, mine: count.Mine}
			if i := slices.IndexFunc(loaded, func(y reaction) bool { return sameReaction(x.text, y.text) }); i >= 0 {
				x.text = loaded[i].text // with its variation selectors
			}
			r.reactions = append(r.reactions, x)
		}
	}
}

// refreshTotals fetches a message's totals again if later events may have changed them: at once after the user's own.
func (m *model) refreshTotals(c *conversation, id event.ID) tea.Cmd {
	older := c.moreReactions[id]
	var isOutdated, isOwn bool
	for _, e := range slices.Concat(c.events, c.window.changes) {
		if (e.Kind == event.KindReaction || e.Kind == event.KindDelete) && older.seen.Get(e.Origin) < e.Seq {
			isOutdated = true
			isOwn = isOwn || e.From == m.user
		}
	}

	if isOwn || older.isDue {
		return m.fetchTotals(c, id)
	}
	if !isOutdated || older.isWaiting {
		return nil
	}

	older.isWaiting = true
	c.moreReactions[id] = older
	people := 1
	for _, count := range older.totals.Counts {
		people = max(people, count.Count)
	}
	spread := rand.N(time.Duration(people) * recountDelay) //nolint:gosec // only jitter
	return tea.Tick(time.Second+spread, func(time.Time) tea.Msg {
		return answerMsg(func(*model) tea.Cmd {
			if older := c.moreReactions[id]; older.isWaiting {
				older.isDue = true // Update fetches them
				c.moreReactions[id] = older
			}
			return nil
		})
	})
}

// fetchTotals fetches a message's totals. If the server has none, its reactions are fetched next.
func (m *model) fetchTotals(c *conversation, id event.ID) tea.Cmd {
	var seen event.Cursor
	for _, e := range slices.Concat(c.events, c.window.changes) {
		if seen.Get(e.Origin) < e.Seq {
			seen = seen.With(e.Origin, e.Seq)
		}
	}

	f := wire.History{Current: true, Reactions: id, TotalsOnly: true, Limit: 1}
	return m.history(c, reactionPage, f, func(page *wire.Page) {
		if older, isLoaded := c.moreReactions[id]; isLoaded {
			c.moreReactions[id] = olderReactions{before: older.before, totals: completeTotals(page, id), seen: seen}
			c.version++
		}
	})
}

// removeReactions deletes reactions of the user's.
func (m *model) removeReactions(ids []event.ID) error {
	for _, id := range ids {
		if err := m.post(event.KindDelete, "", id); err != nil {
			return err
		}
	}
	return nil
}

// noteMoreReactions records which messages of a page lack some of their reactions.
func (c *conversation) noteMoreReactions(page *wire.Page) {
	for _, id := range page.MoreReactions {
		older := olderReactions{totals: completeTotals(page, id)}
		if older.totals != nil {
			older.seen = older.totals.Upto
		}
		for _, e := range slices.Backward(page.Events) {
			if e.Kind == event.KindReaction && e.Ref == id {
				older.before = e.ID()
			}
		}
		c.moreReactions[id] = older
		c.version++
	}
}

// fetchReactions fetches the totals or a page of the reactions that a visible message lacks.
func (m *model) fetchReactions(c *conversation) tea.Cmd {
	lines, height := m.lines(c), m.conversationHeight()
	top := c.scroll.top(lines, height)
	for _, l := range lines[top:min(top+height, len(lines))] {
		if older, ok := c.moreReactions[l.id]; older.totals != nil {
			if cmd := m.refreshTotals(c, l.id); cmd != nil {
				return cmd
			}
		} else if ok && older.pages < maxReactionPages {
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
	case page.More && len(page.Events) > 0:
		c.addPaged(page.Events)
		c.moreReactions[id] = olderReactions{before: page.Events[0].ID(), pages: older.pages + 1}
	default:
		c.addPaged(page.Events)
		delete(c.moreReactions, id)
	}
}
