package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// replicate writes a batch that a link has read from another region's log, together with the position that it
// reaches. It writes all items or none. It refuses a batch that does not continue the current position, or that needs
// events which are missing here.
func (t *txn) replicate(batch *logpb.ReplicationBatch) (Result, error) {
	if r := t.s.meta.GetRollback(); r != nil {
		return refuseForRollback(r), nil
	}
	if batch.GetDatabase() && t.version >= versionRecovery {
		return t.restoreFromDatabase(batch)
	}

	from := event.RegionOf(batch.GetOrigin())
	if event.CheckOrigin(batch.GetOrigin()) != nil || from == t.s.region || batch.GetUpto() < batch.GetAfter() {
		return refuse(coded.BadRequest,
			"replicated from %q, rows %d to %d: want another region's origin and ascending rows",
			batch.GetOrigin(), batch.GetAfter(), batch.GetUpto()), nil
	}
	if batch.GetReconciliation() != nil {
		return t.applyReconciliation(from, batch)
	}

	p, err := t.linkPosition(from)
	if err != nil {
		return Result{}, err
	}
	if batch.GetAhead() > 0 && t.version >= versionReadAhead {
		return t.replicateAhead(from, p, batch)
	}

	if !isReadable(p, batch.GetOrigin()) {
		return refuse(coded.WrongPosition, "the commit log has no position in %s to resume from",
			batch.GetOrigin()), nil
	}
	if p.GetRow() != batch.GetAfter() {
		return refuse(coded.WrongPosition, "the commit log is at row %d of %s, not %d",
			p.GetRow(), batch.GetOrigin(), batch.GetAfter()), nil
	}

	if refusal, err := t.writeItems(from, batch); refusal != nil || err != nil {
		return Result{Refusal: refusal}, err
	}

	p.Row = batch.GetUpto()
	if t.version >= versionTenures {
		p.Tenure = batch.GetTenure()
	}
	p.Reconcile = slices.ContainsFunc(batch.GetItems(), (*logpb.ReplicationItem).GetReconcile)
	return Result{}, t.put(linkKey(from), p)
}

// writeItems writes all items or none.
func (t *txn) writeItems(from string, batch *logpb.ReplicationBatch) (*coded.Error, error) {
	p := itemPlan{
		t:           t,
		from:        from,
		reconciling: batch.GetReconciliation() != nil || batch.GetDatabase(),
		heads:       make(map[event.Conv]event.Cursor),
	}
	p.keepsPosition = t.keepsPosition(batch)
	if refusal, err := p.planItems(batch.GetItems()); refusal != nil || err != nil {
		return refusal, err
	}

	for _, apply := range p.changes {
		if err := apply(); err != nil {
			return nil, err
		}
		if err := t.settleWithheld(); err != nil {
			return nil, err
		}
	}

	if err := t.settleAll(); err != nil {
		return nil, err
	}
	return nil, t.writeEvictions()
}

// itemPlan checks the items of a batch, and collects their changes. It leaves out items that the state already
// contains.
type itemPlan struct {
	t    *txn
	from string // the region from whose log the items were read
	// reconciling is set if the items are from a reconciliation, which fetches missing events afterward.
	reconciling bool
	heads       map[event.Conv]event.Cursor // the heads of conversations after the planned changes
	// One function for each item that changes something. They run once all items are accepted.
	changes []func() error

	keepsPosition bool         // see txn.keepsPosition
	deleted       []event.Conv // the rooms whose tombstones are planned
	signedSets    []string     // the keys of the signed sets with planned changes
}

// planItems plans all items. It does not change the state.
func (p *itemPlan) planItems(items []*logpb.ReplicationItem) (*coded.Error, error) {
	for i, item := range items {
		isDeleted, refusal, err := p.planDeletion(item)
		switch {
		case isDeleted || err != nil:
		case item.GetSnapshot() != nil:
			refusal, err = p.planSnapshot(item.GetSnapshot())
		case item.GetReconcile(): // see replicate
		case item.GetDeleted() != nil && p.t.version >= VersionBareDeletions:
			refusal = p.planBareDeletion(item.GetDeleted())
		case item.GetLost() != nil:
			refusal, err = p.planLost(item.GetLost())
		case item.GetReadMark().GetThread() != nil && p.t.version >= versionThreads:
			refusal, err = p.planThreadMark(item)
		case item.GetReadMark() != nil:
			refusal, err = p.planReadMark(item)
		case item.GetEnvelope() != nil:
			kind, x := carriedBy(item.GetEnvelope(), p.t.version)
			refusal = kind.merge(p, x)
		default:
			refusal, err = p.planEvent(item)
		}

		if refusal != nil && refusal.Code == coded.BadRequest {
			refusal.Message = fmt.Sprintf("item %d: %s", i, refusal.Message)
		}
		if refusal != nil || err != nil {
			return refusal, err
		}
	}
	return nil, nil
}

// add plans a change.
func (p *itemPlan) add(apply func() error) { p.changes = append(p.changes, apply) }

// destinations returns the regions that get the row of a record from another region. Usually only this region gets it.
// The other regions read the row in the log where it was written: if this region forwarded a move, it could arrive
// before the events from the former home. In a reconciliation the result is nil, which means all regions, because the
// log with the original row may be lost.
func (p *itemPlan) destinations() []string {
	if p.reconciling {
		return nil
	}
	return []string{p.t.s.region}
}

func (p *itemPlan) head(id event.Conv) (head event.Cursor, known bool, err error) {
	if h, ok := p.heads[id]; ok {
		return h, true, nil
	}
	c, err := p.t.loadConversation(id)
	if err != nil || c == nil {
		return nil, false, err
	}
	return c.heads, true, nil
}

func (p *itemPlan) planSnapshot(snapshot *logpb.ConversationSnapshot) (*coded.Error, error) {
	id, err := checkSnapshot(snapshot)
	if err == nil && p.t.version >= versionRoomChanges {
		err = checkAttributes(snapshot)
	}
	if err == nil && p.t.version >= versionDecisions {
		err = checkDecisions(snapshot.GetDecisions())
	}
	if err == nil && p.t.version >= versionAllDecisions {
		err = checkHeads(snapshot.GetHorizon().GetUpto())
	}
	if err != nil {
		return refuse(coded.BadRequest, "%v", err).Refusal, nil
	}
	if refusal := p.t.checkZone(id, snapshot.GetZone()); refusal != nil {
		return refusal, nil
	}

	want := logpb.ToCursor(snapshot.GetHeads())
	have, known, err := p.head(id)
	switch {
	case err != nil:
		return nil, err
	case known && !p.reconciling && !have.Covers(want):
		return p.refuseMissing(id, want)
	case !known && p.t.hasOnlyLeaves(snapshot):
		p.add(func() error { return p.t.keepLeaves(id, snapshot.GetMemberships()) })
		return nil, nil
	case !known && snapshot.GetBrief():
		return p.refuseMissing(id, nil)
	case !known && p.reconciling && !needsReplica(snapshot, p.t.s.region) && !p.t.isRestoringConversation():
		return nil, nil // this region needs no replica, and has never had one
	case !known && p.startsEmpty(snapshot):
		p.heads[id] = nil
	case !known:
		p.heads[id] = want
	}

	p.add(func() error { return p.applySnapshot(id, snapshot) })
	return nil, nil
}

// applySnapshot starts a replica or, if the replica already exists, adds what it lacks.
func (p *itemPlan) applySnapshot(conv event.Conv, snapshot *logpb.ConversationSnapshot) error {
	c, err := p.t.loadConversation(conv)
	if err == nil && p.reconciling && p.t.version >= versionRecovery {
		err = p.t.recordLostMoves(snapshot.GetMemberships())
	}
	switch {
	case err != nil:
		return err
	case c != nil:
		return p.t.mergeSnapshot(p.from, c, snapshot)
	default:
		return p.t.startReplica(p.from, conv, snapshot, p.startsEmpty(snapshot))
	}
}

// startsEmpty reports whether all events of a new replica are fetched. If the sender would have to read some of them
// from a lost region, the replica starts at the heads instead: that region may come back.
func (p *itemPlan) startsEmpty(snapshot *logpb.ConversationSnapshot) bool {
	return p.reconciling && (!p.keepsPosition || snapshot.GetComplete())
}

// needsReplica reports whether a member in the snapshot needs a replica in region.
func needsReplica(snapshot *logpb.ConversationSnapshot, region string) bool {
	return slices.ContainsFunc(snapshot.GetMemberships(), func(membership *logpb.Membership) bool {
		return needsReplicaIn(membership, region)
	})
}

// checkSnapshot returns the ID of the snapshot's conversation, or an error if the snapshot is not valid.
func checkSnapshot(snapshot *logpb.ConversationSnapshot) (event.Conv, error) {
	id, err := event.ConvFromBytes(snapshot.GetConv())
	if err != nil {
		return id, err
	}
	if err := checkHeads(snapshot.GetHeads()); err != nil {
		return id, err
	}

	for _, membership := range snapshot.GetMemberships() {
		m := event.Member{
			User: membership.GetMember().GetUser(),
			Home: membership.GetMember().GetHome(),
			Role: membership.GetMember().GetRole(),
		}
		if err := m.Check(); err != nil {
			return id, fmt.Errorf("memberships: %w", err)
		}
	}
	for _, m := range snapshot.GetReadMarks() {
		if err := checkReadUser(m); err != nil {
			return id, err
		}
	}
	return id, nil
}

func checkHeads(heads []*logpb.Pos) error {
	if err := logpb.ToCursor(heads).Check(); err != nil {
		return fmt.Errorf("heads: %w", err)
	}
	return nil
}

func (p *itemPlan) planEvent(item *logpb.ReplicationItem) (*coded.Error, error) {
	e, err := item.GetEvent().Event()
	if err == nil {
		e.Files = p.t.filesOf(item.GetEvent())
		err = e.Check()
	}
	if err != nil {
		return refuse(coded.BadRequest, "%v", err).Refusal, nil
	}

	if p.t.version < versionMessageFields { // earlier versions lack these fields
		e.Mentions = nil
		e.Thread = event.ID{}
		e.Forwarded = ""
	}
	e.InThread = e.InThread && p.t.version >= versionThreads
	e.Imported = e.Imported && p.t.version >= versionImport
	if p.t.version < versionDecisions {
		e.Basis = nil
	}

	have, known, err := p.head(e.Conv)
	if err != nil {
		return nil, err
	}
	if !known && e.Kind == event.KindDelete {
		p.add(func() error { return p.t.keepDeletion(e.Conv, e.Ref) }) // the conversation was lost with the log
		return nil, nil
	}
	if !known {
		return p.refuseMissing(e.Conv, nil)
	}

	if e.Kind == event.KindDup && p.t.version >= versionSharedDups {
		p.add(func() error { return p.t.requestFirstCopy(e.Conv, e.Ref, e.ID()) })
	}

	apply := func() error { return p.applyEvent(e, item) }
	switch head := have.Get(e.Origin); {
	case e.Seq <= head:
		// The deletion may be below the history start while edits of the deleted event are above.
		c, err := p.t.loadConversation(e.Conv)
		if err != nil {
			return nil, err
		}
		if e.Kind == event.KindDelete || (c != nil && c.isInGap(e.ID())) {
			p.add(apply)
		} else {
			p.add(func() error { return p.t.recordIfDeleted(e) })
		}
	case e.Seq == head+1:
		p.heads[e.Conv] = have.With(e.Origin, e.Seq)
		p.add(apply)
	default:
		if e.Kind == event.KindDelete {
			// A region that no longer holds a replica receives deletions only.
			c, err := p.t.loadConversation(e.Conv)
			if err != nil || p.reconciling || (c != nil && c.membersAt(p.t.s.region) == 0) {
				p.add(apply)
				return nil, err
			}
		}
		return p.refuseMissing(e.Conv, have.With(e.Origin, e.Seq-1))
	}
	return nil, nil
}

// applyEvent writes an event that is next in its origin's sequence, or lies in a gap. Among earlier events, it applies
// only deletions.
func (p *itemPlan) applyEvent(e *event.Event, item *logpb.ReplicationItem) error {
	t := p.t
	c, err := t.loadConversation(e.Conv)
	if err != nil {
		return err
	}
	if err := t.settleBefore(c, e); err != nil {
		return err
	}

	id := e.ID()
	if id.Seq == c.heads.Get(id.Origin)+1 {
		source := eventSource{region: p.from, destinations: item.GetDestinations(), isReconciled: p.reconciling}
		source.hadMembers = c.membersAt(t.s.region) > 0
		if t.receivedAt != 0 {
			source.trace = item.GetTrace()
		}
		return t.writeEvent(c, e, source)
	}

	if c.isInGap(id) {
		exists, err := t.has(eventKey(c.id, id))
		if err != nil {
			return err
		}
		c.shrinkGap(id)
		t.markDirty(c)
		if !exists {
			return t.writeEvent(c, e, eventSource{region: p.from, isInGap: true})
		}
	}

	if e.Kind != event.KindDelete {
		return nil
	}
	if id.Seq > c.heads.Get(id.Origin) {
		if err := t.keepStrayDeletion(c, e); err != nil {
			return err
		}
	}
	return t.applyDeletion(c, e) // see planEvent
}

// refuseMissing refuses a batch because events up to want are missing. Missing.Have describes the log before the batch,
// because the fetched events are written before all items of the batch.
func (p *itemPlan) refuseMissing(conv event.Conv, want event.Cursor) (*coded.Error, error) {
	c, err := p.t.loadConversation(conv)
	if err != nil {
		return nil, err
	}

	missing := &Missing{Conv: conv, UnknownConversation: c == nil}
	if c != nil {
		missing.Have, missing.Want = slices.Clone(c.heads), want
	}
	r := coded.Errorf(coded.MissingEvents, "%v", missing)
	r.Cause = missing
	return r, nil
}

// startReplica creates a replica that starts at the heads of the snapshot, with the sender as history region. During
// a reconciliation the replica starts empty and all events are fetched: this region may have held them before, and
// others may use it as their history region.
func (t *txn) startReplica(from string, conv event.Conv, snapshot *logpb.ConversationSnapshot, reconciling bool) error {
	c := &conversation{
		id:           conv,
		kind:         snapshot.GetKind(),
		name:         snapshot.GetName(),
		zone:         t.zoneOf(snapshot),
		heads:        logpb.ToCursor(snapshot.GetHeads()),
		historyStart: logpb.ToCursor(snapshot.GetHeads()),
		latestStamp:  logpb.ToStamp(snapshot.GetTs(), snapshot.GetN()),
	}
	if reconciling {
		c.heads = nil
		c.historyStart = nil
	}
	if t.version >= versionAllDecisions {
		c.horizon = snapshot.GetHorizon()
	}
	if len(c.historyStart) > 0 {
		c.historyRegion = from
		c.historyStartStamp = c.latestStamp
	}
	t.addKnownReplicas(c, snapshot)
	t.markDirty(c)

	if err := cmp.Or(t.mergeAttributes(c, snapshot), t.shareBlocks(c)); err != nil {
		return err
	}
	if err := t.mergeDecisions(c, snapshot.GetDecisions(), true); err != nil {
		return err
	}

	info := c.info()
	memberships, err := t.addMemberships(c, snapshot)
	if err != nil {
		return err
	}
	for _, membership := range memberships {
		if !needsReplicaIn(membership, t.s.region) {
			continue
		}

		info.Joined = append(info.Joined, membership.GetMember().GetUser())
		isStandby := t.version >= versionSnapshotBackfill && membership.GetNextHome() == t.s.region
		if t.hasMovedHere(membership) || isStandby { // the user was a member before, or their home may fail
			if err := t.requestBackfill(c); err != nil {
				return err
			}
		}
	}

	if err := t.addReadMarks(c, snapshot.GetReadMarks()); err != nil {
		return err
	}
	if err := t.findSuccessor(c); err != nil {
		return err
	}
	if _, err := t.withholdVoidJoins(c, info); err != nil {
		return err
	}

	if reconciling {
		if err := t.sendSnapshotToOthers(c, from); err != nil {
			return err
		}
	}

	if len(info.Joined)+len(info.Left) == 0 {
		return nil
	}
	// The joins of these users are below the heads, and have no rows here.
	if err := t.describeMembers(info, c); err != nil {
		return err
	}
	return t.addRow(&MembersChanged{Info: info, Snapshot: t.forOwnReaders(snapshot)}, t.s.region)
}
