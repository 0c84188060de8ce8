// Package slorules generates the files for Prometheus and Grafana from the objectives: recording rules, alerts and a
// dashboard.
//
// # Guarantees
//
//   - The rules use the same limits and budgets as package sloreport, and count unconfirmed deliveries as bad.
//   - Each alert combines a long and a short period. So it fires soon if many events are bad and later if few are, and it ends soon after the problem.
//   - The same objectives result in the same files, byte for byte.
//
// # Left to others
//
// Nodes export histograms for the objectives that they were started with. A rule for another limit finds no data.
package slorules
