// Package regioncall sends requests to other regions, and serves theirs.
//
// A package declares each of its calls in one statement, with the method that serves it and its [Policy]. The method's
// receiver embeds a [Caller], and the node passes it to [Server.Serve]. Streams are ordinary gRPC methods instead.
//
// # Guarantees
//
//   - A refusal keeps its code and its text ID. If a region is unreachable, the error wraps shard.ErrUnavailable.
//   - A region that doesn't know a call, or lacks the part that serves it, responds with shard.ErrUnsupported.
//   - A call ends once its region has made no progress for the call's timeout.
//
// # Left to others
//
// A call's name and messages must stay compatible between releases. Its method keeps pinned rooms from a region outside
// their zone. Package link carries the calls, and cluster.Access compares a [Sender] with the caller's certificate.
//
// # Ownership
//
// Calls are declared during initialization, and don't change later. A Server is safe for concurrent use.
package regioncall
