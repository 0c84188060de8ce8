// Package region assembles the parts of a region that need more than one shard of its commit log, or other regions.
// A Region holds one of each part and has no logic of its own:
//
//   - Package shard appends commands to one shard and queries it.
//   - Package peers tracks the other regions, and internal/zones decides which of them may store a pinned room.
//   - Package homes signs users in, moves them, and fails over to a standby.
//   - Package accounts has deactivation, revocations, bindings, profiles and erasure.
//   - Package history reads pages, searches, and backfills replicas.
//   - Package internal/invitations finds, redeems and moves invitations.
//   - Package removal removes a region.
//   - Compactor removes rows from the commit log.
//
// The parts do not import this package. Each takes the parts that it needs, and declares the requests that it sends to
// other regions in an interface of its own. The doc.go of each states its guarantees.
//
// # Compaction
//
// The Compactor keeps rows for at least an hour, and until the database has them. It keeps rows for an unreachable
// region or export target only up to a maximum age and size. A reader whose next row is gone falls back to the shard's
// state: another region reconciles, a node makes its clients resume, and the database or an export target gets a copy.
//
// # Left to others
//
// Package commitlog orders and stores events. Package link replicates those of other regions, and implements
// OtherRegions.
//
// # Ownership
//
// The fields of a Region do not change after New. Each part owns its state and is safe for concurrent use once it is
// configured, and none holds a lock while it calls another. The node starts the background work: Failovers.Watch keeps
// every node informed, and Run does the work of the shards that the node leads.
package region
