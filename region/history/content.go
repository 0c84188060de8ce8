package history

import (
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
	// IsCopying reports whether the database has yet to copy the older events of a conversation, which is in the shard
	// with this bootstrap.
	IsCopying(ctx context.Context, b *logpb.Bootstrap, conv event.Conv) (bool, error)
	// IsRestoring reports whether the shard with this bootstrap has yet to get what the database has of an earlier log.
	IsRestoring(ctx context.Context, b *logpb.Bootstrap) (bool, error)
	// OlderPage returns the latest events that it has below a history start, at most limit of them.
	OlderPage(ctx context.Context, view *state.View, limit int) (Page, error)
}

// Content is the text, data and files of an event.
type Content struct {
	Text  string
	Data  []byte
	Files []event.File

	isDeleted bool // another region has the event, but without content
}

// SetDatabase sets the source of content that was removed from the log. It must be called before the first read.
func (h *History) SetDatabase(db Database) { h.database = db }

// WithContent returns events of one conversation with their text, data and files. It reads these from the database for
// events whose field Stored is set: the log has removed them there.
func (h *History) WithContent(ctx context.Context, events []*event.Event) ([]*event.Event, error) {
	return h.withContent(ctx, events, Query{})
}

// withContent is WithContent for the result of a query, whose fields LocalOnly and AllowsTrimmed apply.
func (h *History) withContent(ctx context.Context, events []*event.Event, q Query) ([]*event.Event, error) {
	var ids []event.ID
	for _, e := range events {
		if e.Stored {
			ids = append(ids, e.ID())
		}
	}
	if len(ids) == 0 || (h.database == nil && q.AllowsTrimmed) {
		return events, nil
	}
	if h.database == nil {
		return nil, fmt.Errorf("%w: older messages are in the database, but this node has no database configured",
			shard.ErrUnavailable)
	}
	source := ContentSource(h)
	if q.LocalOnly && q.AllowsTrimmed { // the region that asks also asks all others
		source = h.database
	}
	found, err := source.Contents(ctx, events[0].Conv, ids)
	if err != nil {
		return nil, err
	}
	events = slices.Clone(events)
	for i, e := range events {
		if !e.Stored {
			continue
		}
		content, ok := found[e.ID()]
		if !ok && q.AllowsTrimmed {
			continue
		}
		if !ok {
			return nil, fmt.Errorf("%w: event %s of %s is missing from the database",
				shard.ErrUnavailable, e.ID(), e.Conv)
		}
		if content.isDeleted {
			events[i] = e.Emptied()
			continue
		}
		restored := *e
		restored.Text, restored.Data, restored.Files = content.Text, content.Data, content.Files
		restored.Said, restored.Stored = 0, false
		events[i] = &restored
	}
	return events, nil
}

// pageWithContent is WithContent for a page. The content makes the page larger, so pageWithContent shortens it to
// q.Bytes.
func (h *History) pageWithContent(ctx context.Context, page Page, q Query) (Page, error) {
	events, err := h.withContent(ctx, page.Events, q)
	if err != nil || q.Bytes == 0 {
		page.Events = events
		return page, err
	}
	if !q.Forward {
		events = slices.Clone(events)
		slices.Reverse(events)
	}
	size := 0
	for i, e := range events {
		size += e.Size()
		if size > q.Bytes && i > 0 {
			events, page.More = events[:i], true
			break
		}
	}
	if !q.Forward {
		slices.Reverse(events)
	}
	page.Events = events
	return page, nil
}
