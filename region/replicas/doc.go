// Package replicas drops the replicas that a region no longer needs. It first keeps each for a grace period, which
// begins when the region has no reason left to store the replica.
//
// A region has a reason while it is a member's home or next home, or an empty room's keeper (see package rooms), unless
// the room is pinned to a zone that the region's configuration no longer holds. The leader of each shard looks for the
// other conversations (sweep.go), and asks all regions before it drops one (confirm.go).
//
// # Guarantees
//
//   - A replica is dropped only after a region with a current member has confirmed all its events and their content,
//     by the same check as for a move. An empty room therefore keeps its copies.
//   - Nothing is dropped while any region doesn't respond, is being restored, or lacks content.
//   - Two regions never rely on each other's copy: see state/replica_grace.go.
//   - A period starts only once every region has answered. A change of the setting or of the zones never shortens
//     it. Only DropNow does.
//   - A room's deletion reaches the regions that have left its zone, although links send them nothing of the room.
//
// # Left to others
//
// A move drops the former home's replicas at once (package homes). The readers of the commit log remove a dropped
// replica from the database, the search index and the cache of files. Package history backfills it if a member returns.
//
// # Ownership
//
// The periods are in the commit log. A Replicas is safe for concurrent use, and has no lock. Each shard's sweeper
// belongs to its job, and publishes the rooms that it has found outside their zone.
package replicas
