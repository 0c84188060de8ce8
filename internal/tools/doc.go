// Package tools has no code. Its packages run whole regions on one machine, to try, measure or break them.
//
// # Packages
//
//	dev               parley dev: several regions in one process
//	dev/devtest       starts them within a test
//	bench             the load generator
//	bench/workload    parley bench: its workloads
//	bench/compare     compares two binaries
//	bench/peers       compares Parley with other systems; a module of its own
//	drill             parley drill: causes faults while users chat
//	localnode         runs nodes as local processes
//	localnode/spread  checks that replicas and leaders are balanced
//	pgserver          runs a local PostgreSQL server
package tools
