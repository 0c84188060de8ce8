package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Answer returns a page for another region, which looks for missing content and fills gaps itself.
func (h *History) Answer(ctx context.Context, conv event.Conv, q Request) (Page, error) {
	p := pager{History: h, src: completeSources{h}, keepsTrimmed: true}
	switch q.Purpose {
	case ForLinkWithoutContent:
		p.src = withoutDatabase{completeSources{h}}
		return p.readPage(ctx, conv, q, pager.pageOfEvents)
	case ForPerson:
		return p.read(ctx, conv, q, waitIfEmpty, pager.pageOfEvents)
	case ForContent:
		return p.readPage(ctx, conv, q, pager.pageOfContent)
	case ForBackfill:
		return p.readForBackfill(ctx, conv, q)
	default:
		return p.readPage(ctx, conv, q, pager.pageOfEvents)
	}
}

// readForBackfill is readPage, but fails while missing events may be on their way from the database.
func (p pager) readForBackfill(ctx context.Context, conv event.Conv, q Request) (Page, error) {
	page, err := p.readPage(ctx, conv, q, pager.pageOfEvents)
	if err != nil || p.database == nil {
		return page, err
	}

	if !reachesUpto(page, q.Upto) {
		if err := p.checkRestored(ctx, conv); err != nil {
			return Page{}, err
		}
		page, err = p.readPage(ctx, conv, q, pager.pageOfEvents) // the restore may have just ended
	}
	if err != nil || !slices.ContainsFunc(page.Events, isTrimmed) {
		return page, err
	}

	isAccepted, err := p.database.IsLossAccepted(ctx, conv.Shard(len(p.shards)), conv)
	page.AwaitsDump = !isAccepted
	return page, err
}

// checkRestored returns ErrUnavailable while a conversation's shard is being restored from the database.
func (h *History) checkRestored(ctx context.Context, conv event.Conv) error {
	b, err := h.shards.Of(conv).Bootstrap(ctx)
	if err != nil {
		return err
	}

	isRestoring, err := h.database.IsRestoring(ctx, b)
	switch {
	case err != nil:
		return fmt.Errorf("%w: the database: %w", shard.ErrUnavailable, err)
	case isRestoring:
		return h.errRestoring()
	}
	return nil
}
