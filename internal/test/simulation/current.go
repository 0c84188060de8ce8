package simulation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// currentPageSize is small, so that most conversations take several pages.
const currentPageSize = 5

// observeCurrent compares a conversation's pages by messages with the fold of all its events. It reads outward from
// the middle: in the room, with or without the replies that stay in threads, and in the latest thread.
func (u reader) observeCurrent(ctx context.Context, c summarized) error {
	if u.isForScreens {
		return nil
	}

	events := withResolvedReferences(c.events)
	requests := []wire.History{{RoomOnly: len(events)%2 == 0}}
	for _, e := range slices.Backward(events) {
		if isStandingReply(e) {
			requests = append(requests, wire.History{Thread: e.Root()})
			break
		}
	}

	for _, request := range requests {
		want := fold(events, request)
		hasRoot := slices.ContainsFunc(want, func(e *event.Event) bool { return e.ID() == request.Thread })
		if len(want) == 0 || (!request.Thread.IsZero() && !hasRoot) {
			continue
		}

		request.Conv = c.ID
		have, err := u.readOutward(ctx, request, want[len(want)/2].ID())
		if err != nil {
			return fmt.Errorf("page by messages: %w", err)
		}

		f := fact{kind: "current state", room: c.name, name: u.Name, item: request.Thread.String()}
		u.sees(f, describeCurrent(have))
		u.counts(f, describeCurrent(want))
	}
	return nil
}

// readOutward returns the events of all pages by messages, starting around an event.
func (u reader) readOutward(ctx context.Context, request wire.History, start event.ID) ([]*event.Event, error) {
	request.Current = true
	request.Limit = currentPageSize

	var all []*event.Event
	next := request
	next.Around = start
	for hasOlder, hasNewer := true, true; hasOlder || hasNewer; {
		page, err := u.History(ctx, next)
		if err != nil {
			return nil, err
		}
		if !page.Current || len(page.Events) == 0 {
			return nil, fmt.Errorf("%+v: got a raw or empty page", next)
		}
		all = append(all, page.Events...)
		slices.SortFunc(all, event.Order)

		switch {
		case !next.Around.IsZero():
			hasOlder, hasNewer = page.More, page.Newer
		case hasOlder:
			hasOlder = page.More
		default:
			hasNewer = page.More
		}

		entries := slices.DeleteFunc(slices.Clone(all), isChange)
		next = request
		if hasOlder {
			next.Before = entries[0].ID()
		} else {
			next.Since = entries[len(entries)-1].ID()
		}
	}
	return all, nil
}

func isChange(e *event.Event) bool {
	return e.Kind == event.KindEdit || e.Kind == event.KindReaction || e.Kind == event.KindDup
}

func isStandingReply(e *event.Event) bool {
	return e.Kind == event.KindMessage && !e.Ref.IsZero() && e.HasContent()
}

// withResolvedReferences returns copies of events that refer to the first copy of a message, and not to its dups.
func withResolvedReferences(events []*event.Event) (resolved []*event.Event) {
	first := make(map[event.ID]event.ID)
	for _, e := range events {
		if e.Kind == event.KindDup {
			first[e.ID()] = e.Ref
		}
	}

	for _, e := range events {
		clone := *e
		clone.Ref = cmp.Or(first[e.Ref], e.Ref)
		clone.Thread = cmp.Or(first[e.Thread], e.Thread)
		resolved = append(resolved, &clone)
	}
	return resolved
}

// fold returns the events that still matter, among those that a request selects.
func fold(events []*event.Event, request wire.History) (kept []*event.Event) {
	hasReplies := make(map[event.ID]bool)
	latestEdit := make(map[event.ID]*event.Event)
	for _, e := range events {
		if isStandingReply(e) {
			hasReplies[e.Root()] = true
		}
		if e.Kind == event.KindEdit && e.HasContent() {
			latestEdit[e.Ref] = e
		}
	}

	isShown := make(map[event.ID]bool)
	for _, e := range events {
		isKept := e.HasContent()
		switch e.Kind {
		case event.KindDelete, event.KindLost:
			isKept = false
		case event.KindDup:
			isOriginal := func(x *event.Event) bool { return x.ID() == e.Ref && x.Kind == event.KindMessage }
			isKept = isShown[e.Ref] && slices.ContainsFunc(kept, isOriginal)
		case event.KindEdit:
			isKept = isShown[e.Ref] && latestEdit[e.Ref] == e
		case event.KindReaction:
			isKept = isKept && isShown[e.Ref]
		default:
			isInThread := request.Thread.IsZero() || request.Thread == cmp.Or(e.Root(), e.ID())
			isKept = (isKept || hasReplies[e.ID()]) && isInThread && (!e.InThread || !request.RoomOnly)
			isShown[e.ID()] = isKept && e.HasContent()
		}
		if isKept {
			kept = append(kept, e)
		}
	}
	return kept
}

// describeCurrent leaves out notices without text, because a client can't tell whether they were deleted.
func describeCurrent(events []*event.Event) string {
	var b strings.Builder
	for _, e := range events {
		if e.HasContent() || e.Kind == event.KindMessage || isChange(e) {
			fmt.Fprintf(&b, "%s %s to %s: %s; ", e.ID(), e.Kind, e.Ref, describeContent(e))
		}
	}
	return b.String()
}
