// Package slo defines the latency measurements that service-level objectives are based on, and the incidents that
// explain them.
//
// Measurements are stored as aggregates. An aggregate covers one minute, one kind of measurement and one pair of
// regions. Aggregates can be merged, so a report over any period is a sum. Package report compares them with the
// objectives.
package slo
