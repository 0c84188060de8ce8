// Package ring determines which node of a region owns a user. The owner knows which nodes have sessions of the user.
//
// A Ring uses consistent hashing with virtual nodes. Each node has many points on a circle of 64-bit numbers. A user
// belongs to the node with the first point at or after the hash of the user's name.
//
// # Guarantees
//
//   - The same node names result in the same ring, independent of their order and of the process.
//   - If a node is removed, only its users get a new owner. If a node is added, users move only to it.
//   - The nodes own nearly the same number of users; see pointsPerNode.
//   - Owner uses no locks and allocates no memory.
//
// # Left to others
//
// Each node builds its ring from the members that it sees. So two nodes can temporarily disagree about the owner of a
// user, and a new owner may not know the user's sessions yet.
//
// # Ownership
//
// A Ring is immutable and can be shared.
package ring
