// Package workload runs the workloads of parley bench against Parley: it starts nodes as processes unless it is given
// URLs, applies a load from package bench, measures the nodes' CPU time and memory, and reports the result. For a
// deployment that parley init has configured, it also reports what a message costs, from the nodes' metrics.
//
// Run stops the processes that it has started, and removes their data, before it returns. The package has no locks.
package workload
