// Package edge serves clients. It accepts their connections, signs them in, and gives each a session in its user's home
// region. The frames of a roaming client are relayed to that region.
//
// A Server puts together the packages under edge/internal, which do the rest:
//
//   - connection reads and writes the frames of a WebSocket, a relay or an HTTP request.
//   - tokens checks who the client is, and for how long.
//   - request handles the frames of a session, one file per feature. It enforces their policy with the counters in
//     limits.
//   - hub reads the commit log, and passes each event to the sessions of members.
//   - sendqueue holds what waits to be written to a client.
//   - api serves the HTTP API, whose requests mostly become frames.
//   - nearest recommends a region to clients that GeoDNS has misrouted.
//
// A new connection goes from connections.go to connect.go and hello.go, and then to session.go or relay.go.
//
// # Guarantees
//
//   - A session receives the events of each origin in a conversation in order, once and without gaps, from the client's
//     cursor on.
//   - A slow client does not delay other clients, and all clients together use bounded memory.
//   - A large room does not delay other rooms, and is refused before them when it overloads the node.
//   - A node that cannot reach the leader of a shard for longer than an election takes has no clients, and is not
//     ready. Only if no node of a placed region has that leader does it go on serving the other shards: see leaders.go.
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
// those, the locks of hub come before those of sendqueue and limits. Only locks that concern a single client are
// held during I/O: see packages connection and api.
package edge
