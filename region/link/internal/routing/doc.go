// Package routing chooses the path on which a node reaches each other region, and carries the detours of other regions.
//
// A Table has one Router for each other region. A Router is a gRPC connection that probes the direct link (path.go). If
// that is broken or slow, the router takes a detour: the TunnelService of a third region copies the bytes of the
// connection. A Route is a path for as long as the router uses it. A link's Pace says how closely the link is watched,
// and whether it is congested.
//
// # Guarantees
//
//   - If a permitted third region reaches both ends of a broken link, a detour is in use within 5 s, or 8 s if the link
//     was quiet (pace.go). With many links, several that break at once may take longer. So does a second change of
//     route on a node with a congested link, which waits for 10 s of silence.
//   - A detour has one hop, and TLS and certificate checks remain end to end. A node that carries a detour connects
//     only to addresses in its own links setting.
//   - Traffic returns to the direct link when that has been good for a while.
//   - When the route changes, log reads and bidirectional streams end with ErrRerouted, and relays do so within 3 s.
//     Other calls get a minute to finish on the old route, unless that is broken or no longer permitted.
//   - A low-bandwidth link isn't considered broken: streams, probes and requests stay alive as long as their bytes keep
//     arriving, or are queued behind other bytes that do (package rpc, congestion.go). A link that drops only large
//     packets is broken (packet_size.go).
//   - Each byte between two regions is counted once, by the node that dialed its connection: see traffic.go.
//
// # Left to others
//
// Package link resumes its streams on the new route, and tells a Pace about events, failures and standbys. Package
// transport encrypts connections, and cluster.Access checks a caller's region against its certificate.
//
// # Edge cases and reasons
//
//   - A one-way cut stalls TCP, so it is recorded as an incident in both directions.
//
// # Ownership
//
// A Table starts its routers, and the caller of SetAddresses closes them. A Router owns its paths and goroutines. A
// TunnelService only counts its tunnels, which end with their streams. Table.mu is locked before addressRotation.mu,
// and path.mu before the locks of a Pace and its attention. The other locks are leaves. No lock is held during a
// callback, so callers may hold their own locks.
package routing
