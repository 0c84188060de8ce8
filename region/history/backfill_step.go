package history

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
)

// minReserves is the free space that every voter needs for a backfill, in multiples of its log.reserve_bytes. A voter
// stops leading below 1, and ParleyDiskLow opens a ticket below 5.
var minReserves = map[urgency]float64{requested: 2, inBackground: 6}

// DiskSpace returns the voter of a shard with the least free space, and that space in multiples of its reserve.
type DiskSpace func(ctx context.Context, shard int) (voter string, reserves float64, err error)

// SetDiskSpace makes backfills pause before a disk gets low. It must be called before Backfill.
func (h *History) SetDiskSpace(least DiskSpace) { h.diskSpace = least }

// step is the backfillStep. An interrupted backfill keeps the pages that it has copied.
func (b *backfiller) step(ctx context.Context, task backfill) (hasMore bool, err error) {
	c, err := b.shard.Conversation(ctx, task.conv)
	if err != nil || c == nil {
		return false, err
	}
	if isNeeded, err := b.isNeeded(ctx, task, c); err != nil || !isNeeded {
		return false, err
	}
	if err := b.checkDisks(ctx, task.urgency); err != nil {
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
	case b.h.database == nil:
		return c.NeedsReplica, nil
	}
	return b.h.database.AwaitBackfill(ctx, b.number, c)
}

// checkDisks returns an error while a voter has too little space for a backfill.
func (b *backfiller) checkDisks(ctx context.Context, u urgency) error {
	if b.h.diskSpace == nil {
		return nil
	}

	voter, reserves, err := b.h.diskSpace(ctx, b.number)
	if err == nil && reserves < minReserves[u] {
		return fmt.Errorf("paused until %s has %g times log.reserve_bytes of free disk space", voter, minReserves[u])
	}
	return err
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

	if h.database == nil && page.AwaitsDump && slices.ContainsFunc(page.Events, isTrimmed) {
		return errors.New("content is missing from the database: restore a newer dump, or accept the loss")
	}
	return WriteBackfill(ctx, b.shard, c, page)
}
