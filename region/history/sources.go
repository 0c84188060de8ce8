package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// sources supply what a page needs besides this region's commit log. Where completeSources fail, reachableSources leave
// something out, and the pager cuts the page there.
type sources interface {
	// pageBelowHistoryStart returns an empty page with IsCut if it leaves those events out.
	pageBelowHistoryStart(ctx context.Context, c *state.View, q Request) (Page, error)
	// withOwnContent, fillPage and resolveTrimmed are as in History, but may leave events trimmed.
	withOwnContent(ctx context.Context, events []*event.Event) ([]*event.Event, error)
	fillPage(ctx context.Context, page Page, q Query) (Page, error)
	resolveTrimmed(ctx context.Context, page Page, q Query) (Page, error)
	// lacksContent reports whether one of those has left out content.
	lacksContent() bool
	// expectEvents says whether the page is likely to have events even if the next requests fail.
	expectEvents(hasEvents bool)
}

// completeSources leave nothing out.
type completeSources struct{ *History }

func (completeSources) lacksContent() bool { return false }
func (completeSources) expectEvents(bool)  {}

// withoutDatabase leaves trimmed events as they are.
type withoutDatabase struct{ completeSources }

// fillPage fails for a change of a room that can't be applied without its text, and that a snapshot doesn't replace.
// Only versions before 8 have trimmed those.
func (withoutDatabase) fillPage(_ context.Context, page Page, q Query) (Page, error) {
	for _, e := range page.Events {
		if e.Stored && e.IsRoomChange() && !IsNameOrTopic(e) {
			return Page{}, fmt.Errorf("%w: event %s of %s is only in the database",
				shard.ErrUnavailable, e.ID(), e.Conv)
		}
	}
	return shorten(page, q), nil
}

// IsNameOrTopic reports whether an event sets a room's name or topic.
func IsNameOrTopic(e *event.Event) bool {
	return e.Kind == event.KindRename || e.Kind == event.KindTopic
}

// isOutOfReach reports whether a page was cut before its first event.
func (p Page) isOutOfReach() bool { return p.IsCut && len(p.Events) == 0 }

// cutAt ends a page before the first event, in the direction of the query, for whose index isMissing returns true.
func cutAt(page Page, q Query, isMissing func(i int) bool) Page {
	inOrder := slices.All(page.Events)
	if !q.Forward {
		inOrder = slices.Backward(page.Events)
	}

	for i := range inOrder {
		if !isMissing(i) {
			continue
		}

		from, to := 0, i
		if !q.Forward {
			from, to = i+1, len(page.Events)
		}
		page.Events = page.Events[from:to]
		if len(page.Changes) > 0 {
			page.Changes = page.Changes[from:to]
		}
		page.More = true
		page.IsCut = true
		break
	}
	return page
}

// cutAtTrimmed ends a page before the first event that lacks its own content, or that of a change.
func cutAtTrimmed(page Page, q Query) Page {
	return cutAt(page, q, func(i int) bool {
		hasTrimmedChange := len(page.Changes) > 0 && slices.ContainsFunc(page.Changes[i].Content(), isTrimmed)
		return page.Events[i].Stored || hasTrimmedChange
	})
}

// cutAtHistoryStart ends a page of this region's events where one from below the history start could be next.
func cutAtHistoryStart(c *state.View, page Page, q Query) Page {
	if !needsEarlier(c, q, page) {
		return page
	}

	page.More = true
	page.IsCut = true
	return cutAt(page, q, func(i int) bool {
		return q.Forward || page.Events[i].Stamp.Compare(c.HistoryStartStamp) <= 0
	})
}

// beginsHere reports whether a page of this region's events needs no other source for its first event.
func beginsHere(c *state.View, page Page, q Query) bool {
	return !cutAtTrimmed(cutAtHistoryStart(c, page, q), q).isOutOfReach()
}
