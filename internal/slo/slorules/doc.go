// Package slorules generates the files for Prometheus, Alertmanager and Grafana from the objectives: recording rules,
// alerts, the grouping and inhibition of pages, and a dashboard.
//
// # Guarantees
//
//   - The rules use the same limits and budgets as package sloreport, and count unconfirmed deliveries as bad.
//   - Each alert combines a long and a short period. So it fires soon if many events are bad and later if few are, and
//     it ends soon after the problem.
//   - Alertmanager holds a symptom until its causes in pagePolicies would have fired, and mutes it until it has had
//     time to end after them. No alert mutes its own cause.
//   - The same objectives result in the same files, byte for byte.
//
// # Left to others
//
// Nodes export histograms for the objectives that they were started with. A rule for another limit finds no data.
package slorules
