// Package encryption decides which key a region encrypts its storage with, and when an earlier key is no longer needed.
//
// Shard 0 stores the IDs of the keys in use, never the keys. Each node reads the IDs every few seconds, and announces
// the first key of its key file by gossip. Reading the IDs renews the node's right to write with the primary key, a
// lease of 30 s. The stores wait out that lease before they count the objects that still need an earlier key.
//
// # Guarantees
//
//   - Nothing is encrypted until every linked region has answered.
//   - A key becomes primary only while all running nodes list it first, so nodes can get a new file in any order.
//   - A node that may have missed a change of the primary key stops writing before any count is settled. The loss of
//     shard 0 alone stops no writes.
//   - A node that lacks a key in use doesn't start, and changes nothing. A running node refuses to drop a key that is
//     in use.
//   - A key stays in use until every store has a settled count without it, or a backup is restored without it.
//
// # Left to others
//
// The stores count and rewrite their objects through keyring.Rotation.
//
// # Edge cases and reasons
//
//   - Stores count their objects by key again whenever the keys change, and once a day.
//
// # Ownership
//
// Run is the only goroutine. Changes to the keys in use are compare-and-set, so any node may make them.
package encryption
