// Package region assembles the parts of a region that need more than one shard of its commit log, or other regions.
// A Region holds one of each part, and has no logic of its own but the Compactor, which removes rows from the log, and
// the check that takes a region out of service after a rollback (rollback.go).
//
// The parts do not import this package. Each takes the parts that it needs, and declares its calls to other regions
// with package regioncall. The doc.go of each states its guarantees.
//
// # Packages
//
// The commit log:
//
//	event                         events, IDs, cursors and stamps (public)
//	commitlog                     Raft groups, feeds, snapshots and recovery
//	commitlog/state               the state machine, one file per feature
//	commitlog/engine              its storage in Pebble: archives, restores and damaged files
//	commitlog/internal/authority  resolves conflicting decisions about access
//	commitlog/internal/raftlog    Raft's log on disk
//	feature                       what needs which entry version, and in which regions
//	shard                         the client of a shard, and queries by feature
//
// The parts of a Region:
//
//	peers                         what a node knows about the other regions
//	homes                         sign-in, moves, standbys and failover
//	accounts                      accounts, revocations, profiles and erasure
//	signup                        which regions a registration needs
//	history                       history, search and activity across regions
//	replicas                      drops the replicas that nothing needs
//	rooms                         the room directory, default rooms and deletion
//	removal                       removes a region
//	internal/invitations          invitations and joins
//	internal/zones                which regions may store a pinned room
//
// Readers of the commit log, and other background work:
//
//	link                          replication and relays between regions
//	link/internal/routing         the paths between regions: probes, detours and tunnels
//	store                         the history database
//	files                         file storage
//	search                        the search index
//	notify                        pushes, digests and the notification webhook
//	export                        export targets
//	backup                        scheduled backups
//	purge                         scheduled purges
//	retention                     deletes expired messages
//
// What they share:
//
//	regioncall                    calls to other regions
//	problem                       the errors of admin commands
//	job                           runs periodic jobs
//	keyring                       keys for encryption at rest, and their rotation
//	residency                     where storage is, and which pinned rooms it may hold
//	internal/disk                 full and failing disks
//	internal/lsm                  the shared cache of Pebble databases, and their purges
//
// # How history is copied
//
// History reaches a region only through its commit log, and the database gets it from there. Four mechanisms copy it:
//
//   - A link copies another region's new rows to the commit log (link/reader.go). If it has missed events, it fetches
//     them. Without a usable position, it first reconciles, which means that it compares the two regions' states.
//   - A backfill copies the events from before a replica began to the commit log (history/backfill_jobs.go). It reads
//     them from the history region or any complete replica, and after an interruption continues at the replica's oldest
//     event.
//   - The database's writer copies new rows to the database (store/writer.go). If it has missed rows, it copies the
//     log's state and then the events. Trimmed content comes from any region that has it.
//   - A restore copies the database to a recovered commit log (store/restore.go), and retries what it had to set aside.
//
// # Compaction
//
// Compaction drops the rows that readers no longer need. The Compactor keeps rows for at least an hour, and until the
// database has them. It keeps rows for an unreachable region or export target only up to a maximum age and size. A
// reader whose next row is gone falls back to the shard's state: another region reconciles, a node makes its clients
// resume, and the database or an export target gets a copy.
//
// # Left to others
//
// Package commitlog orders and stores events. Package link replicates other regions' events, and implements
// peers.Links.
//
// # Ownership
//
// The fields of a Region do not change after New. Each part owns its state and is safe for concurrent use once it is
// configured, and none holds a lock while it calls another. The node starts the background work: Failovers.Watch keeps
// every node informed, and Run does the work of the shards that the node leads.
package region
