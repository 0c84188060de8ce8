// Package backup backs up a region's log and files on a schedule, to a directory or an S3-compatible store.
//
// A backup contains the files of commitlog.WriteBackup, under a name such as us-east-20260302T091407Z. The time in
// the name is the start of the backup, by the clock of the node that made it. commitlog.Recover restores it.
// The files that users have sent are copied after the log, each once for all backups. RestoreFiles restores them.
// Source.Check tests a backup without a node.
//
// # Guarantees
//
//   - Only the leader of shard 0 makes backups. A new leader continues the schedule.
//   - An interrupted backup never counts as complete. Its files are removed before its log's next backup, or by any
//     log once it is a day old.
//   - Old backups are removed only after a newer one is complete.
//   - A failure to copy files never prevents a backup of the log. A file is removed with the last backup that has it.
//   - A file is verified when it is copied, checked or restored. A damaged one is logged and skipped, and never
//     replaces its earlier copy. It fails Source.Check if it is in the backup, but fails no backup or restore.
//   - With a primary key, shards and files are written encrypted. Decrypt verifies a backup before it is restored.
//   - A rotation replaces one object at a time, so a backup can always be restored. It never brings back an expired
//     backup. A backup never lists a file that a rotation is about to remove.
//   - A backup belongs to the log that its shard 0 names, and to the logs with the same first origin that were founded
//     after it began. A schedule never removes or rewrites other complete backups, nor their files. It only labels
//     them.
//   - Source.Find never chooses between logs. RestoreFiles restores no file that only an unrelated log has backed up.
//   - Backups of other regions and other files in the same place are not changed.
//
// # Edge cases and reasons
//
//   - A backup without backup.json is incomplete. That file, the label "log" and the lists of file IDs are never
//     encrypted.
//   - A manual backup has no deadline, but fails after five minutes without data. A recovery uses it only if it is
//     named.
//   - A log that was restored on a spare node counts as unrelated only from the region's next backup on. Backups that
//     can't be read, and those from the minute before a recovery, are kept and reported too (unrelated.go).
//   - To label a backup, a node unpacks its shard 0, which needs twice that shard's size free in data_dir.
//   - Backups leave out cached files and unsent uploads. A schedule doesn't reread an unmodified file that it already
//     has.
//   - While copying files fails, no file expires. If it takes longer than the interval, the schedule finishes the files
//     in progress, backs up the log again, and continues. So large files on a narrow link can delay a backup.
//
// # Ownership
//
// The target stores which backups exist. A Schedule caches the latest result, protected by its mutex.
package backup
