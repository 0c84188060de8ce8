package request

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// getCurrentHistory returns a page of messages in their current state, or of one message's reactions.
func getCurrentHistory(ctx context.Context, s *Session, f *wire.History) (wire.ServerFrame, error) {
	if f.TotalsOnly {
		return getReactionTotals(ctx, s, f)
	}

	q := historyQuery(s, f)
	q.ReactionsTo = f.Reactions
	q.Select = state.Entries
	if f.RoomOnly {
		q.Select = state.RoomEntries
	}

	p := &currentPage{
		Page: &wire.Page{Re: f.ID, Conv: f.Conv, Current: true, Replies: make(map[event.ID]int)},
		read: readerFor(s, f),
	}
	var err error
	switch {
	case !f.Around.IsZero():
		err = renameBefore(p.addAround(ctx, s, q, f.Around), "around")
	case !f.Since.IsZero():
		q.Forward = true
		q.Before = f.Since
		q.After = event.Cursor{event.Pos(f.Since)}
		p.More, err = p.add(ctx, s, q, wire.PageBytes)
		err = renameBefore(err, "since")
	default:
		p.More, err = p.add(ctx, s, q, wire.PageBytes)
	}
	if err != nil {
		return nil, err
	}

	if !f.LocalOnly {
		p.addTotals(ctx, s)
	}
	slices.SortFunc(p.Events, event.Order)
	return p.Page, nil
}

// renameBefore makes an error about history.Query.Before name the field of the request.
func renameBefore(err error, field string) error {
	if refused := (*coded.Error)(nil); errors.As(err, &refused) {
		if reason, ok := strings.CutPrefix(refused.Message, "before:"); ok {
			return coded.Errorf(refused.Code, "%s:%s", field, reason)
		}
	}
	return err
}

// currentPage is a response that is being filled with entries.
type currentPage struct {
	*wire.Page

	read    history.Reader // for the first entries
	entries int
	bytes   int // at least the size of the frame
}

// addAround adds a message and the entries after it, in half of the page, and then the entries before it.
func (p *currentPage) addAround(ctx context.Context, s *Session, q history.Query, message event.ID) (err error) {
	q.Before = message
	if e, err := s.Region.ShardOf(p.Conv).Event(ctx, p.Conv, message); err != nil {
		return err
	} else if e != nil && e.Kind == event.KindDup {
		q.Before = e.Ref
	}

	q.Bytes /= 2
	newer := q
	newer.Forward = true
	newer.Limit = (q.Limit + 1) / 2
	if p.Newer, err = p.add(ctx, s, newer, wire.PageBytes/2); err != nil {
		return err
	}

	q.Limit -= p.entries
	p.More, err = p.add(ctx, s, q, wire.PageBytes)
	return err
}

// add adds the entries that a query selects, until the page has maxBytes. It reports whether there are more.
func (p *currentPage) add(ctx context.Context, s *Session, q history.Query, maxBytes int) (more bool, err error) {
	limit := q.Limit
	q.Limit = cmp.Or(limit, 1) // to learn whether there are more
	read := p.read
	if p.entries > 0 {
		read = s.Region.History.ReadPromptly
	}

	page, err := read(ctx, p.Conv, q)
	if p.entries > 0 && errors.Is(err, history.ErrOutOfReach) {
		markUnavailable(p.Page, q.Forward)
		return true, nil
	}
	if err != nil {
		return false, err
	}

	threads := threadsByRoot(page)
	if selected := threads[page.Thread]; selected != nil {
		p.Threads = []*wire.Thread{selected}
		p.bytes += len(wire.AppendServer(nil, selected))
		clear(threads)
	}

	inOrder := slices.All(page.Events)
	if !q.Forward {
		inOrder = slices.Backward(page.Events)
	}
	for i, e := range inOrder {
		changes := page.Changes[i]
		part, size := p.partFor(e, changes, page.Replies, threads[e.ID()])
		isFull := p.bytes+size > maxBytes
		if limit == 0 || (isFull && p.entries > 0) {
			return true, nil
		}
		if isFull && len(changes.Reactions) > 0 {
			changes.Reactions = nil
			changes.MoreReactions = true
			part, size = p.partFor(e, changes, page.Replies, threads[e.ID()])
		}

		p.Events = append(p.Events, part.Events...)
		p.Threads = append(p.Threads, part.Threads...)
		p.MoreReactions = append(p.MoreReactions, part.MoreReactions...)
		p.Replies[e.ID()] = page.Replies[e.ID()]
		p.entries++
		p.bytes += size
	}

	if page.IsCut {
		markUnavailable(p.Page, q.Forward)
	}
	return page.More, nil
}

// partFor returns a page with only one entry, whose thread may be nil, and its size as a frame.
func (p *currentPage) partFor(
	e *event.Event, changes state.Changes, replies map[event.ID]int, thread *wire.Thread,
) (part *wire.Page, size int) {
	part = &wire.Page{Re: p.Re, Conv: p.Conv, Current: true, Newer: true, Replies: replies}
	part.Events = append([]*event.Event{e}, changes.Events()...)
	if thread != nil {
		part.Threads = []*wire.Thread{thread}
	}
	if changes.MoreReactions {
		part.MoreReactions = []event.ID{e.ID()}
	}
	return part, len(wire.AppendServer(nil, part))
}
