// Package state applies the entries of one shard of a region's log and stores the result in package engine: events,
// conversations with their heads and members, users, idempotency keys, and the rows in which readers see each change.
//
// # Guarantees
//
//   - The state depends on the entries alone: no clock, no configuration, no map iteration order. All voters that have
//     applied the same entries hold the same state.
//   - Apply writes all changes of an entry at once, together with the entry's index. It skips entries that were already
//     applied.
//   - Regions that have replicated the same events hold the same events and members, in whatever order they arrived.
//   - No row or reconciliation of a pinned room is sent to a region outside its zone, and such a region refuses the
//     room.
//   - A new bootstrap, on this state or on an empty one, never reuses an event ID.
//   - A Snapshot shows the state between two entries. Reads without a Snapshot may see part of a later entry.
//   - A request that is applied twice changes nothing the second time, and returns the first outcome.
//   - A command that is newer than its entry is refused as Unsupported. apply_commands.go lists each command's version.
//   - A replicated record goes only to its audience, within its zone. replica_record_kinds.go declares each kind.
//   - Invalid commands and invalid replicated items are refused. They never make Apply fail.
//
// # Terms
//
//   - A read mark is the cursor up to which a user has read a conversation.
//   - A pinned message is one that members have marked for everyone in its conversation. A pinned room is a room that
//     is pinned to a zone, so that only the regions of that zone store it.
//   - A conversation's snapshot has the members, roles, read marks and heads that start a replica, and no events. The
//     type Snapshot is something else: a consistent view of the whole shard.
//   - A reconciliation compares two regions' states when a link has no usable position (replica_reconcile.go).
//   - An envelope is the message that carries a record in a row or over a link.
//   - A tenure is the random ID of one leadership. A reader's position names it, which exposes a log that was rolled
//     back to an earlier copy (replica_rollback.go).
//   - A verdict says whether a decision stands or is void, and an undo is an event that reverses a void decision.
//   - A ledger has the decisions about one room or account, with the current verdict on each.
//   - A horizon is the cursor up to which a region may be missing some of a room's decisions.
//   - A generation is the time between two sign-outs of all of a user's devices.
//   - A signed record is a client's signed statement about keys or members, for end-to-end encryption.
//   - A database copy is state other than events that the database keeps for a recovery, such as a record.
//
// # Messages in their current state
//
// An edit, a reaction or a deletion is an event like any other, but clients open a room by paging through messages. So
// bitmaps mark the events that are no longer shown, and an index lists each message's standing replies and reactions
// (read_current_index.go). A page, an unread count or a preview costs the same after 10,000 edits as after one.
//
// # Finding your way
//
// Start with apply.go, which applies an entry, and versions.go, which lists the entry version that each feature needs.
// The names of the other files, including tests, start with their topic:
//
//	apply     the table of commands, transactions, retried requests, rows, and indexing after an upgrade
//	storage   keys, reads, compaction, purges, and what the history database keeps
//	conv      conversations and their members; direct conversations, groups and blocks
//	event     writing events: resent messages (dups), files, mentions, pins, imports, erasure and retention
//	read      what members read: conversation lists, pages, activity, read marks and unread counts
//	thread    the thread index, thread marks and unread threads
//	room      settings, roles, bans, invitations, the directory, zones and deletion
//	decision  grants and restrictions of rights, and how regions settle conflicts between them
//	account   logins, sign-ups, sign-outs, revocations, deactivations, bots, and people whose names look like bots'
//	user      homes, moves, roaming, profiles, contacts and bookmarks
//	notify    notification settings and pending notifications
//	e2e       end-to-end encryption and signed records
//	replica   replication between regions: batches, snapshots, records, backfills, reconciliation and rollbacks
//	admin     reports, lists, and region-wide state such as placement and failovers
//
// Most features have a file whose header comment explains the design. The sections below connect the features that span
// several files.
//
// # Packages
//
// A feature that needs little of the rest is a package of its own, which apply_features.go lends the state:
//
//	internal/kv            what such a package sees of the state
//	internal/audit         the audit log
//	internal/measurements  the data of SLO reports
//	internal/roster        which regions exist, and which are drained
//
// # Replicated records
//
// Records, such as profiles and revocations, travel between regions alongside the events, and merge in any order.
// replica_record_kinds.go declares each kind's key, merge rule, audience, zone and restore step.
// replica_record_fields.go explains how profiles and settings merge field by field, and the two cases in which that
// loses a concurrent change. Read marks (read_mark.go) and thread marks (thread_mark.go) also merge in any order.
// thread_unread.go derives each user's unread threads from them.
//
// # Conflicting decisions
//
// A decision is a grant or a restriction of rights: a join, leave, role, ban or setting in a room (decision.go), or a
// deactivation, reactivation, promotion or demotion of an account (decision_accounts.go). Regions settle decisions that
// they made during a partition like this:
//
//  1. Each decision carries its basis: its author's rank, and what its region had seen (decision_basis.go).
//  2. Package authority judges a replicated decision as it arrives, together with the verdicts that depend on it
//     (decision_conflicts.go, decision_ledgers.go). That is unnecessary if its region had seen all decisions, as is
//     usual.
//  3. The event applies by its stamp. The region writes undo events for whatever then differs from the verdict, in the
//     same entry (decision_undo.go). No row announces a room to a user whose join is void.
//  4. If a decision from a third region later changes the verdict, the region writes further undo events. Undo events
//     themselves don't affect a verdict.
//
// A repeated grant is a decision of its own (decision_confirmations.go). A successor's basis lists the decisions that
// have made them the successor (decision_inheritance.go).
//
// A region that deactivates or demotes a user may not have that user's rooms, so it can't name the events that it has
// seen there. Instead it records how far it had read each region's log (decision_read_positions.go). The user's
// decisions in later rows count as concurrent.
//
// A snapshot contains all decisions of its room. decision_horizon.go says what a region does if it may still lack some.
// Entries of version 5 judge a room only when two decisions conflict directly, and decision_grants.go implements the
// narrower rule of version 4.
//
// Some grants are records instead of events: one-time links, retention policies, bots and invitations. Each carries a
// warrant, which names the role or token that it rests on (decision_warrants.go). A void grant of this kind ends for
// good, even if the withdrawal of that role or token later turns out to be void itself.
//
// # How access ends
//
// Other kinds of access need no verdict, because they end together with whatever they rest on:
//
//   - Revoking a token ends the sessions, push subscriptions and digest address that were set up with the token
//     (notify_deliveries.go).
//   - Signing out all of a user's devices starts a new generation. That ends the devices, one-time links, bots' tokens,
//     invitations, push subscriptions and digest address of earlier generations (account_generations.go,
//     account_sign_outs.go).
//   - Deactivating an account ends its tokens, bots, invitations and one-time links, even if the deactivation is void
//     (account.go).
//   - Leaving a room ends the member's invitations to that room, even if the leave is void (room_invitation.go).
//   - A removal, ban or deactivation ends the invitations by which its user has joined, unless it keeps them
//     (room_invitation_exclusions.go).
//
// room_invitation_spent.go explains why restoring a backup doesn't revive an invitation.
//
// # End-to-end encryption
//
// Clients do all cryptography. The state keeps plain text out of encrypted conversations (e2e.go), and stores
// the clients' signed records without verifying them. e2e_signed_records.go explains their quotas,
// e2e_signed_records_reserve.go what protects a user whose quota a thief has filled, and e2e_replication.go which
// regions get them. The server checks signatures in one place only: package accounts does so to choose the signed
// records that survive an erasure.
//
// # Storage and deletion
//
//   - storage_keys.go declares the tables, each with what an erasure and an export do with it (storage_user_data.go).
//   - storage_compact.go drops old rows, and storage_trim.go drops content that the database has.
//   - storage_database_copies.go defines the database copies, which the database keeps besides events, and
//     storage_database_restore.go restores a recovered log from the database.
//   - storage_purge.go explains why rows refer to content instead of copying it.
//   - event_retention.go and event_expire.go delete old messages, and guard against wrong clocks.
//   - room_hidden.go and room_deletion.go are the two stages of deleting a room.
//
// # Left to others
//
// Writes do not wait for the disk. After a crash the state may be older than Raft's log, and the missing entries are
// applied again; Flush makes the state durable. The package does not elect leaders and sends nothing.
//
// # Edge cases and reasons
//
//   - A member whom an undo adds back keeps their read mark and seniority, unless a void join had already added them
//     back and marked the room as read. An undo can add back a bot that was deleted meanwhile. Its token stays invalid,
//     and a new bot with the same name starts without its rooms.
//   - An owner who removes the other owner while being demoted elsewhere may then lose the room too. The removed owner
//     gets it back, and the decisions of whoever had inherited it are void.
//   - A new replica lacks some decisions if its room had over 8 MiB of them. Like a region that has lost events, it
//     keeps the restrictions that the missing decisions could justify.
//   - A region hasn't seen a decision that it has lost. If a lost restriction turns up later, it is concurrent with
//     what the region has decided meanwhile. If a room's creation was lost, a room created with the same key doesn't
//     inherit its settings.
//   - A region may show a decision while it is still fetching the room's earlier events. The decision may not count as
//     seen until then, so deactivating its author meanwhile voids it.
//   - If a user repeats a grant that they have already confirmed, and no decision could have changed its effect,
//     nothing more is recorded, in a room or for an account.
//   - A region's history can keep both copies of a resent message. That happens if it got the conversation between the
//     two copies and, for example, had no member in it when the duplicate was detected.
//
// # Ownership
//
// Apply and Restore belong to the goroutine that applies Raft's log. Any number of goroutines may read at any time.
package state
