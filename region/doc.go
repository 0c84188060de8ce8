// Package region provides the operations of a region that need its whole log or other regions: sign-in, history
// pages, moves of users, removals of regions, erasure, and compaction.
//
// # Guarantees
//
//   - A user has one home region. An unknown user gets a home only after all other regions have confirmed that they do
//     not know the user.
//   - A page has the same events in every region, wherever they are stored. A forward page has no gaps: it has an event
//     without content for each event that is lost.
//   - At most one region admits users by an invitation, also while it moves with its creator.
//
// # Left to others
//
// Package commitlog orders and stores events. Package link replicates those of other regions.
//
// # Ownership
//
// A Region has no state of its own and is safe for concurrent use.
package region
