// Package sendqueue holds the messages that wait to be written to clients.
//
// Each session has a Queue. The queues of a node form a Group, which has their memory budget and their pacers. A
// Message is shared by all queues that it is in, and is encoded once.
//
// A message is written in one of three ways:
//
//   - Events and read marks wait for Group.Flush, which writes to ready sockets inline. A sent frame waits for its
//     event, for maxSentDelay at most.
//   - One pacer writes the events of rooms with 256 or more members on this node, so that other rooms don't wait behind
//     thousands of writes. Another writes the statuses of watched users. It rests for up to 250 ms between rounds, so
//     that thousands of sign-ins cost each watcher only a few writes.
//   - A worker writes everything else. It also takes over if a queue is long, or if a client is not ready or is not an
//     InlineClient. Clients that are relayed or use HTTP always need a worker, as do all clients on systems other than
//     Linux.
//
// # Guarantees
//
//   - Messages are written in the order in which they were queued, by at most one goroutine. An idle queue has no
//     goroutine and no buffer.
//   - Only WaitForSpace, WaitForBudget and WriteRelayed block, so a slow client delays nobody else.
//   - A full queue refuses events, which the hub replays later. It holds back settings, statuses and read marks, and
//     sends their latest values once it is empty. It always takes responses: the session stops reading requests
//     instead.
//   - A replay delays other messages by about replayDelay, wherever the client's bytes are buffered, and never fills
//     the queue for them (replay_window.go).
//   - Delivery times leave out the wait for a slow client, unless all of several users are slow (delivery.go).
//   - All queues together stay within the budget of their Group, apart from the first 16 KiB of each. The budget
//     doesn't count what is in transit from a roaming client's home region, which can be up to 8 MiB.
//
// # Ownership
//
// Queue.mu is taken before pacer.mu and deferred.mu. None is held during a write or the OnSpace callback. Only Flush
// and WriteRelayed write on the caller's goroutine, so callers of other methods that don't block may hold the locks of
// packages hub and presence.
package sendqueue
