package history

import (
	"context"
	"errors"
	"iter"

	"github.com/parley-chat/parley/region/event"
)

// maxCopyEvents and maxCopyBytes bound the events that one request copies.
const maxCopyEvents, maxCopyBytes = 500, 1 << 20

// Page returns a page of a conversation, or fails if any part of it is unavailable. Events below the history start are
// read through the history region. A forward page has an event without content for each lost event.
func (h *History) Page(ctx context.Context, conv event.Conv, q Query) (Page, error) {
	return pager{History: h, src: completeSources{h}}.readPage(ctx, conv, Request{Query: q}, pager.pageWithoutGaps)
}

// RawPage is Page without the search for missing content. An event whose content the database lacks stays trimmed.
func (h *History) RawPage(ctx context.Context, conv event.Conv, q Query) (Page, error) {
	p := pager{History: h, src: completeSources{h}, keepsTrimmed: true}
	return p.readPage(ctx, conv, Request{Query: q}, pager.pageWithoutGaps)
}

// LogPage returns only what this region's commit log has of a forward page.
func (h *History) LogPage(ctx context.Context, conv event.Conv, q Query) (Page, error) {
	return pageOfLog(ctx, h.shards.Of(conv), conv, Request{Query: q})
}

// Reader reads one page, as History.Page and History.Read do.
type Reader func(context.Context, event.Conv, Query) (Page, error)

// Pages yields the page of a query, and those that follow in its direction. It ends after an error.
func Pages(ctx context.Context, read Reader, conv event.Conv, q Query) iter.Seq2[Page, error] {
	return func(yield func(Page, error) bool) {
		for {
			page, err := read(ctx, conv, q)
			switch {
			case err != nil || !page.More:
			case len(page.Events) == 0:
				err = errors.New("a page is empty, although it says that there are more events")
			case q.Forward:
				q.After = page.Past(q.After)
			default:
				q.Before = page.Events[0].ID()
			}

			if !yield(page, err) || err != nil || !page.More {
				return
			}
		}
	}
}

// Past advances a cursor past a forward page.
func (p Page) Past(after event.Cursor) event.Cursor {
	for _, e := range p.Events {
		after = after.With(e.Origin, e.Seq)
	}
	return after
}
