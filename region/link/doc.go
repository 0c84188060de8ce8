// Package link connects a region with the other regions. It replicates their logs, answers their requests, and relays
// the frames of roaming clients.
//
// For each other region and shard, one reader follows the log there, from the position in this region's log. It writes
// the rows for this region in one entry with the new position. Without a valid position, the regions reconcile first.
//
// All calls to a region go through its router (router.go), which probes the direct link. If that is broken or slow, the
// router takes a detour: a third region copies the bytes of the connection (tunnel_service.go).
//
// # Guarantees
//
//   - An interrupted reader continues without losing or duplicating events.
//   - The events of an origin are written in order. Missing earlier events are fetched first, or recorded as lost if no
//     region has them.
//   - From entry version 8 on, other conversations don't wait for a long fetch, unless the region has never read that
//     log. Users' homes, notices and the position do wait: see read_ahead.go.
//   - A region that has lost its log gets back the events that other regions have.
//   - If a log has lost rows that a reader has already read, the reader applies nothing from it until the log has a new
//     origin (rollback.go). Meanwhile, that log's region counts as down.
//   - If any region has read an event from a lost region, the event reaches all other regions with a replica.
//   - A pinned room is sent only to regions that it lists, and that name its zone in their request: see zones.go.
//   - A broken link is detected within 5 s, and retried until it works. Until then requests fail with ErrUnavailable.
//   - A reader that keeps failing although the region responds is reported with its error: see stuck.go.
//   - If a permitted third region reaches both ends of a broken link, a detour is in use within 5 s, or 8 s if the link
//     was quiet (pace.go). A detour has one hop, and TLS and certificate checks remain end to end. Traffic returns when
//     the link has been good for a while. With many links, several that break at once may take longer. So
//     does a second change of route on a node with a congested link, which waits for 10 s of silence.
//   - A low-bandwidth link isn't considered broken: streams, probes and requests stay alive as long as their bytes keep
//     arriving, or are queued behind other bytes that do (package rpc, congestion.go). A link that drops only large
//     packets is broken (packet_size.go).
//   - Both ends of a link use BBR if the kernel offers it, and measure their packet loss: see packet_loss.go.
//   - Each byte between two regions is counted once, by the node that dialed its connection: see traffic.go.
//
// # What a link carries
//
// A region sends its own events. It relays the events of other regions only to replicas that their sender didn't know
// of, except for deletions and restrictions, which it always relays.
//
// Messages, edits, reactions and read marks wake only the links of regions that have the conversation. The other
// regions learn the new position once a minute, so that the rows can be compacted. Every other row is reported to all
// regions within a second, and a decision in a room within 50 ms, because a deactivation or demotion voids what its
// region has not read. See commitlog/tail.go and commitlog/feed.go.
//
// When the first member from a region joins a conversation, that region starts its replica from a snapshot, which has
// no events. Package history backfills the older events, and reads them from another region meanwhile.
//
// A reader has no valid position in a new region, or after a bootstrap, a compaction or an upgrade.
// state/replica_reconcile.go explains how the regions then compare their states, and lost_regions.go why they also do
// so when a third region is lost.
//
// # Detours and outages
//
// A node that carries a detour connects only to addresses in its own links setting. When the path changes, streams
// resume on the new path, and other calls get a minute to finish on the old one.
//
// A region that goes down delays requests for about 3 s, or 5 s on a quiet link, until its connection is lost and none
// of its addresses answers. Requests in progress then end, and new ones fail at once. A node that can't reach its own
// leaders responds to another region's lookups within 40 ms, with what it has.
//
// # Left to others
//
// Events that another region has accepted are not checked for permissions again. Package transport encrypts
// connections.
//
// # Edge cases and reasons
//
//   - A one-way cut stalls TCP, so it is recorded as an incident in both directions.
//
// # Ownership
//
// Links owns its connections and readers. Close ends them. A Service only counts its tunnels, and remembers the
// removed regions that greet it. Links.mu is locked before peer.mu, and path.mu last. The other locks are leaves.
package link
