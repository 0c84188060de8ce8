// Package lsm has what a node's Pebble databases have in common. They share one Memory, and Purge removes deleted and
// overwritten data from their files.
//
// Pebble drops such data only when a compaction happens to merge it with its replacement. It also keeps keys in
// tombstones, and in its manifest as the bounds of former tables. Keys can be content, such as the words in a search
// index.
//
// # Guarantees
//
//   - When Purge returns nil, no file of the database has a key or value that was deleted or overwritten before the
//     call.
//   - Reads and writes continue meanwhile. Purge compacts about 256 MiB at a time, and pauses for as long as each step
//     took.
//
// # Left to others
//
// The database must be opened without a WAL and with ManifestBytes, and none of its keys may end in "\x00purge".
// Checkpoints keep their files. The file system and the drive may keep the blocks of removed files.
package lsm
