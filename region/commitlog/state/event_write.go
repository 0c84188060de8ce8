package state

import (
	"cmp"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// eventSource describes where an event comes from.
type eventSource struct {
	// unusedKey is the database key of the event's idempotency key, if the caller has found that it is unused.
	unusedKey []byte
	// region is the region from whose log the event was read, and destinations are the regions to which the event's own
	// region sends it. Without destinations the event was fetched, and its own region informs the other regions.
	region       string
	destinations []string
	// isInGap means that the event lies in a gap. Other regions may have the same gap.
	isInGap bool
	// trace holds the times of the event's delivery, if they are measured.
	trace *logpb.DeliveryTrace
	// isBackfilled means that the event lies below the history start. All other regions with a replica have it.
	isBackfilled bool
	// isReconciled means that the event was fetched in a reconciliation, after a snapshot that reflects it.
	isReconciled bool
	// hadMembers means that a member's home was in this region before the event.
	hadMembers bool
}

// writeEvent writes an event of any origin, with all its effects. The event must be next in its origin's sequence, lie
// in a gap, or lie below the history start.
func (t *txn) writeEvent(c *conversation, e *event.Event, source eventSource) error {
	if e.Stored && e.Kind == event.KindSetting && t.version >= versionMissingContent {
		t.recordAsLost(c, e.ID()) // an earlier version has trimmed it, and it can't be applied without its text
		return nil
	}

	if t.version >= versionForgottenHashes && e.IsDeleted() && e.Kind != event.KindDup {
		e = t.emptied(e) // it may come from an earlier version
	}
	e, err := t.withoutErasedTopic(e)
	if err != nil {
		return err
	}
	if err := t.discardInitialSettings(c, e.Origin); err != nil {
		return err
	}

	row := &EventAdded{Trace: source.trace, IsBackfilled: source.isBackfilled}
	destinations := c.replicaRegions(t.s.region)
	decision := t.decisionOf(c, e)
	if e.ServerMade() {
		if err := t.applyMemberEvent(c, e, decision, source, row); err != nil {
			return err
		}
		if err := t.trackMemberEvent(c, e, source); err != nil {
			return err
		}
		destinations = union(destinations, c.replicaRegions(t.s.region))
	} else if e.Kind == event.KindDelete {
		destinations = c.regionsWithEvents(t.s.region)
	}
	if t.isRoomChange(e) {
		err := cmp.Or(t.applyRoomEvent(c, e, row), t.trackPrivacy(c, e, source), t.trackBan(c, e, source))
		if err != nil {
			return err
		}
	}
	if !e.ServerMade() {
		if err := t.trackDecision(c, e, decision, source); err != nil {
			return err
		}
	}

	recipients := destinations
	if source.region != "" && !source.isInGap {
		isForAll := (t.version >= versionReplicas && e.Kind == event.KindLeave) || restricts(decision)
		destinations = source.replicasToNotify(destinations, e, isForAll || t.relaysFrom(c, source))
	}
	if source.isBackfilled {
		destinations = nil
	}

	if e.Seq > c.heads.Get(e.Origin) {
		c.raiseHead(e.Origin, e.Seq)
	}
	if e.Seq <= c.expired.Get(e.Origin) { // from a gap or a backfill: retention has yet to see it
		c.expired = c.expired.With(e.Origin, e.Seq-1)
	}
	c.latestStamp = c.latestStamp.Max(e.Stamp)
	c.trackImport(e)
	t.markDirty(c)

	arrived := e
	e, err = t.deduplicate(c, e, source.unusedKey)
	if err != nil {
		return err
	}
	if t.sharesDup(arrived, e) && !source.isBackfilled {
		destinations = union(destinations, source.replicasToNotify(recipients, e, true))
	}
	if e.IsDeleted() { // the Raft entry may contain the deleted content
		t.recordDeletion()
	}
	if t.hasExpiredElsewhere(e) { // a backfill brings the pin first
		if err := t.deletePin(c.id, e.ID()); err != nil {
			return err
		}
	}

	if err := t.recordFileUses(e, arrived.Files); err != nil {
		return err
	}
	if err := t.put(eventKey(e.Conv, e.ID()), logpb.FromEvent(e)); err != nil {
		return err
	}

	if err := t.addToThread(e); err != nil {
		return err
	}
	if err := t.indexActivity(e); err != nil {
		return err
	}
	if err := t.trackEarlyReactions(c, e, source); err != nil {
		return err
	}
	if err := t.indexCurrent(e); err != nil {
		return err
	}
	if isListed(e, t.version) && c.lastListedAt.Before(e.Place()) {
		c.lastListed = e.ID()
		c.lastListedAt = e.Place()
	}

	row.Event = e
	if source.region == "" && !source.isBackfilled && !e.Imported && t.receivedAt != 0 {
		row.Trace = &logpb.DeliveryTrace{AcceptedAt: t.receivedAt, AcceptedBy: t.acceptedBy}
	}
	if err := t.addRow(row, destinations...); err != nil {
		return err
	}
	if e.Stored && t.version >= versionMissingContent {
		c.missingRow = t.s.meta.GetRows()
	}

	if err := t.repairCopies(c, e, source, recipients); err != nil || e.Ref.IsZero() {
		return err
	}
	return t.followThread(c, e, source)
}

// replicasToNotify selects the regions to which this region must forward event e. Usually these are the regions to
// which the event's own region does not send it. If one region leaves a conversation while another enters it, the
// leaving region doesn't know of the new one. It sends its latest events only to the regions that it knows, and those
// regions forward the events. All regions forward deletions, because some regions that need them hold no replica. With
// isForAll, all regions forward e, whatever its kind. This is for restrictions: a region that cannot reach the region
// where a user was removed would otherwise continue to send new messages to that user. It is also for new dups, and for
// the events of former replicas.
func (s eventSource) replicasToNotify(regions []string, e *event.Event, isForAll bool) []string {
	known := s.destinations
	if isForAll || e.Kind == event.KindDelete {
		known = nil
	} else if len(known) == 0 {
		return nil
	}

	var remaining []string
	for _, region := range regions {
		if region != s.region && region != event.RegionOf(e.Origin) && !slices.Contains(known, region) {
			remaining = append(remaining, region)
		}
	}
	return remaining
}

// union returns the elements of a, followed by the elements of b that are not in a. It changes neither slice.
func union(a, b []string) []string {
	out := a[:len(a):len(a)]
	for _, s := range b {
		if !slices.Contains(a, s) {
			out = append(out, s)
		}
	}
	return out
}

// isListed reports whether a conversation list may show e as the latest event, under the rules of a version.
func isListed(e *event.Event, version uint32) bool {
	return e.Kind == event.KindMessage || e.ServerMade() || (e.IsCall() && version >= versionCalls)
}

// writeServerEvent writes an event that the server creates.
func (t *txn) writeServerEvent(c *conversation, e *event.Event) (Result, error) {
	if e.Kind != event.KindLeave {
		e.Before = slices.Clone(c.heads)
	}
	if err := t.addBasis(c, e); err != nil {
		return Result{}, err
	}

	t.assignSeq(c, e)
	e.Key = e.ID().String() // server events are never sent again, so the ID serves as the key
	if err := e.Check(); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	if err := t.writeEvent(c, e, eventSource{}); err != nil {
		return Result{}, err
	}
	return Result{ID: e.ID(), Stamp: e.Stamp}, nil
}
