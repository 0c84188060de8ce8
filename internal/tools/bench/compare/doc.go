// Command compare runs a workload of parley bench against two binaries in turn, and prints the medians of their
// figures. make bench-costs, bench-web and bench-index run it:
//
//	compare -old FILE -new FILE [-rounds N] [-rates N,...] [-profiles DIR] WORKLOAD [FLAG...]
//
// The new binary generates the load for both. If a run fails, its rate gets no table, and the command exits with 1.
package main
