package replicas

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// TimeFormat is how operators see the end of a grace period.
const TimeFormat = "2006-01-02 15:04 UTC"

// Config has the parts of a region that Replicas uses.
type Config struct {
	Region  string
	Shards  shard.Set
	Peers   *peers.Peers
	Zones   *zones.Zones
	History *history.History
}

// Replicas drops a region's unneeded replicas.
type Replicas struct {
	regioncall.Caller

	cfg    Config
	period atomic.Int64 // a time.Duration
	// outside has the rooms with events that the latest sweep has found outside their zone, by shard.
	outside []atomic.Pointer[[]event.Conv]
}

// New returns the Replicas of a region. It drops nothing by itself until SetPeriod is called.
func New(cfg Config) *Replicas {
	outside := make([]atomic.Pointer[[]event.Conv], len(cfg.Shards))
	return &Replicas{Caller: cfg.Peers.Caller(), cfg: cfg, outside: outside}
}

// SetPeriod sets how long an unneeded replica is kept. 0 means forever.
func (r *Replicas) SetPeriod(d time.Duration) { r.period.Store(int64(d)) }

func (r *Replicas) currentPeriod() time.Duration { return time.Duration(r.period.Load()) }

// IsOutsideZone reports whether a conversation is pinned to a zone that this region no longer holds.
func (r *Replicas) IsOutsideZone(v *state.View) bool { return !r.cfg.Zones.Holds(v.Zone) }

// IsUnneeded reports whether the region has events of a conversation, and no reason to store them.
func (r *Replicas) IsUnneeded(v *state.View) bool {
	hasReason := (v.NeedsReplica || v.IsKept) && !r.IsOutsideZone(v)
	return v.HasEvents() && !hasReason && !v.Settings.IsDeleted()
}

// KeptUntil returns when the grace period of an unneeded replica ends, or the zero time if it never does. If the
// period has yet to start, it counts from now.
func (r *Replicas) KeptUntil(v *state.View) time.Time {
	period := r.currentPeriod()
	switch {
	case period == 0:
		return time.Time{}
	case v.Grace == nil:
		return time.Now().Add(period)
	}
	return time.UnixMilli(v.Grace.GetSince() + max(v.Grace.GetPeriod(), period.Milliseconds()))
}

// isDue reports whether a replica's grace period is over.
func (r *Replicas) isDue(v *state.View) bool {
	until := r.KeptUntil(v)
	return r.IsUnneeded(v) && v.Grace != nil && !until.IsZero() && !time.Now().Before(until)
}

// Explain says until when, or why, the region keeps an unneeded replica. It may ask the other regions.
func (r *Replicas) Explain(ctx context.Context, v *state.View) string {
	if r.isDue(v) {
		if _, err := r.ask(ctx, []*state.View{v}, nil).confirmerOf(v); err != nil {
			return "kept because " + err.Error()
		}
	}
	return r.describePeriod(v)
}

// describePeriod says until when the region keeps an unneeded replica.
func (r *Replicas) describePeriod(v *state.View) string {
	until := r.KeptUntil(v)
	switch {
	case until.IsZero():
		return "kept because drop_replicas_after is 0"
	case r.isDue(v):
		return "kept until a region with a member confirms that it has all messages"
	}
	return "kept until " + until.UTC().Format(TimeFormat)
}

// eachPage visits the conversations of a shard that state.Reader.ScanUnneeded finds, a page at a time.
func (r *Replicas) eachPage(ctx context.Context, sh shard.Shard, visit func([]*state.View) error) error {
	q := &querypb.InventoryQuery{Part: querypb.InventoryQuery_UNNEEDED, Zones: r.cfg.Zones.Names()}
	for more := true; more; more = len(q.GetStart()) > 0 {
		page, err := sh.Inventory(ctx, q)
		if err != nil {
			return err
		}
		views, err := querypb.ToViews(page.GetConversations())
		if err != nil {
			return err
		}

		if err := visit(views); err != nil {
			return err
		}
		q.Start = page.GetNext()
	}
	return nil
}

// updatePeriods starts or extends the grace periods of unneeded replicas, and ends those of the others.
func (r *Replicas) updatePeriods(ctx context.Context, sh shard.Shard, views []*state.View) error {
	for _, isOutside := range []bool{false, true} {
		update := &logpb.GraceUpdate{Period: r.currentPeriod().Milliseconds(), IsOutsideZone: isOutside}
		for _, v := range views {
			if r.IsOutsideZone(v) == isOutside {
				update.Convs = append(update.Convs, v.ID[:])
			}
		}
		if len(update.GetConvs()) == 0 {
			continue
		}

		if _, err := sh.Execute(ctx, &logpb.Command{UpdateGrace: update}); err != nil {
			return fmt.Errorf("record grace periods: %w", err)
		}
	}
	return nil
}
