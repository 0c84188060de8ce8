// Package spread checks that a region has balanced its replicas and leaders, so that benchmarks and drills can wait for
// it. It is apart from localnode, which the module of the peers imports without the dependencies of a node.
package spread
