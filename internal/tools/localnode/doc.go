// Package localnode runs nodes as processes on this machine, for benchmarks and for drills.
package localnode
