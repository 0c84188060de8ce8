// Package processtest tests the program from outside, with nodes that are real processes: kills, disks, upgrades, the
// data of released versions, the manual's runbooks, and other people's servers. It has only tests.
//
// The tests build the program instead of importing it, so the cache of go test misses changes to its commands. Run them
// with -count=1, as make test-all does. Tests of flags and output that need no node belong in cmd/parley.
//
// One harness, in process_test.go, starts a process, collects its log, waits until it is ready, and stops it. Fixtures
// decide what to run. Most tests need one of these:
//
//	startDev        parley dev, with all regions in one process
//	startProcesses  regions of three nodes; newProcesses for another layout
//	startSoloNode   one node, with the test's own configuration
//	openRunbook     the nodes that the manual's commands start
package processtest
