// Package hub reads the commit log for all sessions of a node, and queues each event for the members who are connected.
//
// A session takes part through two values. Its Subscriber receives events: where it is behind the hub, because the
// client has resumed or reads slowly, it keeps a replay position and reads the missing events from the commit log. Its
// WatchList receives the status of users, and hides those whom the session must not see.
//
// # Guarantees
//
//   - A session receives the events of each origin in a conversation in order, once and without gaps, from the client's
//     cursor on.
//   - The announcement of a conversation precedes its first event. After a removal, no later event follows.
//   - A request to create or join a conversation gets one response, even if its announcement never comes.
//   - The hub changes its view of members only by rows, in their order.
//   - A live change of a room comes with its effect only if no change that the hub has seen can override it.
//   - A delivery never waits for a client. The events of a batch usually reach each client in one write.
//   - A lost shard doesn't delay the other shards.
//
// # From replay to live delivery
//
// The hub's feeds carry only the conversations that have a member connected to this node (subscription.go). A new
// session gets the heads of its conversations through those same feeds, so no event can fall between the replay and
// live delivery. cluster/attach.go does that with one request to each node that leads shards.
//
// A session keeps a replay position for each conversation in which it differs from the hub (replay.go):
//
//   - A session is behind if its client resumed from an older cursor, or if its queue is full, at 256 messages or 1
//     MiB. The hub stops queueing for the session, which reads the missing events from the state. If it has missed more
//     than 1,000 events, or the next one is out of reach in an outage, the client gets a gap frame instead. The queue
//     paces the replay, so that the live events of other conversations don't wait for all of it.
//   - A session is ahead if its client came from a region that had more events, or was told a head that a snapshot had
//     raised. The hub skips those events when they arrive.
//
// Conversations with up to 20 missed events are replayed first. A WebSocket's replay is paced by its answers to pings.
// An event stream's is paced by TCP's acknowledgments, on Linux, so its live events still wait behind whatever a proxy
// has buffered.
//
// The hub queues a whole batch of rows under its lock, releases the lock, and then writes once to each socket without
// blocking.
//
// # Left to others
//
// Package commitlog checks permissions and orders events. Package presence knows the status of users. Package sendqueue
// writes to clients.
//
// # Ownership
//
// Hub.mu guards the members of conversations, and what a delivery reads of a session: its replay positions and its
// hidden users. No other package can take it. The lock order is WatchList.changing, Hub.mu, user.mu or
// localConversation.mu, and then the locks of packages sendqueue and limits. shardReader.mu is not held with any of
// them. None is held during I/O. The batches of a shard are applied one at a time, but not always by the goroutine of
// Run: see shard.RemoteFeed.
package hub
