// Package processtest tests the program from outside, with nodes that are real processes: kills, disks, upgrades, the
// data of released versions, the manual's runbooks, and other people's servers. It has only tests.
//
// The tests build the program instead of importing it, so the cache of go test misses changes to its commands. Run them
// with -count=1, as make test does. Tests of flags and output that need no node belong in cmd/parley.
package processtest
