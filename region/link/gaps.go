package link

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// FillGaps fetches the events of a conversation that this region has recorded as lost, as far as some other regions
// have them. It implements peers.Links.
func (l *Links) FillGaps(ctx context.Context, conv event.Conv, sources ...string) error {
	l.mu.Lock()
	own := l.region
	l.mu.Unlock()
	if own == nil {
		return fmt.Errorf("%w: this node is starting", shard.ErrUnavailable)
	}

	snapshot, err := own.ShardOf(conv).ConversationSnapshot(ctx, conv)
	if err != nil || len(snapshot.GetGaps()) == 0 || snapshot.GetSettings().IsDeleted() {
		return err
	}

	var holes []*logpb.Gap
	for _, g := range snapshot.GetGaps() {
		found, err := findHoles(ctx, own.History, conv, g)
		if err != nil {
			return err
		}
		holes = append(holes, found...)
	}

	for _, name := range sources {
		p, err := l.peer(name)
		if err != nil {
			return err
		}

		// As in a reconciliation for a lost region, the link keeps its position.
		r := p.newSupplement(own, conv.Shard(len(own.Shards())), name)
		if err := r.fillGaps(ctx, conv, holes); err != nil {
			return fmt.Errorf("fetch the lost events of %s from %s: %w", conv, name, err)
		}
	}
	return nil
}

// findHoles returns the parts of a gap whose events are really absent. A gap is never split, so it may span years of
// events that needn't cross the link again.
func findHoles(ctx context.Context, h *history.History, conv event.Conv, g *logpb.Gap) (holes []*logpb.Gap, _ error) {
	origin, after := g.GetOrigin(), g.GetAfter()
	addHole := func(upto uint64) {
		if upto > after {
			holes = append(holes, &logpb.Gap{Origin: origin, After: after, Upto: upto})
		}
	}

	q := history.Query{
		Forward: true,
		After:   event.Cursor{}.With(origin, after),
		Upto:    event.Cursor{}.With(origin, g.GetUpto()),
		Limit:   maxFetchEvents,
		Bytes:   maxFetchBytes,
	}
	for page, err := range history.Pages(ctx, h.LogPage, conv, q) {
		if err != nil {
			return nil, err
		}

		for _, e := range page.Events {
			addHole(e.Seq - 1)
			after = e.Seq
		}
	}

	addHole(g.GetUpto())
	return holes, nil
}

// fillGaps is FillGaps for one region.
func (r *reader) fillGaps(ctx context.Context, conv event.Conv, gaps []*logpb.Gap) error {
	if err := r.updateZones(ctx); err != nil {
		return err
	}
	position, err := r.localShard().LinkPosition(ctx, r.peer.name)
	if err != nil {
		return err
	}
	if position.GetOrigin() == "" {
		return fmt.Errorf("%w: the two regions are still reconciling", shard.ErrUnavailable)
	}

	write := func(items []*logpb.ReplicationItem) error {
		return r.writeReconciled(ctx, &linkpb.ReconcileBatch{Origin: position.GetOrigin()}, false, items)
	}
	return r.fetchGaps(ctx, missing{conv: conv, isReconciling: true, write: write}, gaps)
}

// fetchGaps is fetch for the events that are recorded as lost.
func (r *reader) fetchGaps(ctx context.Context, m missing, gaps []*logpb.Gap) error {
	m.isKnownLost = true
	for _, g := range gaps {
		m.after = event.Cursor{}.With(g.GetOrigin(), g.GetAfter())
		m.upto = event.Cursor{{Origin: g.GetOrigin(), Seq: g.GetUpto()}}
		if err := r.fetch(ctx, m); err != nil {
			return err
		}
	}
	return nil
}
