// Package edge serves clients. It accepts WebSocket connections, authenticates users, and passes frames between
// clients and the region's log.
//
// A session is a client's connection to its home region. The hub reads the log on each node, and passes each event to the
// sessions of members. A session that reconnects with cursors, or whose queue is full, stores a replay position in each
// conversation and reads the missing events from the log. Frames of a roaming client are relayed to its home region.
//
// Each frame is declared once, with its handler and its policy, in frames.go. Server.admit applies the policies of frames
// and of HTTP routes.
//
// # Guarantees
//
//   - A session receives the events of each origin in a conversation in order, once and without gaps, from the client's
//     cursor on.
//   - A slow client does not delay other clients, and all clients together use bounded memory.
//   - A large room does not delay other rooms, and is refused before them when it overloads the node.
//   - A node that cannot reach the leader of a shard for longer than an election takes has no clients, and is not ready.
//   - An idle connection needs one blocked goroutine and no buffer.
//
// # Left to others
//
// Package commitlog checks permissions and orders events. Package presence delivers typing and the status of users.
//
// # Ownership
//
// Server.mu guards the lists of connections and sessions. hub.mu guards the members of conversations and the replay
// positions of sessions. user.mu guards the conversations of one user, and sendQueue.mu the queue of a session. A goroutine
// takes them in this order, and holds none during I/O.
package edge
