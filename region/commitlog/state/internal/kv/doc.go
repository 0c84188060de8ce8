// Package kv is the state of a shard as a feature in a package of its own sees it: keys and values, the entry that is
// being applied, and the way to other regions. Package state implements it.
//
// Such a feature names its tables, and package state declares them with what an erasure and an export do with them.
// Package state also lists the feature's commands and records, and says which entry version each needs.
package kv
