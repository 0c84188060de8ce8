package state

// Version is the version of the entries that this binary writes, and the highest that it can read.
//
// Voters with different binaries must apply an entry identically. So every effect on the state that is new since a
// release has a constant below, and applies only to entries from that version on (txn.version). The constants of a
// released version never change. A constant is exported only while package feature needs it.
const Version = 11

// MinVersion is the oldest version that this binary writes, and that of the previous release. The state applies entries
// of every version, but a leader converts an older log before it answers anything. So only this package knows what
// earlier versions lack.
const MinVersion = 10

// Versions 1 to 3 are released.
const (
	// versionFirst supports conversations, members, messages, read marks and moves.
	versionFirst = 1
	// versionMeasurements is the first version that carries measurements of delivery times.
	versionMeasurements = 2
	// versionBots is the first version that has bots.
	versionBots = 3
	// versionCompaction is the first version that removes rows that their readers have passed.
	versionCompaction = 3
	// versionDMSettings is the first version that lets a user leave or block a direct conversation.
	versionDMSettings = 3
	// versionFiles is the first version that has files.
	versionFiles = 3
	// versionInvitations is the first version that has invitations.
	versionInvitations = 3
	// versionMessageFields is the first version that has an event's mentions, thread and forwarded author, and the
	// index of threads.
	versionMessageFields = 3
	// versionNotifications is the first version that has notification settings, notices and mail quotas.
	versionNotifications = 3
	// versionProfiles is the first version that has profiles.
	versionProfiles = 3
	// versionReadMarks is the first version that sets many read marks at once, and records when each was raised.
	versionReadMarks = 3
	// versionRecovery is the first version that restores a lost log from the database and from other regions.
	versionRecovery = 3
	// versionRepeats is the first version that gives a repeated request the outcome of the first.
	versionRepeats = 3
	// versionReplicas is the first version that tracks which regions need a replica, and relays every leave.
	versionReplicas = 3
	// versionRevocations is the first version that can hold revocations.
	versionRevocations = 3
	// versionRoomChanges is the first version that changes a room's name, topic, roles and pins, and finds a successor
	// for its last owner.
	versionRoomChanges = 3
	// versionStampEpochs is the first version that starts a new epoch after a stamp far in the future.
	versionStampEpochs = 3
	// versionStandby is the first version that has standbys, failovers, and moves in steps that can be resumed.
	versionStandby = 3
	// versionUpgrades is the first version that is recorded in the state, and reconciles and indexes earlier data after
	// an upgrade.
	versionUpgrades = 3
)

// Version 4 is released.
const (
	// versionAcceptedBy is the first version that uses the node that accepted a command.
	versionAcceptedBy = 4
	// versionAccounts is the first version that can deactivate users.
	versionAccounts = 4
	// versionActivity is the first version that maintains the activity index.
	versionActivity = 4
	// versionAdministration is the first version with the audit log and the times when users were seen.
	versionAdministration = 4
	// versionBindings is the first version that can hold bindings.
	versionBindings = 4
	// versionCalls is the first version that gives the events of calls a meaning; earlier versions store them as
	// unknown events.
	versionCalls = 4
	// versionEncryption is the first version with encryption, at rest and end to end.
	versionEncryption = 4
	// versionEraseTopics is the first version that can erase topics.
	versionEraseTopics = 4
	// versionFields is the first version that merges records field by field.
	versionFields = 4
	// versionFormerReplicas is the first version that sends leaves to former replicas.
	versionFormerReplicas = 4
	// versionGrants is the first version that ends grants with the member who made them: see decision_grants.go.
	versionGrants = 4
	// versionHeartbeats is the first version that can hold a heartbeat.
	versionHeartbeats = 4
	// versionJoins is the first version that lets several users join in one event.
	versionJoins = 4
	// versionLogins is the first version that can hold logins and reservations.
	versionLogins = 4
	// versionMentionCase is the first version whose mentions match members regardless of case.
	versionMentionCase = 4
	// versionModeration is the first version with bans and reports.
	versionModeration = 4
	// versionMovedEdits is the first version that indexes the edit of a duplicate under its original too.
	versionMovedEdits = 4
	// versionPlacement is the first version that can hold a placement table.
	versionPlacement = 4
	// versionPurge is the first version that records deletions, and writes rows without content.
	versionPurge = 4
	// versionRemoval is the first version in which invitations move, a lost region can be removed, and a region
	// reconciles while its link keeps reading.
	versionRemoval = 4
	// versionRemovedFiles is the first version that removes a deleted message's reported texts, and its list of
	// removed files.
	versionRemovedFiles = 4
	// versionRetention is the first version that has retention policies.
	versionRetention = 4
	// versionRooms is the first version with room settings, the directory and the deletion of rooms.
	versionRooms = 4
	// versionThreads is the first version with thread marks, and with replies that stay in their thread.
	versionThreads = 4
	// versionZones is the first version with pinned rooms.
	versionZones = 4
)

// Version 5 is released.
const (
	// versionBookmarks is the first version with bookmarks.
	versionBookmarks = 5
	// versionDecisions is the first version in which restrictions win.
	versionDecisions = 5
	// versionGenerations is the first version in which the end of a generation affects more than just devices.
	versionGenerations = 5
	// versionThreadHandover is the first version that hands thread marks over after announcing the user's new regions.
	versionThreadHandover = 5
	// versionHiddenRooms is the first version in which a deletion hides its room.
	versionHiddenRooms = 5
	// versionImport is the first version with imported events.
	versionImport = 5
	// versionInvitedJoins is the first version whose joins say that they rest on an invitation.
	versionInvitedJoins = 5
	// versionKeptSignedRecords is the first version that can limit which signed records survive an erasure.
	versionKeptSignedRecords = 5
	// versionKeptRooms is the first version in which a user can join an empty public room.
	versionKeptRooms = 5
	// versionKeptTexts is the first version in which a reported text outlasts the deletion of its message. Earlier
	// versions store texts only for encrypted messages.
	versionKeptTexts = 5
	// versionMailRefunds is the first version that can refund an email that was counted against a quota.
	versionMailRefunds = 5
	// versionMembersPin is the first version in which ordinary members of a room can pin messages too.
	versionMembersPin = 5
	// versionReserve is the first version in which a full signed set has a reserve, and is never replaced.
	versionReserve = 5
	// versionRestore is the first version that knows the steps of a restore.
	versionRestore = 5
	// versionSignOuts is the first version that lets a sign-out win over concurrent sign-ins: see account_sign_outs.go.
	versionSignOuts = 5
	// versionSignUp is the first version that can hold a sign-up rule.
	versionSignUp = 5
)

// Version 6 is released.
const (
	// versionTenures is the first version that notices when its disks were rolled back: see replica_rollback.go.
	versionTenures = 6
	// versionGroups is the first version that has groups: see conv_groups.go.
	versionGroups = 6
	// versionRoaming is the first version that records where users connect, and who is exempt from moving there.
	versionRoaming = 6
	// versionAllDecisions is the first version whose snapshots contain all decisions of a room, and in which a region
	// that may lack some keeps the restrictions that the missing decisions could explain: see decision_horizon.go.
	versionAllDecisions = 6
	// versionImportedEdits is the first version that marks an imported message as edited.
	versionImportedEdits = 6
	// versionArchivedVisits is the first version in which anyone can find and join an archived public room.
	versionArchivedVisits = 6
	// versionVerdicts is the first version that judges a decision as it arrives, and announces no void join.
	versionVerdicts = 6
	// versionConfirmations is the first version that records a grant which changes nothing, and repeated restrictions
	// in a room that only one region stores.
	versionConfirmations = 6
	// versionInheritance is the first version in which a successor's authority is void if a decision that made them the
	// successor is void.
	versionInheritance = 6
	// versionBotsFollow is the first version in which no undo brings a bot back after its creator has left.
	versionBotsFollow = 6
	// versionUnseen is the first version in which a decision doesn't count as having seen its region's lost events.
	versionUnseen = 6
	// versionLostCreations is the first version in which a room that is created again inherits nothing from a creation
	// that was lost: see replica_first_snapshot.go.
	versionLostCreations = 6
	// versionEmptySettings is the first version in which notification settings that a merge has emptied differ from
	// an erasure, which also removes bookmarks.
	versionEmptySettings = 6
	// versionDeletedPins is the first version in which a deletion also ends the pin of a join, leave or room change.
	versionDeletedPins = 6
)

// Version 7 is released.
const (
	// versionKeepers is the first version that sends a former replica the events that it needs after a concurrent
	// leave, or as the keeper of an empty room: see room_keepers.go.
	versionKeepers = 7
	// versionInheritedPositions is the first version that inherits the positions of the region that it reconciles with:
	// see decision_read_positions.go.
	versionInheritedPositions = 7
	// versionSecondCopies is the first version that distinguishes a second copy of its disks from a rollback: see
	// replica_rollback.go.
	versionSecondCopies = 7
	// versionTrails is the first version in which a home knows where automatic moves have taken a user from.
	versionTrails = 7
	// versionResumedVisits is the first version in which a connection counts as a visit again after an outage.
	versionResumedVisits = 7
	// versionSpareGrants is the first version in which repeating a grant can't make its holder's decisions void.
	versionSpareGrants = 7
	// versionStrayDeletions is the first version in which a former replica can give a lost deletion back.
	versionStrayDeletions = 7
	// versionSnapshotBackfill is the first version in which a member who arrives in a snapshot causes the same backfill
	// as one who arrives by a join.
	versionSnapshotBackfill = 7
	// versionParticipants is the first version in which an event's sender can act as an ordinary member despite being
	// an owner.
	versionParticipants = 7
	// versionLastMessage is the first version that doesn't trim a conversation's last message after a later event.
	versionLastMessage = 7
	// versionDroppedRows is the first version in which the rows of a dropped replica don't trim its returned events.
	versionDroppedRows = 7
	// versionSharedDups is the first version that tells other replicas when an event becomes a dup: see event_dups.go.
	versionSharedDups = 7
	// versionSignOutsByName is the first version in which a region can sign out a user whom it doesn't know yet: see
	// account_sign_outs.go.
	versionSignOutsByName = 7
)

// Version 8 is released.
const (
	// versionKeptKeys is the first version that keeps an idempotency key until the last of its events is dropped.
	versionKeptKeys = 8
	// versionExactMentions is the first version in which a sender can keep the case of their mentions.
	versionExactMentions = 8
	// versionJoinedMarks is the first version whose read marks say how far joins have raised them: see
	// read_receipts.go.
	versionJoinedMarks = 8
	// versionRelayedEvents is the first version in which replicas pass on the events of a former replica: see
	// replica_former.go.
	versionRelayedEvents = 8
	// versionReadAhead is the first version in which a link can write items beyond its position: see
	// replica_read_ahead.go.
	versionReadAhead = 8
	// versionDuplicateRecords is the first version that replicates which events are copies of each other: see
	// event_dup_records.go.
	versionDuplicateRecords = 8
	// versionListedAfterDrop is the first version in which a partly dropped replica lists its latest remaining event.
	versionListedAfterDrop = 8
	// versionErasedMarks is the first version in which an erasure's deletions don't resend the user's thread marks.
	versionErasedMarks = 8
	// versionAnnouncedReplies is the first version that doesn't resend a thread's marks for every deleted reply.
	versionAnnouncedReplies = 8
	// versionUnreadThreads is the first version that lists each user's unread threads: see thread_unread.go.
	versionUnreadThreads = 8
	// versionBackfillAfterDrop is the first version that refuses a backfill from before the replica was dropped.
	versionBackfillAfterDrop = 8
	// versionTrimByReceipt is the first version that counts the age of content from when the database received it.
	versionTrimByReceipt = 8
	// versionKeptSettings is the first version that doesn't trim changes of settings, bans, roles and pins.
	versionKeptSettings = 8
	// versionMissingContent is the first version in which a replica accepts a trimmed event whose content is missing.
	versionMissingContent = 8
	// versionCurrentState is the first version that indexes which events still matter: see read_current_index.go.
	versionCurrentState = 8
	// versionReadOnlySenders is the first version that limits the deletions and reactions of all members who can't
	// post: see event_read_only.go.
	versionReadOnlySenders = 8
)

// Version 9 is released.
const (
	// versionRoster is the first version that records which regions exist, and which were removed: see package roster.
	versionRoster = 9
	// versionRestoredExpiries is the first version in which a restore deletes the trimmed events that have expired in
	// the database.
	versionRestoredExpiries = 9
	// versionCorrections is the first version whose notices record what devices show: see notify_shown.go.
	versionCorrections = 9
	// versionErasedReporters is the first version that erases the texts that a reporter has decrypted in a room that
	// was deleted since.
	versionErasedReporters = 9
	// versionRestoredLeaves is the first version in which a restore applies a room's leaves before its events.
	versionRestoredLeaves = 9
)

// Version 10 is released.
const (
	// versionPeople is the first version that records which names with a colon belong to people: see account_people.go.
	versionPeople = 10
	// versionNamedReplicas is the first version whose snapshots name the former replicas: see replica_former.go.
	versionNamedReplicas = 10
	// versionRestoredKeepers is the first version in which a keeper that has restored its room gets the other copies'
	// heads: see room_keepers.go.
	versionRestoredKeepers = 10
	// versionDeletedAfterExpiry is the first version in which an administrator's deletion of a message that has expired
	// here reaches the other regions.
	versionDeletedAfterExpiry = 10
	// versionPartition is the first version that records its partition of the database: see
	// storage_database_partition.go.
	versionPartition = 10
	// versionGrace is the first version in which a replica that nothing needs stops its backfill, and is dropped after
	// a grace period: see replica_grace.go.
	versionGrace = 10
	// versionAwaitedAuthors is the first version that asks a user to retry a change of a message that is still being
	// backfilled, and may be theirs.
	versionAwaitedAuthors = 10
	// versionBackfilledRows is the first version whose stored rows say that their event was backfilled.
	versionBackfilledRows = 10
	// versionEarlyReactions is the first version that indexes a reaction under its message's author when that message
	// arrives later: see read_activity_reactions.go.
	versionEarlyReactions = 10
	// versionExpiredPins is the first version in which a message that has expired before it arrives has no pin.
	versionExpiredPins = 10
	// versionDrains is the first version in which a region can be drained: see package roster.
	versionDrains = 10
	// versionLostLogs is the first version in which a log stops when it learns that it was removed as lost: see
	// package roster.
	versionLostLogs = 10
	// versionUnusedRegions is the first version that records whether a region that only reads this log has users.
	versionUnusedRegions = 10
	// versionNodeLists is the first version that lists the nodes of each region: see admin_nodes.go.
	versionNodeLists = 10
	// versionTopicAuthors is the first version that records who has set a topic, and can erase one whose event is lost.
	versionTopicAuthors = 10
)

// Version 11 is not released yet.
const (
	// versionResetLinks is the first version in which an administrator's link records their generation, and in which
	// its use needs their role too: see account_reset_links.go.
	versionResetLinks = 11
	// versionAnnouncedSignOuts is the first version with a row for each sign-out of all devices, for the webhook.
	versionAnnouncedSignOuts = 11
	// VersionPersonalURLs is the first version whose binaries accept a file's URL that names its user.
	VersionPersonalURLs = 11
	// versionExclusions is the first version in which a removal, ban or deactivation affects the invitations that its
	// user knows: see room_invitation_exclusions.go.
	versionExclusions = 11
	// VersionPeopleList is the first version whose binaries list the people of a shard: see Reader.people.
	VersionPeopleList = 11
	// VersionErasures is the first version that records erasures: see account_erasure.go.
	VersionErasures = 11
	// versionErrands is the first version that keeps commands for other shards: see apply_errands.go.
	versionErrands = 11
	// VersionBareDeletions is the first version that applies a deletion of which it gets only the target.
	VersionBareDeletions = 11
	// versionRefusalDetails is the first version whose stored outcomes have the text IDs of refusals.
	versionRefusalDetails = 11
	// versionForgottenHashes is the first version in which a deletion also removes the hashes of the content.
	versionForgottenHashes = 11
)
