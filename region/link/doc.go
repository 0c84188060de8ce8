// Package link connects a region with the other regions. It replicates their logs, and relays the frames of roaming
// clients. Other packages use its connections for the calls that they declare with package regioncall.
//
// For each other region and shard, one reader follows the log there, from the position in this region's log. It writes
// the rows for this region in one entry with the new position. Without a valid position, the regions reconcile first.
//
// All calls to a region go through its router (package routing), which takes a detour through a third region if the
// direct link is broken or slow.
//
// # Guarantees
//
//   - A region below state.MinVersion is greeted, but neither read nor called: see versions.go.
//   - A region doesn't begin to read another while they have given one name to two people: see first_link.go.
//   - An interrupted reader continues without losing or duplicating events.
//   - The events of an origin are written in order. Missing earlier events are fetched first, or recorded as lost if no
//     region has them.
//   - Other conversations don't wait for a long fetch, unless the region has never read that log. Users' homes,
//     notices and the position do wait: see read_ahead.go.
//   - A region that has lost its log gets back the events that other regions have.
//   - If a log has lost rows that a reader has already read, the reader applies nothing from it until the log has a new
//     origin (rollback.go). Meanwhile, that log's region counts as down.
//   - If any region has read an event from a lost region, the event reaches all other regions with a replica.
//   - A pinned room is sent only to regions that it lists, and that name its zone in their request: see zones.go.
//   - A broken link is detected within 5 s, and retried until it works. Until then requests fail with ErrUnavailable.
//   - A reader that keeps failing although the region responds is reported with its error: see stuck.go.
//   - Calls, readers and relays take a detour around a broken link, within the times that package routing states.
//   - The status of a congested link doesn't wait behind its backlog: see lag.go.
//   - Both ends of a link use BBR if the kernel offers it, and measure their packet loss: see packet_loss.go.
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
// # Outages
//
// A region that goes down delays requests for about 3 s, or 5 s on a quiet link, until its connection is lost and none
// of its addresses answers. Requests in progress then end, and new ones fail at once.
//
// # Left to others
//
// Events that another region has accepted are not checked for permissions again. Package transport encrypts
// connections.
//
// # Ownership
//
// Links owns its routers, relay connections and readers. Close ends them. A Service only counts its tunnels, and
// remembers the removed regions that greet it. Links.mu is locked before peer.mu, and the locks of package routing
// last. The other locks are leaves.
package link
