// Package tokens decides whose token a client has presented, and for how long it stays valid.
//
// A Verifier checks the three kinds of tokens: tokens signed with a configured key, the OpenID provider's tokens, and
// bot tokens. A Registry has the tokens of all connected clients, and closes a connection when its last token expires
// or is revoked.
//
// # Guarantees
//
//   - No revocation is missed. A token is registered before the commit log is queried, so a revocation is either in the
//     response or arrives later and finds the token.
//   - A cached token is revoked as promptly as a session's token.
//
// # Left to others
//
// Packages auth and signin verify signatures. Package edge passes on the revocations that the hub reads, and calls
// Registry.Expire regularly.
//
// # Ownership
//
// cache.mu is taken before Registry.mu, which also guards each Validity. Neither is held during a query or while a
// connection is closed.
package tokens
