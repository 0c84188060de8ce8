// Package homes decides which region serves a user.
//
//   - Homes signs users in, registers new ones, and finds the homes of new members.
//   - Moves moves a user to another home while they stay connected.
//   - FollowPolicy decides whose home moves to the region through which they connect.
//   - Standby gives this region's standby replicas of its users' conversations.
//   - Failovers decides when a standby takes over, and tracks the decisions of all standbys.
//
// # Guarantees
//
//   - An unknown user gets a home after all other regions have confirmed that they do not know the user. If the token
//     names the home, or a region is lost or has long been unreachable, the user is registered without that
//     confirmation. If two regions then register the same user, all regions settle on one home.
//   - Each step of a move is an entry in the commit log, so any node can finish or roll back an interrupted move.
//   - A region drops a replica only when the user's new home has all of its events.
//   - During the rest period after a move, a home follows its user at most once: back to where an automatic move took
//     them from. It leaves a zone only for such a former home, and no move takes a pinned room along.
//   - Only the standby of a region decides that the region is lost, and when it is back.
//   - A drained region serves its users again within seconds if its standby can't.
//
// # Choosing a home
//
// A user's home is the region that their token names, or else the region where they first sign in. Two regions may see
// that first sign-in at the same time, so the first region by name assigns the home for all (sign_in.go). Nothing waits
// for a region that has been silent for standby_after. The other regions learn the home together with the user's
// profile (first_homes.go).
//
// # Moves and standbys
//
// A move copies the user's conversations to the new home, switches the home, tells all regions, and drops the replicas
// that are no longer needed (move.go). To the commit log, a standby is the destination of a move that never completes
// (standby.go). The standby tries all detours before it takes over (failover.go).
//
// # Homes that follow users
//
// A visit is a day on which a roaming user was connected through a region. The user's home records the visits, and
// FollowPolicy decides from them whether the user moves. A user's trail lists the homes that automatic moves have taken
// them from, so that they can return to one.
//
// # Left to others
//
// Package history backfills the replicas of a new home or a standby. Package edge disconnects the clients of users
// whom this region no longer serves, and records where users connect. Package admin carries out FollowPolicy.
//
// # Ownership
//
// Moves has no state outside the commit log. Homes remembers which shards may lack homes. Standby caches its progress,
// and Failovers the latest decisions, which Failovers.Watch refreshes. The only lock is never held during a call. The
// methods that do background work block until their context is done and their goroutines have returned.
package homes
