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
// # Left to others
//
// Package accounts runs the registrations, and package state refuses new users. A region that has lost its commit log
// knows of an agreement only from its configuration.
//
// # Ownership
//
// All state but the setting is in the commit log, and there are no locks. An Agreement is safe for concurrent use.
package signup
