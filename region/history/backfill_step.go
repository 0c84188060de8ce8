package history

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/state"
)

// step is the backfillStep. An interrupted backfill keeps the pages that it has copied.
func (b *backfiller) step(ctx context.Context, task backfill) (hasMore bool, err error) {
	c, err := b.shard.Conversation(ctx, task.conv)
	if err != nil || c == nil {
		return false, err
	}
	if isNeeded, err := b.isNeeded(ctx, task, c); err != nil || !isNeeded {
		return false, err
	}

	if task.urgency == requested {
		return true, b.h.BackfillPage(ctx, b.shard, c)
	}
	return true, b.copyInBackground(ctx, c)
}

// isNeeded reports whether a backfill is to continue.
func (b *backfiller) isNeeded(ctx context.Context, task backfill, c *state.View) (bool, error) {
	switch {
	case task.urgency == requested:
		return c.NeedsBackfill, nil
	case !isPartial(c) || !b.isDatabaseReady(): // a database asks for a sweep when it is ready
		return false, nil
	}
	return b.h.database.AwaitBackfill(ctx, b.number, c)
}

// copyInBackground is BackfillPage for a backfill that nothing depends on.
func (b *backfiller) copyInBackground(ctx context.Context, c *state.View) error {
	h := b.h
	read := func(ctx context.Context, maxBytes int) (Page, error) { return h.pageBeforeStart(ctx, c, maxBytes) }
	p, _ := h.pacers.LoadOrStore(c.HistoryRegion, newPacer())
	page, err := p.(*pacer).read(ctx, h.peers.Info(c.HistoryRegion).RoundTrip, read)
	if err == nil {
		page, err = h.completePage(ctx, c, page)
	}
	if err != nil {
		return err
	}
	return WriteBackfill(ctx, b.shard, c, page)
}
