// Package admission bounds a node's work in progress, such as sign-ins or reads. Work that all begins at once also ends
// at once, after its clients have given up, and meanwhile delays messages and leader checks. Work that waits in a Queue
// costs no CPU time, and is dropped if its client leaves.
//
// # Guarantees
//
//   - Users take turns, and each has only a share of the slots and of the queue.
//   - A slot is for work on the region's CPUs. Code that is about to wait for something else calls Leave.
//   - Work that can't foresee its waits for the disk uses Ticket.Watch. It loses its slot after about a millisecond of
//     waiting, and takes one again to continue. NewDiskQueue bounds how much of it is in progress.
//   - No other slot is held for longer than a second, so a wait that nobody has foreseen slows a Queue, but can't stop
//     it.
//   - Refused work is told to return at the rate at which the Queue has been getting work done.
//
// # The queues of a node
//
//	Queue                            Slots per CPU  One user's share  Longest wait  Response after that
//	A node's sign-ins                8              a quarter         30 s          unavailable
//	A node's reads                   8              a quarter         30 s          rate_limited
//	A voter's reads, from all nodes  1              half              5 s           rate_limited
//
// Each holds 8,192 waiting requests, and 512 of one user. A waiting client gets progress frames, and a client that
// doesn't accept them waits only 5 s. Replays of missed events queue with a node's reads, and are never refused. Users
// of other regions take turns at a voter like its own, except that all requests that name no reader count as one user.
// Messages, replication, leader checks and token checks use no Queue.
//
// A request leaves its slot at the node when it waits for another region, the database or an election. A read that
// waits for a voter's disk leaves its slots at both the voter and the node. After a restart, rooms therefore load from
// the disk in parallel, and cached rooms don't wait for them. A voter lets up to 256 reads wait for its disk, 16 of
// them for one user, and up to 16 searches. Further reads stay in the queue, even if their room is cached.
//
// # Waiting for the disk
//
// Pebble doesn't say when a read waits for the disk. So a read reports each key that it visits, and loses its slot if
// it reports none for about a millisecond. The voter then tells the read's node to free its slot too.
//
// # Ownership
//
// A Queue has no goroutines. Ticket.mu is taken before Queue.mu and the locks of package share. None is held for a call
// of other code.
package admission
