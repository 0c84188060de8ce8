// Package slackimport imports a Slack export through the admin API. docs/operate/import-from-slack.md describes it.
//
// Run reads the export twice. The first pass finds the authors of each conversation, and settles who they are here
// (people.go). The second converts and writes the messages, one conversation after the other (history.go), except
// where they link to each other (links.go). A dry run takes the same path, but writes nothing and downloads only
// samples.
//
// # Guarantees
//
//   - Nothing is written until every person has a username. A namesake is never taken for the same person unless the
//     operator says so, because they would get that person's private messages.
//   - A run may be interrupted at any time. It keeps no state of its own: the next one asks the service how far each
//     conversation got.
//   - Whatever is left out is counted in the Report, with a reason. A file that still exists is left out only if the
//     operator says so (losses.go).
//   - Memory doesn't grow with the number of messages, apart from a few bytes for each thread, provided that the
//     export has them roughly in order.
//   - The token goes only to Slack's file host, and no other host is contacted. No error or report has a file's URL,
//     which may contain a token too.
//
// The package runs nothing concurrently.
package slackimport
