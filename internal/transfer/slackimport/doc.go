// Package slackimport imports a Slack export through the admin API. docs/operate/import-from-slack.md describes it.
//
// Run reads the export twice. The first pass finds the authors of each conversation, and settles who they are here
// (people.go). The second converts and writes the messages, one conversation after the other (history.go). A dry run
// takes the same path, and leaves out only the steps that write or download.
//
// # Guarantees
//
//   - Nothing is written until every person has a username. A namesake is never taken for the same person unless the
//     operator says so, because they would get that person's private messages.
//   - A run may be interrupted at any time. It keeps no state of its own: the next one asks the service how far each
//     conversation got.
//   - Whatever is left out is counted in the Report, with a reason.
//   - Memory doesn't grow with the number of messages, apart from a few bytes for each thread, provided that the
//     export has them roughly in order.
//   - The token goes only to Slack's file host, and no other host is contacted. No error or report has a file's URL,
//     which may contain a token too.
//
// The package starts no goroutines.
package slackimport
