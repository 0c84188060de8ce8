package simulation

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// checkReadable checks that, during a fault, a member can page back to every recent message of their region's replica,
// both by events and by messages. No page may pretend that the unreachable rest doesn't exist, or is lost.
func (r *run) checkReadable(ctx context.Context, s *session, name string, replica *stored) (all []Violation) {
	report := func(what, format string, args ...any) {
		all = append(all, s.violation(autonomous, what, "reads %s: %s", name, fmt.Sprintf(format, args...)))
	}
	mayHaveLosses := len(r.recoveries) > 0 || r.hasArisen(stakeLost) || r.hasArisen(stakeRolledBack)
	onlyUntrimmed := r.databases.isAnyDown() || slices.ContainsFunc(r.world.Regions, hasWrongDatabase) || mayHaveLosses
	recent := recentMessages(replica, onlyUntrimmed)

	for _, isCurrent := range []bool{false, true} {
		request := wire.History{Conv: replica.ID, Current: isCurrent, Limit: currentPageSize}
		events, err := s.pageBack(ctx, request)
		r.noteIf(err != nil && len(recent) > 0, stakeOutOfReach)

		var local []*event.Event
		var localErr error
		if err != nil {
			request.LocalOnly = true
			if len(events) > 0 {
				request.Before = events[0].ID()
			}
			local, localErr = s.pageBack(ctx, request)
		}

		for _, want := range recent {
			isRead := func(e *event.Event) bool { return e.ID() == want.ID() && e.HasContent() }
			isInLocalPage := isBehindOld(replica, want, onlyUntrimmed) && slices.ContainsFunc(local, isRead)
			if !slices.ContainsFunc(events, isRead) && !isInLocalPage {
				report("unreadable message", "no page has %s: %v", want.Key, errors.Join(err, localErr))
			}
		}
		if id := firstSkipped(events, replica.Head, err == nil); !isCurrent && !mayHaveLosses && !id.IsZero() {
			report("page with a hole", "the pages skip %s", id)
		}
	}

	page, err := s.History(ctx, wire.History{Conv: replica.ID, Onward: true, Limit: wire.MaxPage})
	isLost := func(e *event.Event) bool { return e.Kind == event.KindLost }
	if err == nil && !mayHaveLosses && slices.ContainsFunc(page.Events, isLost) {
		report("false loss", "got %.200q", describeEvents(page.Events))
	}
	return all
}

// recentMessages returns the standing messages of a replica. With onlyUntrimmed, they are also later than all that its
// commit log has trimmed of their origin. A message with a trimmed reaction or edit is old too: the log has kept it
// only for the list of conversations.
func recentMessages(replica *stored, onlyUntrimmed bool) (recent []*event.Event) {
	isOld := make(map[string]bool) // by origin
	hasOldChange := make(map[event.ID]bool)
	for _, e := range slices.Backward(replica.events) {
		if e.Stored && onlyUntrimmed {
			isOld[e.Origin] = true
			hasOldChange[e.Ref] = true
		}
		if !isOld[e.Origin] && !hasOldChange[e.ID()] && e.Kind == event.KindMessage && !e.IsDeleted() {
			recent = append(recent, e)
		}
	}
	return recent
}

// isBehindOld reports whether a page without holes may end before it gets to a recent message.
func isBehindOld(replica *stored, message *event.Event, onlyUntrimmed bool) bool {
	blocks := func(e *event.Event) bool { return e.Stored && onlyUntrimmed && event.Order(e, message) > 0 }
	return message.Stamp.Compare(replica.HistoryStartStamp) <= 0 || slices.ContainsFunc(replica.events, blocks)
}

// pageBack returns the events from the newest page back to the beginning, or to the first error. Like a released
// client, it takes an empty page for the beginning.
func (s *session) pageBack(ctx context.Context, request wire.History) (all []*event.Event, _ error) {
	for {
		page, err := s.History(ctx, request)
		if err != nil {
			return all, err
		}

		all = slices.Concat(page.Events, all)
		if !page.More || len(page.Events) == 0 {
			return all, nil
		}
		request.Before = page.Events[0].ID()
	}
}

// firstSkipped returns an event up to head that is missing after the first of the events from its origin or, with
// isWhole, anywhere. Otherwise it returns the zero value.
func firstSkipped(events []*event.Event, head event.Cursor, isWhole bool) event.ID {
	for _, p := range head {
		next := event.ID(p)
		for _, e := range slices.Backward(events) {
			if e.Origin != next.Origin || e.Seq > next.Seq {
				continue
			}
			if e.Seq < next.Seq {
				return next
			}
			next.Seq--
		}

		if isWhole && next.Seq > 0 {
			return next
		}
	}
	return event.ID{}
}
