// Package probe tests regions from outside, through the public protocol.
//
// A Monitor runs in each node and measures the availability of the other regions. Its probes are not users, and leave
// nothing in their target. A failure counts only against a region that has answered a probe before.
//
// A Prober, for parley probe, sends real messages between regions and measures when they arrive. Each region has one
// probe user, whose home never changes. Probe users share rooms only with each other.
//
// A Monitor is safe for concurrent use. A Prober owns one client for each region, and is used by one goroutine at a
// time. All locks are leaves.
package probe
