// Package auth verifies the token (a JWT) that a client sends in its hello frame. It also issues tokens for
// development and tools.
//
// # Guarantees
//
//   - A token is accepted only if it is signed with HS256 by a configured key, has an exp claim, and names a valid
//     user.
//   - A token with a key ID (kid) is verified with that key only. If no configured key has an ID, all keys are tried.
//   - A token has the Role of the key that signed it. No claim or header can change that.
//   - With Config.MaxLife, a token is refused if it expires later than that after its issue (iat). A token without iat
//     counts as issued now.
//   - Config.Leeway is the tolerated difference between the clocks of the issuer and of this node.
//   - Errors explain why a token was refused. They contain neither the token nor a secret.
//
// # Left to others
//
// The package does not check whether the user exists or the token was revoked, and does not manage sessions.
//
// # Ownership
//
// A Verifier is immutable and safe for concurrent use.
package auth
