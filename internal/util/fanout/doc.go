// Package fanout asks several regions or shards in parallel. Its functions differ in what they wait for:
//
//   - Each waits for all targets, and returns a value or an error from each one.
//   - Partial waits for all targets, and returns their values and the first error. Do is the same without values.
//   - All needs all targets, so the first error ends it.
//   - Stream yields the answers as they arrive, until the caller has enough.
//
// # Guarantees
//
// Every request has a timeout, which restarts while its own response is crossing a narrow link (package progress). No
// request outlives the call that started it.
//
// # Round trips
//
// A page of the room directory takes one round trip to the farthest region, and a search takes one to the farthest
// history region. A first sign-in takes two: one to look for the user, and one to assign their home. Single sign-on
// adds one for the binding. make check-round-trips counts them.
//
// # Left to others
//
// The function that asks a target must return when its context ends. Package link fails a request at once if its
// region is known to be down, so callers need no check of their own.
package fanout
