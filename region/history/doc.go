// Package history reads the events of conversations wherever they are stored: in this region's commit log, in its
// database, or, below a replica's history start, in another region. It serves pages, searches and users'
// activity, and backfills replicas.
//
// A replica's history start is the cursor below which it has no events, and its history region is the region that has
// them. If that region was removed, older pages come from all regions that have some of the events.
//
// # Entry points
//
//   - Read is for people. It returns the part of a page that is within reach, and falls back to other current replicas.
//   - Page and RawPage are for whatever copies or deletes history, and fail unless they can read everything. Pages goes
//     through a whole conversation with either.
//   - Contents and FindMissing search all regions for content that the database lacks.
//   - Answer serves the same callers in another region, whose Request states their purpose.
//
// # Guarantees
//
//   - A page that Read has cut is a nonempty prefix of the whole page. What is out of reach never counts as lost, and
//     neither does what a region has yet to restore from its database.
//   - A page for a person has no content that has expired or is being erased, even before that is deleted.
//   - A page has the same events in every region that has replicated them, wherever they are stored.
//   - A forward page for a client has no gaps: each lost event is replaced by an event without content.
//   - A page of entries has each entry's latest edit and newest reactions, in whichever region they are stored.
//   - A backfill records an event as lost only after all regions and the database have confirmed that they lack it.
//     That includes the regions that are missing from links, until an operator removes them. The same goes for
//     content, which a region without a database can never fill in.
//   - Every current replica is backfilled. That pauses before a voter's disk gets low, and gives way to live messages.
//   - While its history region fails, a backfill reads from any other replica that is current and complete.
//   - Backfills take turns a page at a time. A backfill isn't delayed by failing backfills or by other history regions,
//     unless maxQueuedBackfills from the same region are failing.
//   - Content that is missing from the database is read from any region that has it. Once all have responded without
//     it, readers get a lost event. Other replicas get the trimmed event instead, never an empty or deleted one.
//   - If a user's new home has received such an event, the former home keeps its replica until the new home has
//     searched for the content and stored what it found. That requires a database.
//
// # Reaction totals
//
// Totals aren't stored, because the texts of reactions may be in the database or in another region. When a message has
// more reactions than a page holds, the reader's node pages through them, and caches the tally for all of its readers
// (reactions.go). Later events update the tally, or restart it if their effect is in doubt.
//
// # Left to others
//
// Package search indexes messages. Package store writes the database and implements Database.
//
// # Ownership
//
// After SetDatabase and SetLogger, a History is safe for concurrent use. backfiller.taking is locked before
// backfillQueue.mu. Readers take turns with a message's tally of reactions, and stop waiting when their context ends.
package history
