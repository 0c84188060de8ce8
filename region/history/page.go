package history

import (
	"cmp"
	"context"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// pager assembles one page from the commit log and its other sources.
type pager struct {
	*History

	src           sources
	keepsTrimmed  bool // it leaves the search for missing content to its caller
	hidesRooms    bool // a hidden room counts as deleted
	skipsMessages bool // it fills Page.Skipped instead of cutting a page of Query.Messages
}

// pageFunc reads a page of a conversation that exists.
type pageFunc func(pager, context.Context, shard.Shard, *state.View, Request) (Page, error)

// readPage returns q.Messages if there are any, and otherwise the result of read.
func (p pager) readPage(ctx context.Context, conv event.Conv, q Request, read pageFunc) (Page, error) {
	sh := p.shards.Of(conv)
	c, err := sh.Conversation(ctx, conv)
	if err != nil {
		return Page{}, err
	}
	awaitsRestore := p.awaitsRestore(ctx, conv, c, q)
	if awaitsRestore && len(q.AskedRegions) > 0 {
		return Page{}, p.errRestoring()
	}
	if c == nil && len(q.AskedRegions) > 0 {
		return pageOfLostConversation(ctx, sh, q)
	}

	isForUser := q.Member != "" || p.hidesRooms
	isDeleted := c != nil && (c.Settings.IsDeleted() || (c.Settings.IsHidden() && isForUser))
	if isDeleted && q.Member == "" {
		return Page{IsDeleted: true}, nil // an error would stop readers that go through all conversations
	}
	if c == nil || isDeleted {
		return Page{}, coded.Errorf(coded.NotFound, "conv: no such conversation")
	}

	if len(q.Messages) > 0 {
		read = pager.pageOfMessages
	}
	page, err := read(p, ctx, sh, c, q)
	if err == nil && q.Purpose == ForPerson {
		page, err = withoutGone(ctx, sh, c, page, len(q.Messages) > 0)
	}
	if awaitsRestore && len(q.Messages) == 0 {
		page = cutAtLoss(page, q.Query)
	}
	page.IsFromReplica = c.NeedsReplica && c.Head.Covers(q.Upto)
	page.HasWholeHistory = len(c.HistoryStart) == 0
	return page, err
}

// pageOfEvents returns consecutive events, with their content, changes and threads.
func (p pager) pageOfEvents(ctx context.Context, sh shard.Shard, c *state.View, q Request) (Page, error) {
	page, err := p.page(ctx, sh, c, q)
	if err == nil && !p.keepsTrimmed {
		page, err = p.src.resolveTrimmed(ctx, page, q.Query)
	}
	if err == nil && q.Select != state.AllEvents {
		page, err = p.addChanges(ctx, c, page, q.Query)
	}
	if err == nil && p.src.lacksContent() {
		page = cutAtTrimmed(page, q.Query)
	}
	if err == nil && q.CountReplies {
		page, err = addThreads(ctx, sh, c.ID, q.Member, page)
	}
	return page, err
}

// page merges the events that this region has with those below the history start, where the page needs them.
func (p pager) page(ctx context.Context, sh shard.Shard, c *state.View, q Request) (Page, error) {
	q, older, err := p.locate(ctx, sh, c, q)
	if err != nil {
		return Page{}, err
	}
	if older != nil && older.isOutOfReach() && !q.Before.IsZero() && q.BeforeAt.Origin == "" {
		return *older, nil
	}

	page, err := pageOfLog(ctx, sh, c.ID, q)
	if err != nil {
		return Page{}, err
	}
	if older != nil && older.isOutOfReach() && len(page.Events) == 0 {
		return *older, nil // no reply confirms that q.Thread is the root of its thread
	}

	p.src.expectEvents(beginsHere(c, page, q.Query))
	if page, err = p.src.fillPage(ctx, page, q.Query); err != nil {
		return Page{}, err
	}
	p.src.expectEvents(beginsHere(c, page, q.Query))
	if older == nil && !needsEarlier(c, q.Query, page) {
		return page, nil
	}

	if older == nil {
		below, err := p.src.pageBelowHistoryStart(ctx, c, q)
		if err != nil {
			return Page{}, err
		}
		older = &below
	}
	if older.isOutOfReach() {
		return cutAtHistoryStart(c, page, q.Query), nil
	}

	shareEvents([]Page{page, *older}) // a backfill may have lowered the history start since c was read
	return mergePages(*older, page, q.Query), nil
}

// locate sets q.BeforeAt, and replaces q.Thread with the root of its thread. If that takes a request to another region,
// older is that region's part of the page. What is out of reach stays as it is.
func (p pager) locate(
	ctx context.Context, sh shard.Shard, c *state.View, q Request,
) (_ Request, older *Page, _ error) {
	if !q.Before.IsZero() && q.BeforeAt.Origin == "" {
		before, err := sh.Event(ctx, c.ID, q.Before)
		switch {
		case err != nil:
			return q, nil, err
		case before != nil:
			q.BeforeAt = before.Place()
		case p.peers.IsStandalone() || c.HistoryStart.Get(q.Before.Origin) < q.Before.Seq:
			return q, nil, noSuchEvent("before", q.Before)
		default:
			page, err := p.src.pageBelowHistoryStart(ctx, c, q)
			if err != nil {
				return q, nil, err
			}
			older = &page
			q.BeforeAt = page.BeforeAt
		}
	}
	if q.Thread.IsZero() {
		return q, older, nil
	}

	root, err := threadOf(ctx, sh, c, q.Thread)
	if err != nil || !root.IsZero() {
		q.Thread = root
		return q, older, err
	}

	if older == nil {
		p.src.expectEvents(!q.Forward || !q.Before.IsZero()) // the later replies may be here
		page, err := p.src.pageBelowHistoryStart(ctx, c, q)
		if err != nil {
			return q, nil, err
		}
		older = &page
	}
	q.Thread = cmp.Or(older.Thread, q.Thread)
	return q, older, nil
}

// pageOfLog returns the commit log's part of a page, for a query that was located.
func pageOfLog(ctx context.Context, sh shard.Shard, conv event.Conv, q Request) (Page, error) {
	stored, err := sh.Page(ctx, conv, state.Query{
		Forward:      q.Forward,
		After:        q.After,
		Before:       q.BeforeAt,
		Upto:         q.Upto,
		Limit:        q.Limit,
		Bytes:        q.Bytes,
		Member:       q.Member,
		Thread:       q.Thread,
		CountReplies: q.CountReplies,
		Select:       q.Select,
		ReactionsTo:  q.ReactionsTo,
	})
	return Page{
		Events:   stored.Events,
		More:     stored.More,
		BeforeAt: q.BeforeAt,
		Thread:   q.Thread,
		Replies:  RepliesTo(stored.Events, stored.ReplyCounts),
	}, err
}

// noSuchEvent returns the error for a field of a request that names an event that does not exist.
func noSuchEvent(field string, id event.ID) error {
	return coded.Errorf(coded.NotFound, "%s", field+": no event "+id.String()+" in this conversation")
}

// threadOf returns the first event of the thread to which an event belongs, or the zero value if the event is below the
// history start.
func threadOf(ctx context.Context, sh shard.Shard, c *state.View, id event.ID) (event.ID, error) {
	e, err := sh.Event(ctx, c.ID, id)
	switch {
	case err != nil:
		return event.ID{}, err
	case e != nil && e.Kind == event.KindDup:
		return e.Ref, nil
	case e != nil:
		return cmp.Or(e.Root(), id), nil
	case c.HistoryStart.Get(id.Origin) < id.Seq:
		return event.ID{}, noSuchEvent("thread", id)
	}
	return event.ID{}, nil
}

// needsEarlier reports whether events below the history start may belong to a page of the events above it.
func needsEarlier(c *state.View, q Query, page Page) bool {
	if len(c.HistoryStart) == 0 || (q.Forward && q.After.Covers(c.HistoryStart)) {
		return false
	}
	if first := cmp.Or(q.Thread, q.ReactionsTo); c.HistoryStart.Get(first.Origin) < first.Seq {
		return false // replies and reactions are newer than their message
	}
	if q.Forward && page.BeforeAt.Stamp.Compare(c.HistoryStartStamp) > 0 {
		return false
	}

	// Nearly all events below the history start are older than those above it.
	return q.Forward || !page.More || page.Events[0].Stamp.Compare(c.HistoryStartStamp) <= 0
}

// pageBelowHistoryStart reads events below the history start.
func (h *History) pageBelowHistoryStart(ctx context.Context, c *state.View, q Request) (Page, error) {
	if q.LocalOnly || slices.Contains(q.AskedRegions, c.HistoryRegion) {
		return emptyPage(q)
	}
	if h.peers.IsStandalone() {
		return Page{}, shard.ErrUnavailable
	}

	q = h.belowHistoryStart(c, q)
	if h.peers.IsRemoved(c.HistoryRegion) {
		return h.pageFromAllRegions(ctx, c.ID, q)
	}
	return h.AskForPage(ctx, c.HistoryRegion, c.ID, q)
}

// belowHistoryStart returns the part of a query that goes to another region.
func (h *History) belowHistoryStart(c *state.View, q Request) Request {
	q.AskedRegions = append(slices.Clip(q.AskedRegions), h.name)
	if q.Upto == nil {
		q.Upto = c.HistoryStart
	} else {
		q.Upto = c.HistoryStart.Min(q.Upto)
	}
	return q
}

// mergePages merges two pages. An event that both have must be the same pointer. The events after the end of an
// incomplete page are unknown, so the result ends there at the latest.
func mergePages(a, b Page, q Query) Page {
	events := slices.Concat(a.Events, b.Events)
	slices.SortFunc(events, event.Order)
	events = slices.Compact(events)
	if !q.Forward {
		slices.Reverse(events)
	}

	end := len(events)
	cutEnd := -1
	for _, p := range []Page{a, b} {
		if !p.More || len(p.Events) == 0 {
			continue
		}
		last := p.Events[len(p.Events)-1]
		if !q.Forward {
			last = p.Events[0]
		}
		pageEnd := slices.Index(events, last) + 1
		end = min(end, pageEnd)
		if p.IsCut {
			cutEnd = pageEnd
		}
	}

	end = min(end, q.Limit)
	more := a.More || b.More || end < len(events)
	events = events[:end]
	if !q.Forward {
		slices.Reverse(events)
	}

	replies := make(map[event.ID]int, len(a.Replies)+len(b.Replies))
	for _, p := range []Page{a, b} {
		for id, n := range p.Replies {
			replies[id] = max(replies[id], n)
		}
	}

	merged := Page{
		Events:   events,
		More:     more,
		IsCut:    end == cutEnd,
		BeforeAt: b.BeforeAt,
		Thread:   b.Thread,
		Replies:  replies,
		Threads:  slices.Concat(a.Threads, b.Threads),
		Changes:  slices.Concat(a.Changes, b.Changes), // until addChanges sorts them out
	}
	return shorten(merged, q)
}

// RepliesTo returns a value for Page.Replies. counts[i] is the number of replies to events[i]. counts may be empty.
func RepliesTo(events []*event.Event, counts []uint32) map[event.ID]int {
	var replies map[event.ID]int
	for i, n := range counts[:min(len(counts), len(events))] {
		if n == 0 {
			continue
		}
		if replies == nil {
			replies = make(map[event.ID]int)
		}
		replies[events[i].ID()] = int(n)
	}
	return replies
}

// ReplyCounts is the inverse of RepliesTo.
func (p Page) ReplyCounts() []uint32 {
	if len(p.Replies) == 0 {
		return nil
	}
	counts := make([]uint32, len(p.Events))
	for i, e := range p.Events {
		counts[i] = uint32(p.Replies[e.ID()])
	}
	return counts
}
