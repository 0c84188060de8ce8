// Package report reports the status of a region to operators. Each node reports its own status, and one node collects
// all the reports.
//
// # Guarantees
//
//   - The report includes nodes that did not answer, with the reason. Region and Tell return when their context ends,
//     even if a node or a disk does not respond.
//   - Fields of the JSON format keep their names and meaning. New fields may be added.
//
// # Left to others
//
// The package changes nothing. Programs must not base decisions on a report, because each node answers at a different
// moment.
//
// # Ownership
//
// A Reporter has no state except the answer in progress, which concurrent requests share.
package report
