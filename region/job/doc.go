// Package job runs the periodic background work of a node, and reports when each job last succeeded.
//
// # Guarantees
//
//   - The attempts of one call of Runner.Run never overlap.
//   - While jobs succeed, they run at multiples of their intervals (clock.UntilTick), so that they share wake-ups.
//   - A job has metrics only while it runs on this node. One that runs for several shards reports the worst of them.
//
// # What runs as a job
//
// Backfills, compaction, retention and similar work share one Runner on each node, which logs failures and backs off
// after them. Most jobs run on a shard's leader, and stop when that leadership ends.
//
// Some work keeps its own loop. In failover and placement, each step sets the time of the next one. Backups, purges and
// key rotation have their own schedules and status.
//
// # Left to others
//
// An attempt has no time limit, because some take hours. It sets deadlines for its own requests, and calls
// ReportProgress so that it does not look stuck.
//
// # Ownership
//
// A Runner is safe for concurrent use. It holds no lock during an attempt.
package job
