// Package retention deletes messages that are older than their retention policy allows.
//
// # Guarantees
//
//   - A region enforces the policies on its own copy of each conversation, and needs no other region for that.
//   - The work per shard and minute is bounded. A backlog takes longer instead of delaying new messages.
//     Each conversation is checked hourly, and a shard handles up to 20,000 events a minute.
//   - A shard deletes nothing while it can't read the installation's policy from shard 0.
//
// # Left to others
//
// Package state stores the policies, decides what has expired, and guards against wrong clocks. The search index, the
// database, file storage and purges follow the commit log, as for any deletion. Package store also expires the events
// that only the database has, twice a day: a room's history from before the region had a member in it.
//
// # Ownership
//
// A Sweeper has one goroutine for each shard that this node leads, which ends with the leadership. There are no locks.
package retention
