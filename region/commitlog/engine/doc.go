// Package engine stores the state of one shard in Pebble: it opens and checks the files, reads consistently, copies and
// replaces the state, and reports damage. Package state decides what the keys mean. The engine knows only one of them,
// the metadata, which has the last applied entry and the log's origin.
//
// # Guarantees
//
//   - Open refuses files that are older than Config.MinApplied, and never deletes tables that a damaged manifest omits.
//   - An Archive verifies each block before it returns it.
//   - Restore is atomic. A read that would see parts of both states fails with ErrReplaced.
//   - Damage fails the read that finds it, and doesn't end the process.
//
// # Left to others
//
// Writes don't wait for the disk, because Raft's log replaces Pebble's. Flush makes them durable.
//
// # Ownership
//
// One goroutine writes and calls Restore. Any number may read at any time. A scan may start a compaction in the
// background, which Close ends.
package engine
