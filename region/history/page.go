package history

import (
	"cmp"
	"context"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Query selects a page of a conversation.
type Query struct {
	// Forward selects the oldest events that After does not cover, from Before on if that is set. Otherwise the page
	// has the newest events before Before, or the newest of all if Before is zero.
	Forward  bool
	After    event.Cursor
	Before   event.ID
	BeforeAt event.Place  // the place of Before, if it is known already
	Upto     event.Cursor // selects only events that this cursor covers; nil selects all
	Limit    int          // maximum number of events
	Bytes    int          // maximum size, but a page may have one larger event; 0 means no limit
	Member   string       // the user who asks. The query fails if they are not a member; "" for no check
	// IsForPerson makes a hidden room count as deleted, as Member does. Other regions and the database still read it.
	IsForPerson bool

	Thread       event.ID // selects only the events of the thread to which this event belongs
	CountReplies bool     // sets Page.Replies and Page.Threads

	// Select pages by entries, and sets Page.Changes. It needs HasCurrentState.
	Select state.Selection
	// ReactionsTo makes a backward query with Select return the standing reactions to an event instead.
	ReactionsTo event.ID

	// Messages selects these messages instead, in this order and with their latest text. Deleted ones are left out. Of
	// the other fields only Limit (0 means no limit), Bytes, Member, AskedRegions and LocalOnly apply.
	Messages []event.ID

	// AskedRegions are the regions through which this query has passed. None of them is asked again for events that
	// are missing here. With LocalOnly, no region is asked for such events.
	AskedRegions []string
	LocalOnly    bool
	// AllowsTrimmed returns an event with Stored set if its content is missing from the database of the region that has
	// the event. No other region is asked for the content: FindMissing does that.
	AllowsTrimmed bool
	// Wanted lists the events of a forward page whose content another region is looking for.
	Wanted []event.ID
}

// Page is the result of a Query: events in order, the oldest first.
type Page struct {
	Events   []*event.Event
	More     bool        // there are further events in the direction of the query
	BeforeAt event.Place // the place of Query.Before
	Thread   event.ID    // the first event of the thread that Query.Thread selects
	// Replies has the number of replies to each event, by its ID. Events without replies are missing. The region that
	// counts may not have received the latest replies yet.
	Replies map[event.ID]int
	// Threads describes the threads of those events and of Thread, as Query.Member sees them.
	Threads []*logpb.ThreadView
	// Changes has the changes of each of Events, in the same order, if the query selects entries.
	Changes []state.Changes
	// IsDeleted means that the page is empty because the room was deleted. Only this region's pages say so.
	IsDeleted bool
	// IsCut means that the next event is out of reach, and implies More. History.Page never cuts a page.
	IsCut bool
	// Skipped lists those of Query.Messages that History.ReadPromptly has left out, because they are out of reach.
	Skipped []event.ID
	// IsFromReplica means that the region considers its replica current, and that its heads cover Query.Upto.
	IsFromReplica bool
}

// pager assembles one page from the commit log and its other sources.
type pager struct {
	*History

	src           sources
	skipsMessages bool // it fills Page.Skipped instead of cutting a page of Query.Messages
}

// Page returns a page of a conversation, or fails if any part of it is unavailable. Events below the history start are
// read through the history region. A forward page for this region has an event without content for each lost event.
func (h *History) Page(ctx context.Context, conv event.Conv, q Query) (Page, error) {
	p := pager{History: h, src: completeSources{h}}
	page, err := p.readPage(ctx, conv, q, pager.pageOfEvents)
	if err != nil || h.database == nil || !q.mayBeBackfill() || reachesUpto(page, q.Upto) {
		return page, err
	}

	// The region that asks would record the missing events as lost, but they may be on their way from the database.
	if err := h.checkRestored(ctx, conv); err != nil {
		return Page{}, err
	}
	return p.readPage(ctx, conv, q, pager.pageOfEvents) // the restore may have just ended
}

// mayBeBackfill reports whether another region asks for all the latest events below its history start. A
// user's first page differs only in that it counts replies.
func (q Query) mayBeBackfill() bool {
	isLatest := !q.Forward && q.Before.IsZero() && q.BeforeAt.Origin == ""
	isPlain := q.Thread.IsZero() && len(q.Messages) == 0 && !q.CountReplies && q.Select == state.AllEvents
	return isLatest && isPlain && len(q.AskedRegions) > 0 && len(q.Upto) > 0
}

// isSequence reports whether a query selects every event after a cursor.
func (q Query) isSequence() bool {
	return q.Forward && q.Thread.IsZero() && q.Select == state.AllEvents
}

// pageFunc reads a page of a conversation that exists.
type pageFunc func(pager, context.Context, shard.Shard, *state.View, Query) (Page, error)

// readPage returns q.Messages if there are any, and otherwise the result of read.
func (p pager) readPage(ctx context.Context, conv event.Conv, q Query, read pageFunc) (Page, error) {
	sh := p.shards.Of(conv)
	c, err := sh.Conversation(ctx, conv)
	if err != nil {
		return Page{}, err
	}
	if c == nil && len(q.AskedRegions) > 0 {
		return pageOfLostConversation(ctx, sh, q)
	}

	isForUser := q.Member != "" || q.IsForPerson
	isDeleted := c != nil && (c.Settings.IsDeleted() || (c.Settings.IsHidden() && isForUser))
	if isDeleted && q.Member == "" {
		return Page{IsDeleted: true}, nil // an error would stop readers that go through all conversations
	}
	if c == nil || isDeleted {
		return Page{}, &state.Refusal{Code: state.NotFound, Message: "conv: no such conversation"}
	}

	if len(q.Messages) > 0 {
		read = pager.pageOfMessages
	}
	page, err := read(p, ctx, sh, c, q)
	page.IsFromReplica = c.NeedsReplica && c.Head.Covers(q.Upto)
	return page, err
}

// pageOfEvents returns consecutive events, with their content, changes and threads.
func (p pager) pageOfEvents(ctx context.Context, sh shard.Shard, c *state.View, q Query) (Page, error) {
	if page, err := p.pageOfLeftovers(ctx, c, q); err != nil || len(page.Events) > 0 {
		return page, err
	}

	page, err := p.page(ctx, sh, c, q)
	if err == nil && !q.AllowsTrimmed {
		page, err = p.src.resolveTrimmed(ctx, page, q)
	}
	if err == nil && q.Select != state.AllEvents {
		page, err = p.addChanges(ctx, c, page, q)
	}
	if err == nil && p.src.lacksContent() {
		page = cutAtTrimmed(page, q)
	}
	if err == nil && q.CountReplies {
		page.Threads, err = threadsOf(ctx, sh, c.ID, q.Member, page)
	}

	if err != nil || !q.isSequence() || q.LocalOnly || len(q.AskedRegions) > 0 {
		return page, err
	}

	whole, err := addLostEvents(ctx, sh, c, q, page)
	page.Events = whole.Events
	page.More = whole.More
	return page, err
}

// page merges the events that this region has with those below the history start, where the page needs them.
func (p pager) page(ctx context.Context, sh shard.Shard, c *state.View, q Query) (Page, error) {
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

	p.src.expectEvents(beginsHere(c, page, q))
	if page.Events, err = p.src.withOwnContent(ctx, page.Events); err != nil {
		return Page{}, err
	}
	page = shorten(page, q)
	p.src.expectEvents(beginsHere(c, page, q))
	if older == nil && !needsEarlier(c, q, page) {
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
		return cutAtHistoryStart(c, page, q), nil
	}

	shareEvents([]Page{page, *older}) // a backfill may have lowered the history start since c was read
	return mergePages(*older, page, q), nil
}

// locate sets q.BeforeAt, and replaces q.Thread with the root of its thread. If that takes a request to another region,
// older is that region's part of the page. What is out of reach stays as it is.
func (p pager) locate(ctx context.Context, sh shard.Shard, c *state.View, q Query) (_ Query, older *Page, _ error) {
	if !q.Before.IsZero() && q.BeforeAt.Origin == "" {
		before, err := sh.Event(ctx, c.ID, q.Before)
		switch {
		case err != nil:
			return q, nil, err
		case before != nil:
			q.BeforeAt = before.Place()
		case p.remote == nil || c.HistoryStart.Get(q.Before.Origin) < q.Before.Seq:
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
func pageOfLog(ctx context.Context, sh shard.Shard, conv event.Conv, q Query) (Page, error) {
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
	return &state.Refusal{Code: state.NotFound, Message: field + ": no event " + id.String() + " in this conversation"}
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
func (h *History) pageBelowHistoryStart(ctx context.Context, c *state.View, q Query) (Page, error) {
	if q.LocalOnly || slices.Contains(q.AskedRegions, c.HistoryRegion) {
		return emptyPage(q)
	}
	if h.remote == nil {
		return Page{}, shard.ErrUnavailable
	}

	q = h.belowHistoryStart(c, q)
	if h.peers.IsRemoved(c.HistoryRegion) {
		return h.pageFromAllRegions(ctx, c.ID, q)
	}
	return h.remote.Page(ctx, c.HistoryRegion, c.ID, q)
}

// belowHistoryStart returns the part of a query that goes to another region.
func (h *History) belowHistoryStart(c *state.View, q Query) Query {
	q.AskedRegions = append(slices.Clip(q.AskedRegions), h.name)
	q.AllowsTrimmed = true // the first region to ask looks for missing content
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
	size := 0
	for i, e := range events[:end] {
		size += e.Size()
		if q.Bytes > 0 && size > q.Bytes && i > 0 {
			end = i
			break
		}
	}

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

	return Page{
		Events:   events,
		More:     more,
		IsCut:    end == cutEnd,
		BeforeAt: b.BeforeAt,
		Thread:   b.Thread,
		Replies:  replies,
		Threads:  slices.Concat(a.Threads, b.Threads),
		Changes:  slices.Concat(a.Changes, b.Changes), // until addChanges sorts them out
	}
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
