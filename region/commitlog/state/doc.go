// Package state applies the entries of one shard of a region's log and stores the result on disk, in Pebble: events,
// conversations with their heads and members, users, idempotency keys, and the rows in which readers see each change.
//
// # Guarantees
//
//   - The state depends on the entries alone: no clock, no configuration, no order of a map. All voters that have
//     applied the same entries hold the same state.
//   - Apply writes all changes of an entry at once, together with the entry's index. It skips entries that are applied.
//   - Regions that have replicated the same events hold the same events and members, in whatever order they arrived.
//   - No row or reconciliation of a pinned room is for a region outside its zone, and such a region refuses the room.
//   - A new bootstrap, on this state or on an empty one, never reuses an event ID.
//   - A Snapshot shows the state between two entries. Reads without one may see part of a later entry.
//   - A request that is applied twice changes nothing the second time, and returns the first outcome.
//   - A command that is newer than its entry is refused as Unsupported. commands.go has the version of each.
//   - A replicated record goes only to its audience, within its zone. record_kinds.go declares each kind.
//   - Invalid commands and invalid replicated items are refused. They never make Apply fail.
//
// # Left to others
//
// Writes do not wait for the disk. After a crash the state may be older than Raft's log, which applies the rest again;
// Flush makes the state durable. The package does not elect leaders and sends nothing.
//
// # Ownership
//
// Apply and Restore belong to the goroutine that applies Raft's log. Any number of goroutines may read at any time.
package state
