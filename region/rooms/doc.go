// Package rooms lists the rooms of all regions, and changes rooms for those who are not members: users who join a
// public room, new users, and administrators. It also makes the deletion of rooms final, and finishes it.
//
// No region has all rooms. Each shard sorts the rooms in which its region has a member, and a page merges the pages of
// all shards of all regions. A change goes to a region that lists the room, preferably this one.
//
// # Guarantees
//
//   - A page names the regions that did not answer. A room that any answering region lists is not missing.
//   - If a room is pinned to a zone, nothing of it is sent to a region outside that zone, not even its name in a
//     cursor.
//   - A new user joins each default room once, even if its regions are unreachable for some days.
//   - A deletion becomes final only after this region has applied all that the linked regions wrote in the room's shard
//     without knowing of it, or after 24 hours.
//   - A deletion finishes, whichever node leads its shard next.
//
// # Which region lists a room
//
// A region without a member of a room gets no events, so its copy may be stale. A region therefore lists a room, and
// admits users to it, only while it has a member there, or if the room is empty and its last member left in that
// region. That region is the empty room's keeper. The other regions must confirm that an empty room's copy is current
// (keepers.go).
//
// Registering a user also lists them as a newcomer (state/room_public.go). The leader of the user's shard adds
// newcomers to the default rooms, and retries while a region is unreachable.
//
// # Deleting a room
//
//  1. The room is hidden, because another region may have withdrawn the authority of whoever deleted it, and would then
//     restore it. Users see a deleted room, but its memberships, replicas and moves carry on (state/room_hidden.go).
//  2. The deleting region makes the deletion final once all linked regions have confirmed it (finalizer.go). After 24
//     hours, any region that has the room hidden stops waiting for confirmations. A recovery restarts those 24 hours,
//     and a new leader first gives its links ten minutes to catch up.
//  3. The final deletion leaves a tombstone, which goes to every region in the room's zone and to the database. The
//     tombstone ends the memberships, and discards whatever arrives later. The events are then removed in steps
//     (state/room_deletion.go).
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
