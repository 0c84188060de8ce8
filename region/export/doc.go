// Package export sends the events of a region to other systems. Each of those is an export target: RabbitMQ, Kafka or a
// webhook.
//
// # Guarantees
//
//   - A target gets each event that this region's log has accepted at least once, even if the target, the leader or the
//     region fails in between. A repeated event has the same ID.
//   - The events of a conversation arrive in order: each is sent after the target has confirmed the one before.
//   - An event is exported by the region that has accepted it, and by no other. So one queue can have the events of all
//     regions.
//   - Every region that stores a conversation tells its targets when messages there have expired.
//   - A target gets no events of a room that is pinned to a zone, unless the target is declared to be inside the room's
//     allowed regions. They are skipped, and not sent later.
//   - Sending a message never waits for a target. The log keeps the rows that a target lacks within the limits of
//     region.Compactor. Beyond them, the events are read from the conversations.
//
// # Left to others
//
// The log stores the position of each target. Package config checks the settings.
//
// # Ownership
//
// An Exporter has one goroutine for each target and shard that this node leads, with a connection of its own. They end
// with their target, or with Close. Exporter.mu guards the targets, and is not held during I/O.
package export
