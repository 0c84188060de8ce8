// Package sloreport compares latency measurements with the objectives, and writes the result as HTML, Markdown or JSON.
//
// # Guarantees
//
//   - All events are counted. A message without a time counts as slower than any limit, also in the percentiles. The
//     report names regions that did not answer, and pairs without an objective or measurements.
//   - The p99 that a report leads with includes senders' waits, and names the other delays that could move it. A lone
//     user's waits move it only in intervals with downtime. Waits never change the result of an objective.
//   - Each bad event has one cause: an incident that was on its way at its time, or else the stage that took the time.
//   - An objective for messages is not met if there are no measurements. That fails the report, unless the pair
//     only has the default distance.
//   - A region that has not recorded whether it relayed its clients' messages has no share of them, rather than 0%.
//   - An outage is not downtime while the region's standby is up and serves its users.
//   - A region's outages outlast its removal, because the other regions' links and probes show them. Its other
//     measurements don't, and the report says so without failing.
//   - The same input results in the same report, byte for byte.
//   - The HTML page loads no other files, and text from outside is escaped. Only the live page has a script. Lists on
//     the page are bounded, and say how much they leave out. No result is shown by color alone. Only the heat
//     map grows with the number of regions.
//   - Within a version of the JSON format, fields are only added.
//
// The latencies have an error of at most 1 %, which the sketches of package slo cause.
//
// # Edge cases and reasons
//
//   - If the objectives file has no availability objective, reports add one of 99.9%. Late messages are attributed to
//     causes by the second only if they exceeded the node's own admin.objectives_file. With stricter objectives, or
//     records of an earlier release, attribution is by the minute.
//
// # Ownership
//
// A Builder is not safe for concurrent use. A Report does not refer to its Builder.
package sloreport
