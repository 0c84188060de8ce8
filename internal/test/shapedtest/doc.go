// Package shapedtest tests real nodes on links that the kernel limits. Unlike the emulated links in package wan, these
// links drop packets at random or when their queue is full, and so involve TCP's retransmissions. It has only tests,
// which make check-narrow runs as root on Linux.
//
// Each test restarts itself in a new network namespace, which is the router. Each region has a namespace of its own.
package shapedtest
