// Package shard is the client of a region's commit log. A Shard appends commands, reads feeds and runs queries,
// whichever node leads it.
//
// Each query is one value that has the caller's half and the leader's half: see query.go and declare.go. Queries are
// filed by feature, next to the methods of Shard that run them. A Gathering sends several in one request to each
// leader, which answers them from one snapshot.
//
// A voter admits only a few bulk queries at a time (package admission). A query waits for its turn there only if its
// context names a client's user (WithReader), and a request to another region passes that name on.
//
// # Guarantees
//
//   - A query returns the same result whether this node or another one leads the shard. On the leader's node nothing
//     is encoded.
//   - A query cannot change the shard: it sees only a commitlog.LeaderView.
//   - A leader that does not know a query responds with UNIMPLEMENTED, which the caller receives as ErrUnsupported.
//
// # Left to others
//
// Package commitlog orders and stores the commands. Package cluster implements Client: it finds the leader, and
// retries when the leadership changes.
//
// # Ownership
//
// A Shard has no state or locks of its own and is safe for concurrent use. Whoever opens a feed closes it.
package shard
