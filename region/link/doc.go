// Package link connects a region with the other regions. It replicates their logs, answers their requests, and relays
// the frames of roaming clients.
//
// For each other region and shard, one reader follows the log there, from the position in this region's log. It writes the
// rows for this region in one entry with the new position. Without a valid position, the regions reconcile first.
//
// All calls to a region go through its router (router.go), which probes the direct link. If that is broken or slow, the
// router takes a detour: a third region copies the bytes of the connection (tunnel_service.go).
//
// # Guarantees
//
//   - An interrupted reader continues without losing or duplicating events.
//   - The events of an origin are written in order. Missing earlier events are fetched first, or recorded as lost if no
//     region has them.
//   - A region that has lost its log gets back the events that other regions have.
//   - Events of a lost region that one region has read reach all others with a replica.
//   - A pinned room is sent only to regions that it lists, and that name its zone in their request: see zones.go.
//   - A broken link is detected within 5 s, and retried until it works. Until then requests fail with ErrUnavailable.
//   - If a permitted third region reaches both ends of a broken link, a detour is in use within 5 s, or 8 s if the link
//     was quiet (pace.go). It has one hop, and TLS and the checks of certificates remain between its ends. Traffic
//     returns when the link has been good for a while. With many links, several that break at once may take longer.
//   - Each byte between two regions is counted once, by the node that dialed its connection: see traffic.go.
//
// # Left to others
//
// Events that another region has accepted are not checked for permissions again. Package transport encrypts connections.
//
// # Ownership
//
// Links owns its connections and readers. Close ends them. A Service only counts its tunnels. Links.mu is locked
// before peer.mu, and path.mu last.
package link
