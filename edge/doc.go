// Package edge serves clients. It accepts their connections, signs them in, and gives each a session in its user's home
// region. The frames of a roaming client are relayed to that region.
//
// A new connection goes from connections.go to connect.go and hello.go, and then to session.go or relay.go.
//
// # Terms
//
//   - A client's entry point is the region and node that it is connected to. A roaming client is one whose entry point
//     is outside its user's home region.
//   - A node drains before it stops: it sends its clients to other nodes (drain.go). A drained region is one that an
//     operator has taken out of GeoDNS, and that sends its clients to other regions (region_drain.go).
//
// # Packages
//
// A Server puts these together:
//
//	internal/connection     reads and writes the frames of a WebSocket, a relay or an HTTP request
//	internal/workers        reused goroutines for that I/O
//	internal/tokens         checks who the client is, and for how long
//	internal/request        handles the frames of a session, one file per feature
//	internal/sendhook       asks an app's backend whether a message may be sent
//	internal/policy         who may send a request, and what it costs
//	internal/limits         rate limits, overload and reconnect pacing
//	internal/hub            reads the commit log, and passes each event to the sessions of members
//	internal/errorframe     turns a refusal into the error that a client receives
//	internal/sendqueue      holds what waits to be written to a client
//	internal/api            the HTTP API, whose requests mostly become frames; event streams and webhooks
//	internal/login          registration, passwords and passkeys
//	signin                  single sign-on, and the session cookie
//	internal/recipients     unsubscribe links, and the service worker's requests
//	internal/page           HTML pages outside the web client
//
// These lead a client to its nearest region:
//
//	geodns                  writes the zone for PowerDNS
//	internal/nearest        redirects clients that GeoDNS has misrouted
//
// These are the protocol and its clients:
//
//	wire                    the frames (public)
//	wire/internal/framegen  generates their code and schemas from wire/frames
//	auth                    tokens (public)
//	client                  the Go client (public)
//	client/e2e              its end-to-end encryption (public)
//	client/js               the JavaScript client
//	client/conformance      the conformance test for clients
//	web                     the web client
//	web/browser             its tests in browsers
//
// # Guarantees
//
//   - A session receives the events of each origin in a conversation in order, once and without gaps, from the client's
//     cursor on.
//   - A slow client does not delay other clients, and all clients together use bounded memory.
//   - A large room does not delay other rooms, and is refused before them when it overloads the node.
//   - A node that cannot reach the leader of a shard for longer than an election takes has no clients, and is not
//     ready. The exception is a region with placement where no node has a leader for that shard. The node then keeps
//     serving the other shards: see leaders.go.
//   - A node whose region was rolled back has no clients either, and serves only the routes that are IsStateless.
//   - An idle WebSocket needs no buffer and, on Linux, no goroutine, unless it is relayed.
//
// # Left to others
//
// Package commitlog checks permissions and orders events. Package presence delivers typing and the status of users.
//
// # Ownership
//
// Server.mu guards the sets of connections and sessions, and whether the server is draining. It is the first lock: a
// goroutine that holds it may call the packages above, and no callback from them takes it under a lock of theirs. Among
// those packages, hub's locks come before the locks in sendqueue and limits. Only locks that concern a single client
// are held during I/O: see packages connection and api.
package edge
