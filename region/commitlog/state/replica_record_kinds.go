package state

import (
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/audit"
	"github.com/parley-chat/parley/region/commitlog/state/internal/roster"
)

// recordKinds declares each kind of record that regions replicate besides the content of conversations. Rows, links,
// reconciliation, the feeds of nodes and the database all take the kinds from this table. replica_record_rules.go
// defines the values for each field. Reconcile returns the kinds in this order. Homes come first, so that carriedBy
// tries them last.
var recordKinds []recordKind

// recordKind is an entry of recordKinds. All fields are required.
type recordKind struct {
	since   uint32      // the first entry version that merges the kind; it never changes after a release
	carrier *carrier    // its field in logpb.Envelope
	key     *recordKey  // where the state stores it
	merge   mergeRule   // must be idempotent, commutative and associative
	regions audienceOf  // the regions that get it, within its zone
	nodes   audienceOf  // the nodes of this region that need its rows for their clients
	zone    *zoneRule   // how it belongs to a pinned room
	content *rowContent // what a stored row leaves out, so that an erasure reaches all copies
	restore restoreRule // when a recovered log merges the database copy
}

//nolint:gochecknoinits // an initializer would be a cycle: merging a record writes a row, which looks up its kind
func init() {
	recordKinds = []recordKind{{
		since:   versionFirst,
		carrier: homeCarrier,
		key:     byUser(tableUserHome),
		merge:   mergedBy(checkUserHome, (*txn).mergeUserHome),
		regions: typed(audienceOfHome),
		nodes:   typed(audienceOfHome),
		zone:    neverPinned,
		content: keptInRow,
		restore: notRestored("the database lists this region's users, and the other regions know who has moved"),
	}, {
		since:   versionRevocations,
		carrier: carriedIn("_revocations", func(e *logpb.Envelope) **logpb.Revocation { return &e.Revocation }),
		key:     keyedBy(tableRevocation, revocationKey),
		merge:   mergedBy(checkRevocation, (*txn).addRevocation),
		regions: allRegions,
		nodes:   typed(nodesOfRevocation),
		zone:    neverPinned,
		content: keptInRow,
		restore: restoreRule{step: restoreTokens, expires: typed((*logpb.Revocation).GetExpires)},
	}, {
		since:   versionBindings,
		carrier: carriedIn("_bindings", func(e *logpb.Envelope) **logpb.Binding { return &e.Binding }),
		key:     byUser(tableBinding),
		merge:   mergedBy(checkBinding, (*txn).addBinding),
		regions: allRegions,
		nodes:   noNodes,
		zone:    neverPinned,
		content: keptInRow,
		restore: restoreRule{step: restoreCredentials},
	}, {
		since:   versionLogins,
		carrier: carriedIn("_logins", func(e *logpb.Envelope) **logpb.Login { return &e.Login }),
		key:     byUser(tableLogin),
		merge:   plannedBy((*itemPlan).planLogin),
		regions: allRegions,
		nodes:   noNodes,
		zone:    neverPinned,
		content: onlyUserInRow,
		restore: restoreRule{step: restoreCredentials},
	}, {
		since:   versionProfiles,
		carrier: carriedIn("_profiles", func(e *logpb.Envelope) **logpb.Profile { return &e.Profile }),
		key:     byUser(tableProfile).decodedBy(Reader.decodeProfile),
		merge:   mergedBy(checkProfile, (*txn).addProfile),
		regions: allRegions,
		nodes:   allNodes,
		zone:    neverPinned,
		content: onlyUserInRow,
		restore: restoreRule{step: restoreRest},
	}, {
		since:   versionEncryption,
		carrier: carriedIn("_records", func(e *logpb.Envelope) **logpb.SignedSet { return &e.RecordSet }),
		key:     keyedByAll(signedSetKeys, tableSignedSet, tableSignedRecord).decodedBy(Reader.decodeSignedSet),
		merge:   plannedBy((*itemPlan).planSignedSet),
		regions: typed(audienceOfSignedSet),
		nodes:   typed(audienceOfSignedSet),
		zone:    &zoneRule{conv: typed((*logpb.SignedSet).GetConv)},
		content: leftOutOfRow(withoutTexts, Reader.addTexts),
		restore: restoreRule{step: restoreSignedSets},
	}, {
		since:   versionRetention,
		carrier: carriedIn("_retention", func(e *logpb.Envelope) **logpb.Retention { return &e.Retention }),
		key:     keyedBy(tableRetention, keyOfRetention).decodedBy(Reader.decodeRetention),
		merge:   plannedBy((*itemPlan).planRetention),
		regions: allRegions,
		nodes:   noNodes,
		zone:    &zoneRule{zone: typed((*logpb.Retention).GetZone)},
		content: keptInRow,
		restore: restoreRule{step: restorePolicies},
	}, {
		since:   versionBots,
		carrier: carriedIn("_bots", func(e *logpb.Envelope) **logpb.Bot { return &e.Bot }),
		key:     byUser(tableBot),
		merge:   mergedBy(checkBot, (*txn).addBot),
		regions: allRegions,
		nodes:   noNodes,
		zone:    neverPinned,
		content: keptInRow,
		restore: restoreRule{step: restoreTokens},
	}, {
		since:   versionAccounts,
		carrier: carriedIn("_accounts", func(e *logpb.Envelope) **logpb.Account { return &e.Account }),
		key:     byUser(tableAccount),
		merge:   plannedBy((*itemPlan).planAccount),
		regions: allRegions,
		nodes:   noNodes,
		zone:    neverPinned,
		content: keptInRow,
		restore: restoreRule{step: restoreAccounts},
	}, {
		since: versionNotifications,
		carrier: carriedIn("_notifications",
			func(e *logpb.Envelope) **logpb.NotificationSettings { return &e.Notifications }),
		key:     byUser(tableNotifications),
		merge:   plannedBy((*itemPlan).planNotifications),
		regions: itsUser,
		nodes:   itsUser,
		zone:    neverPinned,
		content: onlyUserInRow,
		restore: restoreRule{step: restoreSettings, redact: typed(withoutEmailCode)},
	}, {
		since:   versionNotifications,
		carrier: carriedIn("_notices", func(e *logpb.Envelope) **logpb.Notices { return &e.Notices }),
		key:     keyedByAll(noticeKeys, tableNotice).decodedBy(Reader.decodeNotice),
		merge:   plannedBy((*itemPlan).planNotices),
		regions: typed(audienceOfNotices),
		nodes:   noNodes,
		zone:    &zoneRule{filter: noticesWithin},
		content: keptInRow,
		restore: notRestored("they change with each notification, and a lost one at worst repeats or drops that"),
	}, {
		since:   versionAdministration,
		carrier: carriedIn("_audit", func(e *logpb.Envelope) **logpb.AuditEntry { return &e.Audit }),
		key:     keyedBy(tableAudit, audit.Key),
		merge:   mergedBy(audit.Check, (*txn).addAudit),
		regions: allRegions,
		nodes:   noNodes,
		zone:    neverPinned,
		content: keptInRow,
		restore: restoreRule{step: restoreRest, expires: typed(audit.Expiry)},
	}, {
		since:   versionModeration,
		carrier: carriedIn("_report", func(e *logpb.Envelope) **logpb.Report { return &e.Report }),
		key:     keyedBy(tableReport, func(x *logpb.Report) []byte { return reportKey(x.GetId()) }),
		merge:   plannedBy((*itemPlan).planReport),
		regions: allRegions,
		nodes:   noNodes,
		zone:    &zoneRule{zone: typed((*logpb.Report).GetZone)},
		content: keptInRow,
		restore: restoreRule{step: restoreRest, expires: typed(reportExpiry)},
	}, {
		since:   versionRoaming,
		carrier: carriedIn("_exemptions", func(e *logpb.Envelope) **logpb.HomeExemption { return &e.Exemption }),
		key:     byUser(tableExemption),
		merge:   mergedBy(checkExemption, (*txn).addExemption),
		regions: allRegions,
		nodes:   noNodes,
		zone:    neverPinned,
		content: keptInRow,
		restore: restoreRule{step: restoreRest},
	}, {
		since:   versionDuplicateRecords,
		carrier: carriedIn("_duplicates", func(e *logpb.Envelope) **logpb.Duplicate { return &e.Duplicate }),
		key:     keyedBy(tableDuplicate, keyOfDuplicate).decodedBy(Reader.decodeDuplicate),
		merge:   mergedBy(checkDuplicate, (*txn).mergeDuplicate),
		regions: typed(audienceOfDuplicate),
		nodes:   noNodes,
		zone:    &zoneRule{conv: typed((*logpb.Duplicate).GetConv)},
		content: keptInRow,
		restore: notRestored("a region that restores both events finds them again, and other regions have the rest"),
	}, {
		since:   versionRoster,
		carrier: carriedIn("_regions", func(e *logpb.Envelope) **logpb.RegionRecord { return &e.Region }),
		key:     keyedBy(tableRegion, roster.Key),
		merge:   mergedBy(roster.Check, (*txn).mergeRegion),
		regions: allRegions,
		nodes:   noNodes,
		zone:    neverPinned,
		content: keptInRow,
		restore: restoreRule{step: restorePolicies},
	}, {
		since:   versionNodeLists,
		carrier: carriedIn("_nodes", func(e *logpb.Envelope) **logpb.NodeList { return &e.NodeList }),
		key:     keyedBy(tableNodeList, nodeListKey),
		merge:   mergedBy(checkNodeList, (*txn).mergeNodeList),
		regions: allRegions,
		nodes:   noNodes,
		zone:    neverPinned,
		content: keptInRow,
		restore: notRestored("running nodes list themselves again, and the other regions have the rest"),
	}, {
		since:   VersionErasures,
		carrier: carriedIn("_erasures", func(e *logpb.Envelope) **logpb.Erasure { return &e.Erasure }),
		key:     byUser(tableErasure),
		merge:   mergedBy(checkErasure, (*txn).mergeErasure),
		regions: allRegions,
		nodes:   noNodes,
		zone:    neverPinned,
		content: keptInRow,
		restore: restoreRule{step: restoreRest},
	}}
}

// kindOf returns the kind of a record.
func kindOf(x ReplicatedRecord) *recordKind {
	for i := range recordKinds {
		if recordKinds[i].carrier.accepts(x) {
			return &recordKinds[i]
		}
	}
	panic("no entry in recordKinds for " + x.ProtoReflect().Descriptor().FullName())
}

// carriedBy returns the record in an envelope. If its kind is newer than the given entry version, the result is the
// home of a user who never signs in, because that is how the binaries of that version read it.
func carriedBy(e *logpb.Envelope, version uint32) (*recordKind, ReplicatedRecord) {
	for i := len(recordKinds) - 1; ; i-- {
		k := &recordKinds[i]
		if x := k.carrier.unwrap(e); x != k.carrier.none && k.since <= max(version, versionFirst) {
			return k, x
		}
	}
}

// RecordItem returns a record in the form in which links and the database carry it.
func RecordItem(x ReplicatedRecord) *logpb.ReplicationItem {
	return &logpb.ReplicationItem{Envelope: kindOf(x).carrier.wrap(x)}
}
