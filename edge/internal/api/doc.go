// Package api serves the HTTP requests of clients. Each has a Route with a policy, and passes the one HTTP gate, Gate,
// which enforces that policy.
//
// Most requests become a frame, which a session handles like one from a WebSocket: with the same limits, permissions
// and errors, and at the user's home region. Package request declares such a request next to the frame's handler, as a
// FrameRoute. routes.go has the others: streams, webhooks, uploads and downloads. Packages edge and signin add the
// routes outside the API.
//
// # Guarantees
//
//   - No body is read before its sender is authenticated, and no request waits for its client without a deadline.
//   - Every route that needs no token has a rate limit for each address, apart from the health checks.
//   - A request on a route with FrameRoute.IsKeyed, or to a webhook, is idempotent if it has an Idempotency-Key. Other
//     routes ignore that header.
//   - Errors of the API are problems as in RFC 9457, with the protocol's code.
//   - The requests that become frames share one session per token, which closes after a minute without use. Each stream
//     has a session of its own.
//
// # Left to others
//
// The Server checks tokens and rate limits, and its sessions handle the frames.
//
// # Ownership
//
// tokenSessions.mu guards the sessions by token, tokenSession.mu the requests that wait for a response, Streams.mu the
// streams by session, and downloads.mu the open downloads. None of them is held during I/O. Two other locks are held
// during I/O: stream.mu serializes the writes to a stream, and is taken before Streams.mu; tokenSession.watching lets
// one presence request run at a time, and is taken before tokenSession.mu.
package api
