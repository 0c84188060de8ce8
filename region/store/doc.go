// Package store writes the history of a region to a SQL database, and reads older messages from it. The database is a
// PostgreSQL for each region, or one PostgreSQL or CockroachDB that regions share.
//
// # Terms
//
//   - A partition is one region's rows in a database. The layout says where the regions keep their partitions: in a
//     PostgreSQL each, or in a database that they share. On CockroachDB, the tables are REGIONAL BY ROW.
//   - A claim is the record in a partition that says which commit log uses it. Both record the same random ID.
//   - To trim is to drop content from the commit log once the database has it.
//
// # Guarantees
//
//   - Rows are written in the same transaction as the position after them. So the database has each event once, and
//     after a crash the writer continues from that position.
//   - A partition belongs to one commit log. A node neither reads nor writes any other (claim_rules.go), and every
//     transaction checks that.
//   - Content counts as missing only if the database has reached the log's position (position.go).
//   - Each region writes to its own partitions, and reads no others to serve its users.
//   - A partition gets the whole history of the region's replicas, and only through the log. So the region
//     reads that history by itself, and deletions reach it (backfill.go).
//   - After the recovery of a log, the writer first copies into it what the database has and the log lacks: events, and
//     the records beside them, such as revocations and blocks. No secret of an invitation or a bot is in the database.
//   - Restoring a dump that is younger than log.keep loses nothing (trim.go). An older dump loses only the content that
//     is in no log and no partition (leftovers.go), and Backlog counts those events.
//   - Bad data holds up neither that restore nor later rows. Backlog names it, and it is retried.
//   - Sending a message does not wait for the database. While it is unavailable, the log keeps the rows that it lacks,
//     up to Config.MaxBacklogBytes.
//   - Every operation of a Store has a deadline. If one connection goes silent, all connections are replaced
//     (connections.go).
//   - A transaction that a dead node has left open is ended, so that its locks don't stop the next leader (locks.go).
//   - A schema change gives way to a long transaction, so that reads and writes don't wait for both (schema_locks.go).
//   - With a keyring, content, names and records are encrypted for their row. A row that can't be decrypted is an
//     error, and stays as it is. Without the primary key nothing is written, so the log isn't trimmed either.
//   - After Migrate, the database no longer samples content for its statistics. CheckStatistics reports exceptions.
//   - A statement reads about as many rows as it returns or changes. plans_test.go checks each, and names the
//     exceptions.
//   - On CockroachDB, statements on tables with content have hints. A hint that the server rejects is dropped, and the
//     operation runs again.
//   - Nothing of a shard is written while it has pinned rooms that the database may not hold. Its rows wait in the same
//     way.
//
// # Writing and restoring
//
// The leader of each shard writes the shard's rows, the records that they have changed, and its new position in one
// transaction (writer.go, records.go). The log then trims the content that the database has had for log.keep.
// A busy shard writes once per Config.WriteInterval (pacer.go), unless it has a backlog.
//
// A restore first brings back the records that end access, such as revocations. Each conversation follows, and then the
// other records (restore.go). state/storage_database_restore.go explains what happens when the restored data is older
// than what the log has received meanwhile.
//
// The writer never reads trimmed rows, because they lack content. If it would have to, it copies the log's state
// instead (copy.go), and the events follow in the background (older.go).
//
// # What a recovery restores
//
// The database can restore everything below except files and the text of reported encrypted messages. Other regions are
// a second source:
//
//   - Conversations, with their members, bans and read marks: the regions with a replica. Once a region has no member
//     in a room, its database misses the room's later removals and deletions, so only those regions have them.
//   - Accounts, profiles, bots, revocations, ended invitations, exemptions from moves, and the audit log: all regions.
//   - Reports: all regions in the room's zone.
//   - Blocks: the standby, and the other user's home.
//   - Followed threads and their marks: the standby, and regions that have had a replica since before the change.
//   - Notification settings, saved messages and push subscriptions: the standby.
//   - Files: the regions that keep or cache them.
//
// If a record in the database is damaged and the log has an older version, the restore falls back to that version, and
// may report the record only in the log line "cannot restore from the database".
//
// A rollback is detected only by a reader (state/replica_rollback.go), so a single region needs a database for that.
// The database misses a copy from before the region's last recovery, and other regions miss a copy from before the last
// two. A snapshot that includes memory goes undetected once the log has grown past its former end. An original that was
// stopped while a second copy ran reports a rollback instead of a second copy, and can still be recovered.
//
// # Missing content
//
// A partition can lack content that the log has trimmed: after the restore of an older dump, or if the log was
// recovered from a backup and the region has dropped the replica since. The region copies that content from any region
// that has it.
//
//   - After either event, every move to the region waits for its database: the former home keeps its replica until the
//     database has the content.
//   - While a region that may have the content is unreachable, pages end before it, searches can be incomplete, and a
//     former home keeps its replica. Attempts can be up to 30 minutes apart (older_pauses.go).
//   - A newer dump brings the content back, even after a move, unless it was deleted or erased meanwhile. A region that
//     received the event without content finds it in search only after its index is rebuilt.
//   - Export targets get a lost event in its place. Search and archives skip it.
//   - A region without a database can't store content later. So its backfills, and moves to it, wait for a newer dump
//     or for the loss to be accepted. A link that is catching up doesn't wait, because new messages are behind it. What
//     it copies without content is read from other regions each time. So a former home keeps that conversation, which
//     rehome warns of, and remove-region fails while the departing region has the only copy.
//
// # Left to others
//
// The log decides about conversations. Callers check who may read them.
//
// # Edge cases and reasons
//
//   - A new leader that can't reach the database may overcount the backlog by a minute of rows.
//   - The rows that a new leader finds unwritten all count as old as the first one after the log's StorePosition.
//   - In the events table, the bits of ts above the low 42 are the epoch, which is usually 0. In the speed table, the
//     column "what" is "delivery", its parts "commit" and "hand", the requests "connect" and "send", the clients'
//     "wait", or a region's "probe" of the source. A key rotation keeps one connection busy for a third of the time.
//   - A node connects and prepares its statements when it starts, so a read of a distant database takes one or two
//     round trips. Connections are replaced after about 5 minutes, unless the URL has pool_max_conn_lifetime. The check
//     for locks uses a connection outside the pool.
//   - Writes resume within a minute after connections go silent, a failover makes the server read-only, or a node dies
//     inside a transaction. Backlog says what a shard waits for after 10 s without progress.
//   - Each attempt of a blocked schema change delays the table's reads and writes by about a second, and attempts slow
//     down to about two a minute. Adding a region doesn't wait for a dump.
//   - On PostgreSQL, any query of a partition's rows in the table "written" counts as a sign of a running region
//     (partition.reads). It restarts the 30 s for which another log waits before it takes the partition over.
//   - A copy of a database has the same ID. A node whose copy is behind the log reports old messages as unavailable
//     instead of lost, but a leader takes the copy for a restored dump, and writes to it.
//   - The command adopt-database counts missing events for up to 20 s, and then reports a minimum.
//
// # Ownership
//
// A Store owns its connection pool. For each shard that this node leads, one goroutine writes rows, and others copy
// and expire older events, retry a restore, trim the log, and watch the backlog. The leader of shard 0 also
// rotates keys. One goroutine checks the partition's claim, and one checks for locks while operations are slow. Close
// ends them all.
package store
