// Package purge removes deleted content from the files on a node's disk, and reports how long it has been there. A
// purge rewrites a voter's files without that content.
//
// # Guarantees
//
//   - Each voter purges its own copy of each shard, and its search index, whether it leads or not and however idle the
//     shard is.
//   - A purge begins at most half of Config.Within after a deletion, plus two checks. While another voter may lack
//     the entries that it removes, it waits up to 15 minutes more, or a quarter of Config.Within if that is shorter.
//     The rest of the time is for the work.
//   - Without deletions there is no work. With any number of them, a shard is purged at most twice in Config.Within.
//   - One shard or index is purged at a time. A failed purge is retried, and does not hold up the others.
//   - A restart neither forgets a deletion nor repeats a finished purge.
//
// # Left to others
//
// Packages commitlog and search rewrite their files. A log that was moved aside may have the only copy of some
// messages, so an operator deletes it. Until then it counts as not purged.
//
// # Ownership
//
// Run does the work, and owns the file purge.json in the folder of each shard. Any goroutine may call Status.
package purge
