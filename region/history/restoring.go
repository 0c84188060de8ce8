package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// A region that has lost its log gets conversations back from the other regions, and records what those lack as lost.
// Its database may still have these events. So until the restore has ended, readers are told that they are unavailable.

// restoredShard is a shard of a log whose restore has ended, or that needed none.
type restoredShard struct {
	origin string
	number uint32
}

// awaitsRestore reports whether a page may lack events that are yet to be restored. c may be nil.
func (h *History) awaitsRestore(ctx context.Context, conv event.Conv, c *state.View, q Request) bool {
	isFromOtherRegion := len(q.AskedRegions) > 0
	wantsAll := q.Purpose == ForPerson || (q.Purpose == ForCopy && isFromOtherRegion)
	if h.database == nil || !wantsAll || q.LocalOnly {
		return false
	}

	mayLackEvents := (c != nil && c.HasGaps) || (isFromOtherRegion && (c == nil || !c.Head.Covers(q.Upto)))
	return mayLackEvents && h.isBeingRestored(ctx, h.shards.Of(conv))
}

// isBeingRestored reports whether a shard's restore has yet to begin, or is known to be under way.
func (h *History) isBeingRestored(ctx context.Context, sh shard.Shard) bool {
	b, err := sh.Bootstrap(ctx)
	if err != nil || b.GetAwaitsDatabase() {
		return true
	}
	key := restoredShard{b.GetOrigin(), b.GetShard()}
	if _, isRestored := h.restored.Load(key); isRestored {
		return false
	}

	ctx, cancel := context.WithCancel(ctx) // as in reachableSources.bound
	defer cancel()
	ctx, stop := afterStall(ctx, databasePatience, cancel)
	defer stop()

	isRestoring, err := h.database.IsRestoring(ctx, b)
	if err == nil && !isRestoring {
		h.restored.Store(key, nil)
	}
	return err == nil && isRestoring
}

func (h *History) errRestoring() error {
	return fmt.Errorf("%w: %s is still restoring its commit log from the database", shard.ErrUnavailable, h.name)
}

// cutAtLoss ends a page before its first lost event. A backward page has none, so it only doesn't claim to be the last.
func cutAtLoss(page Page, q Query) Page {
	if slices.ContainsFunc(page.Events, IsLost) {
		return cutAt(page, q, func(i int) bool { return IsLost(page.Events[i]) })
	}
	if !q.Forward && !page.More && q.Thread.IsZero() && q.ReactionsTo.IsZero() {
		page.More = true
		page.IsCut = true
	}
	return page
}
