// Package slo defines the latency measurements that service-level objectives are based on, and the incidents that
// explain them.
//
// Measurements are stored as aggregates. An aggregate covers one minute, one kind of measurement and one pair of
// regions. Aggregates can be merged, so a report over any period is a sum. Package cluster/latency records them.
//
// # Packages
//
//	sloreport                  compares measurements with the objectives
//	slorules                   generates alert rules and the Grafana dashboard
//	slorules/alertmanagertest  runs Alertmanager with those rules for tests
//	probe                      tests regions from outside: parley probe, and each node's monitor
package slo
