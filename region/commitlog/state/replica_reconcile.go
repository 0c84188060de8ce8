package state

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A region reconciles with another region if it has no position from which it could read the other's log: when it is
// new, and when a log was lost. The lost log may be its own, the other region's, or a third region's log that the other
// region had read. Some regions may have replicated events of the lost log that others have not.
//
// The other region sends snapshots of all conversations that have a replica here. Memberships are applied at once.
// Events are fetched above the heads and in gaps. Reconciliation may be interrupted anywhere and start again: only
// its last entry sets the position, to the row that the other log had reached when it began.

const (
	// maxReconcileKeys and maxReconcileBytes bound how much one call of Reconcile examines and returns.
	maxReconcileKeys  = 1_000
	maxReconcileBytes = 1 << 20
)

// Reconcile returns what a region must compare with its own state, starting at the database key start, or at the
// beginning if start is nil. next is the key at which to continue, or nil at the end.
//
// For a conversation of which the region no longer needs a replica, it returns only that region's memberships, the
// leaves and the deletions, and no thread marks. The keeper of an empty room also gets its heads. It returns the
// records of recordKinds whose audience and zone include the region.
func (r Reader) Reconcile(region string, start []byte) (items []*logpb.ReplicationItem, next []byte, err error) {
	keys := 0
	size := 0
	add := func(item *logpb.ReplicationItem) {
		items = append(items, item)
		size += item.SizeVT()
	}

	for _, part := range r.reconciledTables(region, add) {
		from := []byte{part.table}
		if len(start) > 0 && start[0] != part.table {
			continue // an earlier call has returned this table
		} else if len(start) > 0 {
			from = start
			start = nil
		}

		err := r.scan(from, []byte{part.table + 1}, func(key, value []byte) (bool, error) {
			if keys == knob.ReconciledKeys.Or(maxReconcileKeys) || size >= maxReconcileBytes {
				next = bytes.Clone(key)
				return false, nil
			}
			keys++
			return true, part.add(key, value)
		})
		if err != nil || next != nil {
			return items, next, err
		}
	}
	return items, nil, nil
}

// reconciledTable is a table that a region compares with its own. add converts one of its keys and values to items.
type reconciledTable struct {
	table byte
	add   func(key, value []byte) error
}

// reconciledTables returns the tables in the order in which Reconcile reads them.
func (r Reader) reconciledTables(region string, add func(*logpb.ReplicationItem)) []reconciledTable {
	tables := []reconciledTable{
		{tableConv, func(key, value []byte) error {
			var x logpb.Conversation
			if err := x.UnmarshalVT(value); err != nil {
				return err
			}

			c := decodeConversation(event.Conv(key[1:]), &x)
			snapshot, err := r.reconcileSnapshot(c, region)
			if err != nil || snapshot == nil {
				return err
			}
			add(&logpb.ReplicationItem{Snapshot: snapshot})

			heads, err := r.headsForKeeper(c, region)
			if heads != nil {
				add(&logpb.ReplicationItem{Snapshot: heads})
			}
			return err
		}},
		{tableDeletion, r.deletionsFor(region, add)},
		{tableThreadMark, r.threadMarksFor(region, add)},
	}

	residency := r.residencyOf(region)
	for _, k := range recordKinds {
		addRecord := func(key, value []byte) error {
			x, err := k.decode(r, key, value)
			if err != nil || x == nil {
				return err
			}
			if isNeeded, err := r.isInAudience(region, k.regions(x)); err != nil || !isNeeded {
				return err
			}

			x, err = k.zone.within(x, residency)
			if x != nil {
				add(RecordItem(x))
			}
			return err
		}

		for _, table := range k.key.tables {
			at := len(tables)
			if table == tableAccount { // a deactivation must precede the events that were written after it
				at = 0
			}
			tables = slices.Insert(tables, at, reconciledTable{table, addRecord})
		}
	}
	return tables
}

// deletionsFor returns the callback for the keys of tableDeletion. The callback calls add for each deletion that region
// needs when it reconciles.
func (r Reader) deletionsFor(region string, add func(*logpb.ReplicationItem)) func(key, value []byte) error {
	var c *conversation // the conversation of the latest key
	return func(key, value []byte) error {
		id, err := decodeID(key, 1+len(event.Conv{}))
		if err != nil {
			return err
		}
		if conv := event.Conv(key[1:]); c == nil || c.id != conv {
			if c, err = r.conversation(conv); err != nil || c == nil {
				return err
			}
		}

		if !slices.Contains(c.regionsWithEvents(""), region) {
			return nil // the region has nothing to delete
		}
		if len(value) > 0 { // see keepStrayDeletion
			stray := &logpb.Event{}
			if err = stray.UnmarshalVT(value); err == nil {
				add(&logpb.ReplicationItem{Event: stray})
			}
			return err
		}

		if c.membersAt(region) > 0 && c.zone == nil {
			return nil // the region fetches the deletion as an event, which it can't after leaving a zone
		}
		e, err := r.Event(c.id, id)
		if e != nil {
			add(&logpb.ReplicationItem{Event: logpb.FromEvent(e)})
		}
		return err
	}
}

// reconcileSnapshot returns the snapshot of c for a region that reconciles. A region that needs a replica gets the full
// snapshot. A region that only held events in the past gets just the ended memberships and its own users' memberships.
func (r Reader) reconcileSnapshot(c *conversation, region string) (*logpb.ConversationSnapshot, error) {
	if c.membersAt(region) > 0 || (c.settings.IsDeleted() && c.zone.Allows(region)) {
		return r.conversationSnapshot(c, maxSentDecisionBytes)
	}
	if !slices.Contains(c.regionsWithEvents(""), region) {
		return nil, nil
	}

	snapshot := &logpb.ConversationSnapshot{Conv: c.id[:], Kind: c.kind, Name: c.name, Zone: c.zone}
	snapshot.Settings = c.visibilitySettings()
	err := r.eachMembership(c.id, "", func(membership *logpb.Membership) bool {
		if membership.GetLeft() || hasHomeIn(membership, region) {
			snapshot.Memberships = append(snapshot.Memberships, membership)
		}
		return true
	})
	return snapshot, err
}

// IsForFormerReplica reports whether a snapshot has neither heads nor current members. Reconcile returns such a
// snapshot if it knows of no member in the reconciling region, although one may have joined there meanwhile.
func IsForFormerReplica(snapshot *logpb.ConversationSnapshot) bool {
	hasMembers := slices.ContainsFunc(snapshot.GetMemberships(), isCurrent)
	return snapshot != nil && len(snapshot.GetHeads()) == 0 && !hasMembers
}

// applyReconciliation applies the changes that a reconciliation has found. The last batch sets the position from which
// the link resumes reading.
func (t *txn) applyReconciliation(from string, batch *logpb.ReplicationBatch) (Result, error) {
	p, err := t.linkPosition(from)
	if err != nil {
		return Result{}, err
	}
	keepsPosition := t.keepsPosition(batch)
	if isReadable(p, batch.GetOrigin()) && !keepsPosition && !t.haveZonesChanged(p, batch.GetReconciliation()) {
		return refuse(coded.WrongPosition, "the commit log continues from row %d of %s: no reconciliation is needed",
			p.GetRow(), batch.GetOrigin()), nil
	}

	if refusal, err := t.writeItems(from, batch); refusal != nil || err != nil {
		return Result{Refusal: refusal}, err
	}
	t.inheritPositions(batch.GetReconciliation().GetPositions())
	if err := t.forwardHeads(from, batch.GetItems()); err != nil {
		return Result{}, err
	}

	if keepsPosition || !batch.GetReconciliation().GetDone() {
		return Result{}, nil
	}
	if p.GetOrigin() != "" && p.GetOrigin() != batch.GetOrigin() &&
		(t.version < versionRecovery || !SameLog(p.GetOrigin(), batch.GetOrigin())) {
		// The former log may have sent events to this region alone, and no other region would forward them.
		if err := t.addRow(&ReconciliationRequested{}); err != nil {
			return Result{}, err
		}
	}

	former := p.GetFormer()
	if p.GetOrigin() != "" && !SameLog(p.GetOrigin(), batch.GetOrigin()) {
		read := FurthestRead(p)
		former = &logpb.PositionCheck{Origin: read.GetOrigin(), Row: read.GetRow(), Tenure: read.GetTenure()}
	}
	p = &logpb.LinkPosition{Origin: batch.GetOrigin(), Row: batch.GetUpto(), Ahead: p.GetAhead()}
	if t.version >= versionTenures {
		p.Tenure = batch.GetTenure()
		p.Former = former
	}
	if t.version >= versionZones {
		p.Zones = batch.GetReconciliation().GetZones()
	}
	return Result{}, t.put(linkKey(from), p)
}

// keepsPosition reports whether a batch is from a reconciliation that runs while the link keeps reading. Such a
// reconciliation fetches what the other region has read from a third, lost region.
func (t *txn) keepsPosition(batch *logpb.ReplicationBatch) bool {
	return t.version >= versionRemoval && batch.GetReconciliation().GetKeepsPosition()
}

// forwardHeads sends the heads of each conversation whose events were fetched to the other regions with a replica.
// The events' own region may not know all of those regions.
func (t *txn) forwardHeads(from string, items []*logpb.ReplicationItem) error {
	forwarded := make(map[event.Conv]bool)
	for _, item := range items {
		id, err := event.ConvFromBytes(item.GetEvent().GetConv())
		if err != nil || forwarded[id] {
			continue // a snapshot, or sent already
		}
		forwarded[id] = true

		c, err := t.loadConversation(id)
		if err != nil {
			return err
		}
		if c == nil {
			continue
		}

		snapshot := c.briefSnapshot()
		for _, region := range c.replicaRegions(t.s.region) {
			if region == from {
				continue
			}
			if err := t.addRow(&SnapshotSent{snapshot}, region); err != nil {
				return err
			}
		}
	}
	return nil
}

// sendSnapshotToOthers sends a snapshot of c to all regions with a replica, other than the region named by except.
func (t *txn) sendSnapshotToOthers(c *conversation, except string) error {
	return t.sendSnapshotTo(c, slices.DeleteFunc(slices.Clone(c.replicaRegions(t.s.region)), func(region string) bool {
		return region == except
	}))
}

// isReadable reports whether reading the log with this origin can resume from p.
func isReadable(p *logpb.LinkPosition, origin string) bool {
	return p.GetOrigin() == origin && !p.GetReconcile()
}

// bootstrap starts the log, or a new log on the state of a former log. The former log may have sent rows that this
// state lacks, and may have read further in other logs, so this region reconciles with all others.
func (t *txn) bootstrap(b *logpb.Bootstrap) error {
	former := t.s.meta.GetBootstrap()
	t.s.meta.Bootstrap = b
	if former == nil || former.GetOrigin() == b.GetOrigin() {
		return nil
	}
	t.s.meta.Rollback = nil
	return errors.Join(t.delete([]byte{tablePlacement}), t.holdRetention(), t.holdDeletions(), t.reconcileWithAll())
}

// reconcileWithAll makes this region reconcile with all others before it resumes reading their logs.
func (t *txn) reconcileWithAll() error {
	positions := make(map[string]*logpb.LinkPosition)
	err := t.scan([]byte{tableLink}, []byte{tableLink + 1}, func(key, value []byte) (bool, error) {
		p := &logpb.LinkPosition{}
		positions[string(key)] = p
		return true, p.UnmarshalVT(value)
	})

	for key, p := range positions {
		p.Reconcile = true
		err = errors.Join(err, t.put([]byte(key), p))
	}
	return err
}

// mergeSnapshot applies a snapshot of a conversation that is known here: memberships, roles and read marks. Usually
// they are known too, but the events that set them may be lost, or not fetched yet.
func (t *txn) mergeSnapshot(from string, c *conversation, snapshot *logpb.ConversationSnapshot) error {
	if snapshot.GetComplete() && len(c.historyStart) > 0 && c.historyRegion != from &&
		logpb.ToCursor(snapshot.GetHeads()).Covers(c.historyStart) {
		c.historyRegion = from // the former history region may have lost some of the events
		t.markDirty(c)
	}
	if latest := logpb.ToStamp(snapshot.GetTs(), snapshot.GetN()); c.latestStamp.Compare(latest) < 0 {
		c.latestStamp = latest
		t.markDirty(c)
	}
	t.addKnownReplicas(c, snapshot)

	for _, m := range snapshot.GetReadMarks() {
		if err := t.raiseAndSendReadMark(c, m.GetUser(), logpb.ToCursor(m.GetUpto()), []string{from}); err != nil {
			return err
		}
		if err := t.mergeJoins(c, m); err != nil {
			return err
		}
		if err := t.applyAndSendDMSettings(c, m.GetUser(), m.GetDmSettings(), []string{from}); err != nil {
			return err
		}
	}

	attributesErr := t.mergeAttributes(c, snapshot)
	decisionsErr := t.mergeDecisions(c, snapshot.GetDecisions(), false)
	if err := errors.Join(attributesErr, decisionsErr); err != nil {
		return err
	}
	t.lowerHorizon(c, snapshot)
	if t.version >= versionModeration && from != t.s.region && len(snapshot.GetMemberships()) > 0 {
		t.comparisons = append(t.comparisons, func() error { return t.enforceBans(c) })
	}

	info := c.info()
	later, replaced, err := t.laterMemberships(c, snapshot.GetMemberships())
	if err != nil {
		return err
	}
	for i, membership := range later {
		if user := membership.GetMember().GetUser(); !membership.GetLeft() {
			info.Joined = append(info.Joined, user)
		} else if replaced[i] != nil && !replaced[i].GetLeft() {
			info.Left = append(info.Left, user)
		}
	}

	if len(later) == 0 {
		return cmp.Or(t.findSuccessor(c), t.answerKeeper(from, c, snapshot))
	}
	if t.hasOnlyLeaves(snapshot) {
		return t.applyLeaves(from, c, snapshot, later, info)
	}

	except := from
	if c.membersAt(from) == 0 {
		// The sender lacks the events that were written here before this region knew of the sender's replica.
		except = ""
	}

	replicas := c.replicaRegions(t.s.region)
	for i, membership := range later {
		// Request the backfill now: if the join event arrives later, it no longer changes the membership.
		if t.version >= versionSnapshotBackfill && t.isReturningAuthor(c, replaced[i], membership) {
			if err := t.requestBackfill(c); err != nil {
				return err
			}
		}
		if err := t.setMembership(c, membership); err != nil {
			return err
		}
	}
	if err := t.findSuccessor(c); err != nil {
		return err
	}

	hasWithheld, err := t.withholdVoidJoins(c, info)
	if err == nil && hasWithheld { // another region would announce the room to the members in a snapshot
		err = t.settleWithheld()
	}
	if err != nil {
		return err
	}

	if err := t.sendSnapshotToOthers(c, except); err != nil {
		return err
	}
	if err := t.relayAfterDeparture(c, replicas); err != nil {
		return err
	}
	if err := t.sendLeaves(c, later, append([]string{from}, c.replicaRegions(t.s.region)...)...); err != nil {
		return err
	}
	if err := t.sendHeadsToKeeper(c); err != nil {
		return err
	}

	if len(info.Joined)+len(info.Left) == 0 {
		return nil // only users who had left before have changed
	}
	if err := t.describeMembers(info, c); err != nil {
		return err
	}
	return t.addRow(&MembersChanged{Info: info, Snapshot: t.forOwnReaders(snapshot)}, t.s.region)
}
