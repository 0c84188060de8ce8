// Package tuning sets up the Go runtime of a process that runs nodes: its memory limit, garbage collection, threads
// and timers. GOMEMLIMIT, GOGC and GOMAXPROCS in the environment take precedence.
//
// The settings affect the whole process and last until it exits, so only main calls this package.
//
// GOMAXPROCS defaults to the number of CPUs plus two, so that messages can overtake threads that wait for the disk or
// index for search.
package tuning
