// Package signup decides which regions a registration needs. By default it needs all of them. With
// auth.accounts.registration_only, only registration creates users, and a majority of an agreed list of regions is
// enough.
//
// Each shard agrees on the list with the same shard of the other regions (change.go), and votes for a name only under
// the list that it has agreed on (votes.go).
//
// # Guarantees
//
//   - Two registrations of one name need a region in common, whatever lists they use.
//   - A shard that votes knows every name that was taken before it agreed. A recovered log has agreed on nothing.
//   - While any region can register a name by majority, no region on its list creates a user in another way.
//   - An agreement stays in force until all linked regions are configured for the next one.
//
// # Why a majority is enough
//
// Any two majorities of a list share a region, which grants a name only once. The regions outside the majority create
// no users in another way, so they can learn of the new account later, from the links. A registration asks all regions,
// and needs its own region among the majority. Once it has enough votes, it waits another 200 ms for the rest.
//
// # Changing the list
//
// The list is the set of linked regions, or empty while the setting is off. Each shard stores its list in a sign-up
// rule, which isn't replicated to other regions. change.go explains the two steps that change the rule: prepare, and
// agree. From the first step on, the shard refuses new users other than accounts, bots and probes
// (state/account_sign_up.go). In the second, it copies the accounts, profiles and bindings of the other regions.
//
//   - A region that doesn't vote still grants reservations. So a registration that reaches every region succeeds during
//     a change.
//   - An added region may create users until it has prepared. Until it is on the list, a registration therefore needs
//     that region as well as the majority.
//   - A removed region can't prepare. A change goes ahead without such regions only if they aren't a majority of the
//     previous list, because a majority could go on registering names. Regions that were removed as lost don't count
//     toward that majority.
//   - A recovered region has forgotten its votes. An agreement names the log's origin, so the region repeats the second
//     step.
//
// # Left to others
//
// Package accounts runs the registrations, and package state refuses new users. A region that has lost its commit log
// knows of an agreement only from its configuration, so its nodes also refuse new users by the setting alone.
//
// # Ownership
//
// All state but the setting is in the commit log, and there are no locks. An Agreement is safe for concurrent use.
package signup
