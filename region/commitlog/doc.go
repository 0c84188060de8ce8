// Package commitlog stores and replicates the log of a region. The log is divided into shards. Each shard has its own
// Raft group and its own state, and a conversation always belongs to the same shard.
//
// # Guarantees
//
//   - Append returns a result once a majority of the voters has the command on disk. Commands of one caller keep their
//     order. An acknowledged command survives any crash, is applied once, and its event keeps its sequence number.
//   - A commit waits for one sync: the leader writes its log while the followers write theirs. An entry counts only
//     once the leader has synced it too. A leader whose write fails steps down.
//   - A voter whose disk hangs for Config.LeaderTimeout fails its requests and stops leading: see hung_disk.go.
//   - Commands wait for a batch only while the node is busy, for a tick of up to 5 ms, or 25 ms while it
//     is saturated. They wait for a second tick if their shard still has an entry in flight. Only read marks
//     also wait on an idle node, for up to 20 ms, and no other command waits behind them meanwhile.
//   - A Feed returns all rows after a position, in order, and reports its progress at least once a second. Feeds and
//     writers do not wait for each other.
//   - A Leader never serves a state below state.MinVersion: see upgrade.go.
//   - Every command that Append accepts gets a result, even if the log is closed.
//   - Open refuses a log if a part of it is missing or outdated: such a log could assign sequence numbers twice. A
//     sparse log, which holds only some shards, opens without a shard that it lost, and gets it back without a vote.
//   - Damaged data is never applied, sent to a voter, returned by a read or copied for a backup. A voter that finds
//     damage stops, unless it is the only one: see damage.go and salvage.go. It returns only if all its files verify
//     and it has lost no entry or term: see damage_return.go.
//   - A shard whose disks were all replaced by an earlier copy refuses all commands, once a reader presents a position
//     that the shard has lost: see state/replica_rollback.go.
//   - AddShard and DropShard survive a crash: a partly added or partly deleted shard is never opened. Readers of a
//     dropped shard get ErrUnavailable.
//   - After Shard.Purge, no file of the shard on this voter has the content that was deleted before.
//   - Memory is bounded: a shard holds only its latest rows and entries, and sends about 1 MiB of entries at a time to
//     each voter.
//
// # Where to read more
//
//   - write_behind.go explains how a commit gets by with one sync. Only a leader with other voters writes in the
//     background. Followers, a single voter and changes of the voters write synchronously.
//   - tick.go explains batching. The wait begins when the CPU load reaches 50%, and keeps growing while the load is
//     above 85%.
//   - tail.go caches the latest 4,096 rows of a shard, up to 8 MiB. Feeds that are further behind read from disk.
//     A follower keeps 256 rows, plus the rows that its search index has yet to read.
//   - votes.go has the rules that elections need beyond what the Raft library enforces.
//   - snapshots.go copies a shard to another voter, and sparse.go lets a voter hold only some shards.
//
// # Left to others
//
// The caller decides who is a voter, with Leader.AddVoter and Leader.RemoveVoter, and supplies the transport between
// voters, Peers. The package does not know clients, nodes or links. After the loss of most voters, an operator runs
// Recover with the data of the surviving voters or a backup.
//
// # Edge cases and reasons
//
//   - If the disk is full at shutdown, the node exits within 5 s without flushing its state, and replays the commit log
//     at its next start.
//
// # Ownership
//
// A Log owns its folder. Each shard has goroutines that watch the leadership, the voters and its alarm, one that writes
// the leader's entries, and Raft's own goroutines. The caller of Append proposes its command, and Raft's goroutine that
// applies the entry returns the result. Each Leader has a goroutine that fails its remaining requests when it ends.
// Close ends them all.
//
// Lock order: proposals.answering, proposals.mu, commitTick.mu. None is held during I/O.
package commitlog
