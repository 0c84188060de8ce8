// Package raftlog opens raft-wal, the Raft log on disk, repairs it after a crash, and detects damage.
//
// raft-wal 0.4.1 can refuse all appends with ErrSealed after a crash in two cases: the crash came after a segment was
// full but before the metadata recorded that, or it tore the last write of the segment. Before raft-wal reads the log,
// Open erases everything after the last intact commit, syncs the rest, and completes the metadata.
//
// # Guarantees
//
//   - A crash of the process or of the machine does not change or lose acknowledged entries. An unacknowledged write is
//     kept completely or not at all. A crash during Open is harmless.
//   - Open verifies the metadata and every commit, and each read verifies its entry. Damage, which includes missing
//     files and a truncated log, is a *disk.DamageError. Open then changes no segment, and Salvage can read what is
//     left.
//   - This version opens the files of every release, and the previous release opens this version's.
//   - After Purge, no file contains entries before the log's first index. A crash during Purge is harmless.
//   - A closed log can be opened again, also by the same process.
//
// # Left to others
//
//   - Damage to the newest entries looks like a torn write if the watermark is behind (watermark.go) and no intact
//     commit follows. The log then ends before them. The watermark isn't synced, so it can be about 30 s behind after a
//     power failure. Releases without it don't update it, and a missing or damaged watermark is ignored.
//   - An fsync of a file must also make its name durable, as on ext4, xfs and btrfs.
//   - Nobody may use a log while it is closed: an append could block forever. Nobody may open it twice.
//   - After a failed write, raft-wal refuses appends until the log is reopened. OpenReopening does that.
//
// # Ownership
//
// A ReopeningLog owns its raft-wal log, the metadata store and the goroutine that reopens the log. Close ends them. The
// caller of Open owns the result.
package raftlog
