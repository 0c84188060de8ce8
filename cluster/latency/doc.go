// Package latency measures how long events take to reach the clients of a region, and how long clients wait for
// requests. It stores the measurements in the region's log, as aggregates of package slo.
//
// Each node records when the last of its clients received each row (DeliveryTimes), and reports that once a second to
// the leader of the shard. The leader uses the latest time of all nodes. Once a minute it writes the aggregates to the
// log, with the last row that they include. Nodes keep their times until then, so that a new leader can continue.
//
// # Guarantees
//
//   - An event counts once in each region with a replica, in the minute in which it was accepted.
//   - While a region's standby serves its users, events from other regions are not deliveries there. Neither are those
//     that were accepted before the users returned. Each region that reaches the standby records that period.
//   - An event's delivery ends with the last write to a connected client. Clients that are offline are not included,
//     nor is the wait for a slow client. But an overloaded node makes all of its clients look slow. So if several users
//     on a node wait for the event, or the node's recent writes were slow for most users (at least two), the delivery
//     lasts at least until the node's first write of the event is complete (see package sendqueue).
//   - If no client is connected, the delivery ends when the region has written the event. After a change of the shard's
//     leader, that time may be unknown: a remote event then counts until it was read, and a local one is left out.
//   - An event counts with its real delay, however long. If a node does not report it within a minute, the time waited
//     so far counts as its delay. The metrics wait only for MaxDelivery, so that alerts are not delayed.
//   - Differences between the clocks of nodes are corrected. The remaining uncertainty is stored.
//   - The slowest deliveries of each minute are stored as exemplars, with times and nodes, but nothing about the event
//     itself.
//   - The waits that clients report are bounded in length and number, and one user's waits count only to the extent
//     that another user's waits confirm them (waitFilter). What a client catches up on after a fault is recorded
//     separately from deliveries.
//   - A roaming client's message counts as a send in its home region, and as a relayed send in its entry point's
//     region.
//   - The leader of shard 0 writes a heartbeat every two seconds. The heartbeat that ends a gap of six seconds or more
//     records it as an outage. Time before the first heartbeat is not an outage.
//   - An incident is in the log a second after it is noticed, if the log can be written, and so survives a crash.
//
// # Left to others
//
// Nothing waits for this package. If the log cannot be written for an hour, older measurements of requests are dropped.
// A node that crashes loses the last minute of its request measurements.
//
// # Edge cases and reasons
//
//   - Catch-ups leave out time that a client spent in the background, asleep or offline, and backlogs of over 1,000
//     events in a conversation. They have the same limits as waits.
//
// # Ownership
//
// A Recorder belongs to one node and is safe for concurrent use. Close writes what is left and ends its goroutines.
package latency
