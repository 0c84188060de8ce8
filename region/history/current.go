package history

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// A page of entries is read like any other. Each region that it passes through then adds the changes that it has,
// because a message below a history start can be edited, deleted or reacted to above it.

// LastMessage returns a conversation's state.View.LastMessage from whichever region has it. It returns nil if there is
// none.
func (h *History) LastMessage(ctx context.Context, conv event.Conv, member string) (*event.Event, error) {
	// Read a few messages, because the history region may not know yet that the latest is deleted.
	page, err := h.Read(ctx, conv, Query{Select: state.RoomMessages, Limit: 3, Bytes: event.MaxText, Member: member})
	if err != nil {
		return nil, err
	}

	for i, e := range slices.Backward(page.Events) {
		if e.Kind != event.KindMessage || e.InThread || !e.HasContent() {
			continue
		}
		if edit := page.Changes[i].Edit; edit != nil {
			return e.WithEdit(edit), nil
		}
		return e, nil
	}
	if page.IsCut {
		return nil, ErrOutOfReach
	}
	return nil, nil
}

// addChanges sets page.Changes, which so far has only the changes from other regions, and shortens the page to q.Bytes.
func (p pager) addChanges(ctx context.Context, c *state.View, page Page, q Query) (Page, error) {
	if !q.ReactionsTo.IsZero() && len(c.HistoryStart) == 0 {
		// A reaction's only change is its deletion, and this log lists no deleted ones.
		page = shorten(page, q)
		for _, e := range page.Events {
			page.Changes = append(page.Changes, state.Changes{Of: e.ID()})
		}
		return page, nil
	}

	if err := replaceEvents(ctx, page.Changes, p.withOwnDeletions); err != nil {
		return Page{}, err
	}

	entries := slices.Clone(page.Events)
	if !q.Forward {
		slices.Reverse(entries)
	}

	var kept, next []state.Changes
	for size := 0; len(kept) < len(entries); next = next[1:] {
		i := len(kept)
		if len(next) == 0 {
			var err error
			if next, err = p.changesOf(ctx, c, entries[i:], page.Changes, q); err != nil {
				return Page{}, err
			}
		}

		entries[i], next[0] = applyLosses(entries[i], next[0])
		size += entries[i].Size() + next[0].Size()
		if q.Bytes > 0 && size > q.Bytes && i > 0 {
			page.More = true
			page.IsCut = false
			break
		}
		kept = append(kept, next[0])
	}

	page.Events = entries[:len(kept)]
	page.Changes = kept
	if !q.Forward {
		slices.Reverse(page.Events)
		slices.Reverse(page.Changes)
	}
	return page, nil
}

// applyLosses removes the content and the changes of an entry that is deleted, or whose current text is lost.
func applyLosses(e *event.Event, x state.Changes) (*event.Event, state.Changes) {
	switch {
	case x.IsDeleted && !e.ServerMade() && !e.IsRoomChange():
		e = e.Emptied()
	case x.Edit != nil && IsLost(x.Edit):
		e = lostEvent(e.Conv, e.ID(), e.Stamp)
	}

	if e.IsDeleted() || IsLost(e) || e.Kind == event.KindReaction {
		return e, state.Changes{Of: x.Of}
	}
	return e, x
}

// changesOf returns the changes of one or more leading entries, with their content. older has the changes from other
// regions.
func (p pager) changesOf(
	ctx context.Context, c *state.View, entries []*event.Event, older []state.Changes, q Query,
) ([]state.Changes, error) {
	all, err := p.shards.Of(c.ID).ChangesOf(ctx, c.ID, idsOf(entries), q.Upto, q.Member)
	if err != nil {
		return nil, err
	}
	if err := replaceEvents(ctx, all, p.src.withOwnContent); err != nil {
		return nil, err
	}

	for i := range all {
		for _, other := range older {
			if other.Of == all[i].Of {
				all[i] = mergeChanges(all[i], other)
			}
		}
	}

	if p.keepsTrimmed {
		return all, nil
	}
	return all, replaceEvents(ctx, all, func(ctx context.Context, events []*event.Event) ([]*event.Event, error) {
		page, err := p.src.resolveTrimmed(ctx, Page{Events: events}, Query{})
		return page.Events, err
	})
}

func idsOf(events []*event.Event) []event.ID {
	ids := make([]event.ID, len(events))
	for i, e := range events {
		ids[i] = e.ID()
	}
	return ids
}

// replaceEvents passes the events of some changes through a function that returns one event for each. It then drops the
// events that have turned out to be deleted, and the reactions that are lost or no longer fit.
func replaceEvents(
	ctx context.Context, all []state.Changes, replace func(context.Context, []*event.Event) ([]*event.Event, error),
) error {
	var events []*event.Event
	for _, x := range all {
		events = append(events, x.Content()...)
	}
	events, err := replace(ctx, events)
	if err != nil {
		return err
	}

	for i := range all {
		x := &all[i]
		if x.Edit != nil {
			x.Edit = events[0]
			events = events[1:]
			if x.Edit.IsDeleted() {
				x.Edit = nil
			}
		}

		x.Reactions, events = events[:len(x.Reactions)], events[len(x.Reactions):]
		x.Reactions = slices.DeleteFunc(x.Reactions, func(e *event.Event) bool { return e.IsDeleted() || IsLost(e) })
		fitting := shorten(Page{Events: x.Reactions, More: x.MoreReactions}, Query{Bytes: state.MaxReactionBytes})
		x.Reactions = fitting.Events
		x.MoreReactions = fitting.More
	}

	return nil
}

// mergeChanges combines what two regions know of an entry.
func mergeChanges(x, other state.Changes) state.Changes {
	if other.Edit != nil && (x.Edit == nil || event.Order(other.Edit, x.Edit) > 0) {
		x.Edit = other.Edit
	}

	x.Dups = slices.SortedFunc(slices.Values(slices.Concat(x.Dups, other.Dups)), event.Order)
	x.Dups = slices.CompactFunc(x.Dups, func(a, b *event.Event) bool { return a.ID() == b.ID() })

	pages := []Page{{Events: x.Reactions, More: x.MoreReactions}, {Events: other.Reactions, More: other.MoreReactions}}
	shareEvents(pages)

	merged := mergePages(pages[0], pages[1], Query{Limit: state.MaxReactions, Bytes: state.MaxReactionBytes})
	x.Reactions = merged.Events
	x.MoreReactions = merged.More
	return x
}
