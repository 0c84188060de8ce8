package history

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// ContentSource has the content of older events that was removed from the log.
type ContentSource interface {
	// Contents returns the text, data and files of those events that it has. If it is not available, the error wraps
	// ErrUnavailable.
	Contents(ctx context.Context, conv event.Conv, ids []event.ID) (map[event.ID]Content, error)
}

// Database is the region's history database.
type Database interface {
	ContentSource
	// LeadingContents is Contents for as many leading events as it takes to find some number of bytes. It also returns
	// how many events that were.
	LeadingContents(ctx context.Context, conv event.Conv, ids []event.ID, bytes int) (map[event.ID]Content, int, error)
	// IsCopying reports whether the database has yet to copy the older events of a conversation, which is in the shard
	// with this bootstrap. It also returns true while the database lacks that shard's rows up to stored.
	IsCopying(ctx context.Context, b *logpb.Bootstrap, stored uint64, conv event.Conv) (bool, error)
	// ReportMissing says that the database lacks content of a conversation that the log has trimmed.
	ReportMissing(ctx context.Context, shard int, conv event.Conv)
	// IsLossAccepted reports whether an operator has given up on the missing content of a conversation.
	IsLossAccepted(ctx context.Context, shard int, conv event.Conv) (bool, error)
	// IsRestoring reports whether the shard with this bootstrap has yet to be restored from the database's copy of an
	// earlier log.
	IsRestoring(ctx context.Context, b *logpb.Bootstrap) (bool, error)
	// CheckWhole returns an error while the shard with this bootstrap or the database is being restored, or the
	// database lacks content whose loss isn't accepted. stored is as in IsCopying.
	CheckWhole(ctx context.Context, b *logpb.Bootstrap, stored uint64) error
	// OlderPage returns the latest events that the database has below a history start, at most limit of them.
	OlderPage(ctx context.Context, view *state.View, limit int) (Page, error)

	// IsReady reports whether this node has begun to write a shard's rows, since the latest restore if there was one.
	// The two methods below need that.
	IsReady(shard int) bool
	// AwaitBackfill waits until the database can take the next page of a partial replica, and reports whether it needs
	// one.
	AwaitBackfill(ctx context.Context, shard int, view *state.View) (isNeeded bool, err error)
	// Examine looks for events that only the database has, in the conversations with lost events and the former
	// replicas that a sweep has found. It brings them into the log.
	Examine(ctx context.Context, shard int, withGaps []event.Conv, former map[event.Conv]*state.View) error
}

// Content is what was found for a trimmed event. The zero value is empty content.
type Content struct {
	Stored *event.Event // only its trimmed fields matter

	isDeleted bool // another region has the event, but without content
}

// AddTo returns a trimmed event with this content.
func (c Content) AddTo(e *event.Event) *event.Event {
	return e.Restored(cmp.Or(c.Stored, &event.Event{}))
}

// SetDatabase sets the source of content that was removed from the log. It must be called before the first read.
func (h *History) SetDatabase(db Database) { h.database = db }

// WithContent returns events of one conversation with their text, data and files, which the log has trimmed from the
// events whose field Stored is set. If nobody has an event's content, a lost event takes its place.
func (h *History) WithContent(ctx context.Context, events []*event.Event) ([]*event.Event, error) {
	return contentFrom(ctx, completeSources{h}, events)
}

// contentFrom is WithContent for any sources.
func contentFrom(ctx context.Context, src sources, events []*event.Event) ([]*event.Event, error) {
	events, err := src.withOwnContent(ctx, events)
	if err != nil {
		return nil, err
	}

	page, err := src.resolveTrimmed(ctx, Page{Events: events}, Query{})
	return page.Events, err
}

// ForReplica is WithContent for an event that another region is to store. The event stays trimmed if its content isn't
// found.
func (h *History) ForReplica(ctx context.Context, e *event.Event) (*event.Event, error) {
	if !e.Stored {
		return e, nil
	}

	events, err := h.withOwnContent(ctx, []*event.Event{e})
	if err != nil {
		return nil, err
	}

	found, err := h.othersContents(ctx, e.Conv, TrimmedIDs(events), h.contentsUnlessSlow)
	h.logCopiedAsMissing(ctx, err)
	return withContents(events, found)[0], nil
}

// withOwnContent returns events of one conversation with the content that the region's own database has.
func (h *History) withOwnContent(ctx context.Context, events []*event.Event) ([]*event.Event, error) {
	ids := TrimmedIDs(events)
	if len(ids) == 0 {
		return events, nil
	}

	conv := events[0].Conv
	found, err := h.ownContents(ctx, conv, ids)
	if err != nil {
		return nil, err
	}
	if h.database != nil && len(missingFrom(found, ids)) > 0 {
		h.database.ReportMissing(ctx, conv.Shard(len(h.shards)), conv)
	}
	return withContents(events, found), nil
}

// fillPage is withOwnContent for a page, which it shortens to q.Bytes. It reads no more content than that takes.
func (h *History) fillPage(ctx context.Context, page Page, q Query) (_ Page, err error) {
	ids := TrimmedIDs(page.Events)
	if h.database == nil || q.Bytes == 0 || len(ids) == 0 {
		page.Events, err = h.withOwnContent(ctx, page.Events)
		return shorten(page, q), err
	}

	if !q.Forward {
		slices.Reverse(ids)
	}
	conv := page.Events[0].Conv
	found, examined, err := h.database.LeadingContents(ctx, conv, ids, q.Bytes)
	if err != nil {
		return Page{}, err
	}
	if len(missingFrom(found, ids[:examined])) > 0 {
		h.database.ReportMissing(ctx, conv.Shard(len(h.shards)), conv)
	}

	if examined < len(ids) {
		page = cutAt(page, q, func(i int) bool { return page.Events[i].ID() == ids[examined] })
		page.IsCut = false // the page is full
	}
	page.Events = withContents(page.Events, found)
	return shorten(page, q), nil
}

// ownContents reads from the region's database. A region that never had a database has no content to return.
func (h *History) ownContents(ctx context.Context, conv event.Conv, ids []event.ID) (map[event.ID]Content, error) {
	if h.database != nil {
		return h.database.Contents(ctx, conv, ids)
	}

	p, err := h.shards.Of(conv).StorePosition(ctx)
	if err != nil {
		return nil, err
	}
	if !p.IsUntrimmed {
		return nil, fmt.Errorf(
			"%w: older messages are in the database, but this node has no database configured: set store.url",
			shard.ErrUnavailable)
	}
	return make(map[event.ID]Content), nil
}

// TrimmedIDs returns the IDs of the events that lack their content because a log has trimmed it.
func TrimmedIDs(events []*event.Event) (ids []event.ID) {
	for _, e := range events {
		if e.Stored {
			ids = append(ids, e.ID())
		}
	}
	return ids
}

// withContents returns events with the content that was found for them.
func withContents(events []*event.Event, found map[event.ID]Content) []*event.Event {
	events = slices.Clone(events)
	for i, e := range events {
		content, ok := found[e.ID()]
		switch {
		case !ok:
		case content.isDeleted:
			events[i] = e.Emptied()
		default:
			events[i] = content.AddTo(e)
		}
	}
	return events
}

// shorten cuts a page to q.Bytes, after content has made it larger.
func shorten(page Page, q Query) Page {
	count, size := 0, 0
	short := cutAt(Page{Events: page.Events}, q, func(i int) bool {
		count++
		size += page.Events[i].Size()
		return q.Bytes > 0 && size > q.Bytes && count > 1
	})

	if short.IsCut {
		page.Events = short.Events
		page.More = true
		page.IsCut = false
	}
	return page
}
