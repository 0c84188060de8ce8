// Package cluster connects the nodes of a region. It sends requests to the leader of each shard, connects the voters
// of the log, and shares the peer port between gRPC and Raft.
//
// # Guarantees
//
//   - Any node can send a request to the leader of a shard. If the leader is lost, requests wait up to 5 s for the next
//     one, which first gets the unanswered commands, in their order. A request that a leader cannot process now does not
//     affect others.
//   - The configured voters bootstrap a log only when all of them are present and none has a log. A voter that has lost its
//     log has no vote until it has caught up.
//   - If the region was recovered while a voter was away, that voter learns this from another voter, and moves its old log
//     aside before it serves.
//   - In a placed region, replicas move one at a time, and a move survives the crash of any node. A new replica gets its
//     vote when it has caught up and built its search index. An old one is deleted only after its removal is committed.
//     Nothing moves while shard 0 has no leader.
//   - Leaderships are balanced between the present voters.
//   - A node whose clock is wrong does not lead; CheckHealth returns the reason.
//
// # Left to others
//
// Package commitlog orders and stores commands. An operator adds and removes voters. Package placement decides
// what to move. Package presence tracks users.
//
// # Ownership
//
// A Cluster owns the log of this node, the connections to other nodes, and the goroutines of its port, its clocks, its
// voter manager and its controller. Close ends them. Only the voter manager adds and drops shards. The mutex of an append
// queue is never held while a command is sent or answered.
package cluster
