package history

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// minReserves is the free space that every voter needs for a backfill, in multiples of its log.reserve_bytes. A voter
// stops leading below 1, its search index pauses below 2, and ParleyDiskLow opens a ticket below 5.
var minReserves = map[urgency]float64{requested: 3, inBackground: 6}

// DiskSpace returns the voter of a shard with the least free space, and that space in multiples of its reserve.
type DiskSpace func(ctx context.Context, shard int) (voter string, reserves float64)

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
	return true, b.h.backfillPage(ctx, b.shard, c, task.urgency)
}

// isNeeded reports whether a backfill is to continue.
func (b *backfiller) isNeeded(ctx context.Context, task backfill, c *state.View) (bool, error) {
	switch {
	case !b.h.CanReadElsewhere(c.Zone):
		return false, nil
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
func (h *History) checkDisks(ctx context.Context, conv event.Conv, u urgency) error {
	if h.diskSpace == nil {
		return nil
	}

	voter, reserves := h.diskSpace(ctx, conv.Shard(len(h.shards)))
	if reserves < minReserves[u] {
		return fmt.Errorf("%w: paused until %s has more free disk space", shard.ErrUnavailable, voter)
	}
	return nil
}
