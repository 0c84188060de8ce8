// Package cluster connects the nodes of a region. It sends requests to the leader of each shard, connects the voters
// of the log, and shares the peer port between gRPC and Raft.
//
// # Packages
//
//	gossip              discovers the nodes of the region
//	presence            who is online and on which node; typing, and the signals of calls
//	internal/ring       the consistent hashing that gives each user's presence to a node
//	internal/placement  plans which voters store and lead each shard
//	encryption          chooses the key for encryption at rest
//	latency             measures delivery, for SLO reports
//	report              collects the region's status
//	inventory           finds where a user's or a room's data is
//
// # Guarantees
//
//   - Any node can send a request to the leader of a shard. If the leader is lost, requests wait up to 5 s for the next
//     leader, which first receives the unanswered commands, in order. A request that a leader cannot process now does
//     not affect others.
//   - The configured voters bootstrap a log only when all of them are present and none has a log. A voter that has lost
//     its log has no vote until it has caught up.
//   - If the region was recovered while a voter was offline, that voter learns this from another voter, and moves its
//     old log aside before it serves. A log that has served since the recovery is never moved aside (superseded.go).
//   - If the region has two logs, each node belongs to one of them, and exchanges nothing but gossip with the nodes of
//     the other log (side.go).
//   - In a placed region, replicas move one at a time, and a move survives the crash of any node. A new replica gets
//     its vote when it has caught up and built its search index. An old replica is deleted only after its removal is
//     committed. Nothing moves while shard 0 has no leader.
//   - Leaderships are balanced between the present voters. A voter whose disk is nearly full or slow hands its
//     leaderships to a voter with a better disk (balance.go).
//   - A node whose clock is wrong does not lead; CheckHealth returns the reason.
//
// # Nodes and voters
//
// Every node serves clients. Without placement, 1, 3 or 5 nodes are voters, and each of them stores every shard. Gossip
// provides addresses, but never decides who votes or leads. All other traffic uses the peer port, with mutual TLS if
// that is configured (access.go).
//
// The first voter by name bootstraps a new log (bootstrap.go). Later starts need only a majority. An election takes a
// second or two, and append_queue.go then resends the unanswered commands. Heartbeats bypass the Raft library's fast
// path (raft_transport.go), so a leader steps down if the disks of a majority stall for longer than its lease of 600
// ms. A voter that catches up over a low-bandwidth link gets its entries and snapshots as slowly as necessary
// (raft_conn.go), and these transfers leave bandwidth for heartbeats (send_window.go).
//
// # Placement
//
// With log.replicas, a region is placed: it has a pool of voters of any size, and each shard is on 3 or 5 of them. The
// placement table in shard 0 lists the pool, each shard's voters and preferred leader, and at most one move. The table
// is only the intent; Raft's configuration says who votes. Every node keeps a copy of the table on disk, so that it can
// start and find leaders without shard 0.
//
// To create a placed region, all of log.voters confirm that they have no log, and the first log.replicas of them by
// name bootstrap all shards. The leader of shard 0 then creates the table from Raft's configurations, as it also does
// in an existing region and after a recovery. Every later change is a move, which the controller on that leader runs
// (controller.go, move.go):
//
//  1. The shard's leader adds the target without a vote.
//  2. The target copies the shard at up to 32 MiB/s, builds its search index, and then requests its vote.
//  3. The shard's leader removes the old voter.
//  4. The old voter deletes its copy, once both the table and the shard's leader say that it is no longer a member.
//
// These rules keep moves safe:
//
//   - Each step follows from the table and Raft's configuration, so the next controller can continue after any crash.
//   - The table changes by compare-and-set, and a shard's leader reads it from shard 0 before each step. So a deposed
//     controller changes nothing.
//   - The controller abandons a move after a minute of failures, after ten minutes without progress, or at once if the
//     target is low on disk. Between moves, it removes members that never got their vote, and makes the table match
//     Raft.
//   - After a move, the controller pauses for a quarter of the move's duration, up to a minute.
//   - A voter's absence counts toward log.replace_after only while a majority of the pool is visible, so that a
//     minority doesn't replace the rest. A start that fails doesn't end the absence (absences.go).
//   - The region writes the lowest entry version in the pool, and no shard moves to a binary that can't read it.
//
// # Left to others
//
// Package commitlog orders and stores commands. An operator adds and removes voters. Package placement decides
// what to move. Package presence tracks users.
//
// # Ownership
//
// A Cluster owns the log of this node, the connections to other nodes, and the goroutines of its port, its clocks, its
// voter manager and its controller. Close ends them. Only the voter manager adds and drops shards. The mutex of an
// append queue is never held while a command is sent or answered.
package cluster
