// Package presence tracks which users are online and on which nodes they have sessions. It also delivers signals, such
// as typing indicators and call setup, to these sessions.
//
// Consistent hashing gives each user a presence owner among the nodes of their home region: the node that knows where
// the user is connected. Each node registers with the owners, over a stream, the users who have sessions on it and the
// users whom its clients watch. The owner combines the registrations, and sends changes and signals back on the same
// streams. Other regions connect to any node here.
//
//	session -> Tracker -> publisher ==stream==> owner ==streams==> publishers -> sessions, watchers
//
// # Guarantees
//
//   - Watchers receive the user's status and every lasting change. A reconnect within 5 s, or a new owner, doesn't
//     count as a change.
//   - A user whose home region cannot be reached is shown as unreachable.
//   - A session gets a signal at most once.
//   - Registrations expire with their stream. Streams are renewed every few minutes and start with all registrations.
//
// # Signals
//
// A signal travels from the sender's node to each user's owner, and on to the nodes that have the user's sessions. In a
// region of up to eight nodes, a typing signal for several users usually goes straight to all nodes instead, which
// takes fewer messages. A busy node sends its typing signals together, four times a second
// (edge/internal/request/typing_batch.go).
//
// The server keeps no call state, so a crash or a failover loses only signals, which clients resend. The commit log
// contains only the start and the end of a call (edge/internal/request/calls.go), and package notify rings when it
// reads the start.
//
// # Left to others
//
// Nothing is stored. Package edge decides who may watch whom.
//
// # Ownership
//
// Tracker.mu guards the data of this node as a publisher, and owner.mu its data as an owner. Neither is taken while the
// other is held. The mutex of an outbox is taken last. Watchers are notified with Tracker.mu held: they must not block.
package presence
