// Package internal has no code. Its directories hold what is neither the edge, the cluster nor a region, and each has a
// doc.go that lists its packages.
//
// # Packages
//
//	server     a node, put together from its configuration, and its admin API
//	terminal   the terminal client
//	transfer   imports and exports of users and rooms
//	slo        latency objectives: measurements, reports, alerts and probes
//	tools      parley dev, bench and drill
//	test       tests of the whole service, and shared fixtures
//	transport  connections between nodes
//	text       helpers for text
//	util       other general helpers
package internal
