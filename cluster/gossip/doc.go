// Package gossip maintains the list of the nodes of a region, with their addresses and roles.
//
// # Guarantees
//
//   - A list of nodes is immutable. A caller that calls Changed before Nodes misses no update.
//   - A node that leaves is removed from all lists at once. A node that crashes is removed after two to four seconds. A
//     pause of one second is tolerated.
//   - After a restart or a network partition of up to 30 days, the nodes find each other again by their last known
//     addresses. Config.Join is needed for the first start, and after a longer time.
//   - Nodes of another region, or with different keys, never appear in a list. Keys can be replaced node by node.
//   - A node that restarts at another address can use its name again soon after the others have noticed its crash.
//   - If two running processes have the same name and can reach each other, the newcomer is told to exit (name.go).
//   - Nodes that belong to a different commit log are left out of this node's list, and are listed as its rivals
//     instead.
//
// # Left to others
//
// Lists can differ between nodes for a moment, and for as long as a partition lasts. A listed node may be dead, and a
// missing one alive, so gossip does not decide who is a voter. Without a key, anyone who reaches the gossip port can
// forge messages.
//
// # Ownership
//
// The roster receives memberlist's callbacks, under memberlist's lock. Its mutex is never held while calling
// memberlist. The goroutines that update the list and find its problems end before Leave or Close returns. The
// goroutine that joins other nodes may end later, after its current lookup or exchange. So may the one that saves
// addresses, if its last save outlasts two seconds or the context of Leave.
package gossip
