// Package residency describes the places beside the log to which a region writes content: its database, its file
// storage, its backups and its export targets. An operator declares where each of them is. A place may hold a pinned
// room only if every region in which it may be is one that the room allows.
//
// Every writer to such a place first checks the declared zone against the pinned rooms of its shard.
package residency
