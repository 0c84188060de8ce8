package state

import "github.com/parley-chat/parley/region/commitlog/logpb"

// recordKinds declares each kind of record that regions replicate besides the content of conversations. Rows, links,
// reconciliation, the feeds of nodes and the database know the kinds only from here. record_rules.go has the values
// for each field. Reconcile returns the kinds in this order. Homes come first, so that carriedBy tries them last.
var recordKinds []recordKind

// recordKind is an entry of recordKinds. The entries have no field names, so that the compiler demands all fields.
type recordKind struct {
	since   uint32      // the first version of entries that merge the kind; it never changes after a release
	carrier *carrier    // its field in logpb.UserHome
	key     *recordKey  // where the state stores it
	merge   mergeRule   // must be idempotent, commutative and associative
	regions audienceOf  // the regions that get it, within its zone
	nodes   audienceOf  // the nodes of this region that need its rows for their clients
	zone    *zoneRule   // how it belongs to a pinned room
	content *rowContent // what a stored row leaves out, so that an erasure reaches all copies
	restore restoreRule // when a recovered log merges the database's copy
}

//nolint:gochecknoinits // an initializer would be a cycle: merging a record writes a row, which looks up its kind
func init() {
	recordKinds = []recordKind{{
		versionFirst, homeCarrier, byUser(tableUserHome), mergedBy(checkUserHome, (*txn).mergeUserHome),
		typed(audienceOfHome), typed(audienceOfHome), neverPinned, keptInRow,
		notRestored("the database lists this region's users, and the other regions know who has moved"),
	}, {
		VersionRevocations,
		carriedIn("_revocations", func(u *logpb.UserHome) **logpb.Revocation { return &u.Revocation }),
		keyedBy(tableRevocation, revocationKey), mergedBy(checkRevocation, (*txn).addRevocation),
		allRegions, typed(nodesOfRevocation), neverPinned, keptInRow,
		restoreRule{step: restoreTokens, expires: typed((*logpb.Revocation).GetExpires)},
	}, {
		VersionBindings, carriedIn("_bindings", func(u *logpb.UserHome) **logpb.Binding { return &u.Binding }),
		byUser(tableBinding), mergedBy(checkBinding, (*txn).addBinding),
		allRegions, noNodes, neverPinned, keptInRow, restoreRule{step: restoreCredentials},
	}, {
		VersionLogins, carriedIn("_logins", func(u *logpb.UserHome) **logpb.Login { return &u.Login }),
		byUser(tableLogin), mergedBy(checkLogin, (*txn).mergeLogin),
		allRegions, noNodes, neverPinned, onlyUserInRow, restoreRule{step: restoreCredentials},
	}, {
		versionProfiles, carriedIn("_profiles", func(u *logpb.UserHome) **logpb.Profile { return &u.Profile }),
		byUser(tableProfile).decodedBy(Reader.decodeProfile), mergedBy(checkProfile, (*txn).addProfile),
		allRegions, allNodes, neverPinned, onlyUserInRow, restoreRule{step: restoreRest},
	}, {
		VersionEncryption, carriedIn("_records", func(u *logpb.UserHome) **logpb.RecordSet { return &u.RecordSet }),
		keyedByAll(recordSetKeys, tableRecordSet, tableSignedRecord).decodedBy(Reader.decodeRecordSet),
		plannedBy((*itemPlan).planRecordSet),
		typed(audienceOfRecordSet), typed(audienceOfRecordSet), &zoneRule{conv: typed((*logpb.RecordSet).GetConv)},
		leftOutOfRow(withoutTexts, Reader.addTexts), restoreRule{step: restoreRecordSets},
	}, {
		VersionRetention, carriedIn("_retention", func(u *logpb.UserHome) **logpb.Retention { return &u.Retention }),
		keyedBy(tableRetention, keyOfRetention).decodedBy(Reader.decodeRetention), plannedBy((*itemPlan).planRetention),
		allRegions, noNodes, &zoneRule{zone: typed((*logpb.Retention).GetZone)}, keptInRow,
		restoreRule{step: restorePolicies},
	}, {
		versionBots, carriedIn("_bots", func(u *logpb.UserHome) **logpb.Bot { return &u.Bot }),
		byUser(tableBot), mergedBy(checkBot, (*txn).addBot),
		allRegions, noNodes, neverPinned, keptInRow, restoreRule{step: restoreTokens},
	}, {
		VersionAccounts, carriedIn("_accounts", func(u *logpb.UserHome) **logpb.Account { return &u.Account }),
		byUser(tableAccount), plannedBy((*itemPlan).planAccount),
		allRegions, noNodes, neverPinned, keptInRow, restoreRule{step: restoreAccounts},
	}, {
		versionNotifications,
		carriedIn("_notifications", func(u *logpb.UserHome) **logpb.NotificationSettings { return &u.Notifications }),
		byUser(tableNotifications), plannedBy((*itemPlan).planNotifications),
		itsUser, itsUser, neverPinned, onlyUserInRow,
		restoreRule{step: restoreSettings, redact: typed(withoutEmailCode)},
	}, {
		versionNotifications,
		carriedIn("_notices", func(u *logpb.UserHome) **logpb.Notices { return &u.Notices }),
		keyedByAll(noticeKeys, tableNotice).decodedBy(Reader.decodeNotice), plannedBy((*itemPlan).planNotices),
		typed(audienceOfNotices), noNodes, &zoneRule{filter: noticesWithin}, keptInRow,
		notRestored("they change with each notification, and a lost one at worst repeats or drops that"),
	}, {
		versionAdministration, carriedIn("_audit", func(u *logpb.UserHome) **logpb.AuditEntry { return &u.Audit }),
		keyedBy(tableAudit, auditKey), mergedBy(checkAudit, (*txn).addAudit),
		allRegions, noNodes, neverPinned, keptInRow, restoreRule{step: restoreRest, expires: typed(auditExpiry)},
	}, {
		versionModeration, carriedIn("_report", func(u *logpb.UserHome) **logpb.Report { return &u.Report }),
		keyedBy(tableReport, func(x *logpb.Report) []byte { return reportKey(x.GetId()) }),
		plannedBy((*itemPlan).planReport),
		allRegions, noNodes, &zoneRule{zone: typed((*logpb.Report).GetZone)}, keptInRow,
		restoreRule{step: restoreRest, expires: typed(reportExpiry)},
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

// carriedBy returns the record in a carrier, as entries of a version see it. They take one that they don't know for the
// home of a user who never signs in, as the binaries of that version do.
func carriedBy(u *logpb.UserHome, version uint32) (*recordKind, ReplicatedRecord) {
	for i := len(recordKinds) - 1; ; i-- {
		k := &recordKinds[i]
		if x := k.carrier.unwrap(u); x != k.carrier.none && k.since <= max(version, versionFirst) {
			return k, x
		}
	}
}

// RecordItem returns a record in the form in which links and the database carry it.
func RecordItem(x ReplicatedRecord) *logpb.ReplicationItem {
	return &logpb.ReplicationItem{UserHome: kindOf(x).carrier.wrap(x)}
}
