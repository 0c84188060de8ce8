// Package workers runs the sign-ins, reads and writes of client connections on goroutines that it reuses. A task never
// waits for another one: if no goroutine is idle, a new one starts. The package has no lock.
package workers
