// Package audit stores the audit log in a shard's state.
//
// Every region stores the audit log of all regions, so it outlives the region that wrote an entry. An entry changes
// only once, when it gets its outcome. Adding an entry prunes the entries that exceed the age or count limit. Shard 0
// stores all entries, except that an entry about a void grant is stored in the grant's shard.
package audit
