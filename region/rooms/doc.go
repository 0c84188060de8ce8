// Package rooms lists the rooms of all regions, and changes rooms for those who are not members: users who join a
// public room, new users, and administrators. It also makes the deletion of rooms final, and finishes it.
//
// No region has all rooms. Each shard sorts those of which its region has a member, and a page merges the pages of all
// shards of all regions. A change goes to a region that lists the room, preferably this one.
//
// # Guarantees
//
//   - A page names the regions that did not answer. A room that any answering region lists is not missing.
//   - Nothing of a pinned room is sent to a region outside its zone, not even its name in a cursor.
//   - A new user joins each default room once, also if its regions are unreachable for some days.
//   - A deletion becomes final only after this region has applied all that the linked regions wrote in the room's shard
//     without knowing of it, or after 24 hours.
//   - A deletion finishes, whichever node leads its shard next.
//
// # Left to others
//
// Package state keeps the directory, decides who may join, and sends deletions to the other regions. Package
// invitations batches joins.
//
// # Ownership
//
// Rooms has no state. Run works on the shards that this node leads, and a new leader asks for confirmations again.
package rooms
