package state

import (
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A region that has no reason to store a conversation keeps it for a grace period, and then drops it. Package replicas
// finds those conversations, because the period and the zones are configuration.
//
// The start of a period also keeps two regions from each relying on the other's copy. A region confirms no replica that
// has a grace period, and a drop names the period that was running before the other region confirmed. A member's return
// ends that period, so the drop is then refused. Of all regions that confirm, the last one thus keeps its replica.

// updateGrace starts or extends the periods of replicas that aren't needed, and ends those of the others.
func (t *txn) updateGrace(x *logpb.GraceUpdate) (Result, error) {
	convs := make([]event.Conv, len(x.GetConvs()))
	for i, id := range x.GetConvs() {
		var err error
		if convs[i], err = event.ConvFromBytes(id); err != nil {
			return refuse(coded.BadRequest, "convs: %v", err), nil
		}
	}

	for _, id := range convs {
		c, err := t.loadConversation(id)
		if err != nil {
			return Result{}, err
		}
		if c == nil || c.settings.IsDeleted() {
			continue
		}
		if err := t.updateGraceOf(c, x); err != nil {
			return Result{}, err
		}
	}
	return Result{}, nil
}

func (t *txn) updateGraceOf(c *conversation, x *logpb.GraceUpdate) error {
	hasReason, err := t.hasReasonToStore(c)
	if err != nil {
		return err
	}

	t.markDirty(c)
	if (hasReason && !x.GetIsOutsideZone()) || c.historyStart.Covers(c.heads) {
		c.grace = nil
		return nil
	}

	since := t.now
	if c.grace != nil {
		since = min(since, c.grace.GetSince()) // a wrong clock may have put it in the future
	}
	c.grace = &logpb.Grace{
		Since:         since,
		Period:        max(x.GetPeriod(), c.grace.GetPeriod()),
		IsOutsideZone: x.GetIsOutsideZone(),
	}

	if hasReason {
		return nil // the backfill continues if the region returns to the zone
	}
	return t.cancelBackfill(c) // an earlier version may have left the request
}

// hasReasonToStore reports whether a member needs the replica, or the region keeps the empty room.
func (r Reader) hasReasonToStore(c *conversation) (bool, error) {
	if c.membersAt(r.region) > 0 {
		return true, nil
	}
	return r.keepsRoom(c)
}

// updateNeed ends the grace period if a membership needs the replica. It cancels the backfill if the membership that it
// replaces, which may be nil, was the last one to need it.
func (t *txn) updateNeed(c *conversation, old, membership *logpb.Membership) error {
	switch {
	case t.version < versionGrace:
		return nil
	case needsReplicaIn(membership, t.s.region):
		c.grace = nil
		return nil
	case !c.needsBackfill || old == nil || !needsReplicaIn(old, t.s.region):
		return nil
	}

	if hasReason, err := t.hasReasonToStore(c); err != nil || hasReason {
		return err
	}
	return t.cancelBackfill(c)
}

// endGrace runs when a replica's last event has been dropped. Outside the zone, no erasure would reach the topic, so it
// goes too. A region that returns to the zone gets it again when it reconciles.
func (t *txn) endGrace(c *conversation) error {
	isOutsideZone := c.grace.GetIsOutsideZone()
	c.grace = nil
	if !isOutsideZone || c.topic == nil {
		return nil
	}

	c.topic = nil
	t.recordDeletion()
	return t.indexRoom(c)
}

// ScanUnneeded visits a page of the conversations that the region stores without a reason, that are pinned to a zone
// other than the given ones, or that have a grace period. start and next are as in ScanConversations.
func (r Reader) ScanUnneeded(zones []string, start []byte, visit func(*View)) (next []byte, err error) {
	return r.scanPage([]byte{tableConv}, start, func(key, value []byte) error {
		var x logpb.Conversation
		if err := x.UnmarshalVT(value); err != nil {
			return err
		}

		c := decodeConversation(event.Conv(key[1:]), &x)
		v := c.view(r.region)
		isListed := c.grace != nil || (c.zone != nil && !slices.Contains(zones, c.zone.GetName()))
		if c.settings.IsDeleted() || (!isListed && (v.NeedsReplica || !v.HasEvents())) {
			return nil
		}

		var err error
		v.IsKept, err = r.keepsRoom(c)
		if isListed || !v.IsKept {
			visit(v)
		}
		return err
	})
}

// HasEvents reports whether the region has any of the conversation's events.
func (v *View) HasEvents() bool { return !v.HistoryStart.Covers(v.Head) }
