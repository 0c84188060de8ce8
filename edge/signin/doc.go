// Package signin signs people in at an OpenID provider, the issuer, and keeps them signed in with a cookie.
//
// # Sign-in
//
// GET /v1/signin sends the browser to the issuer (authorization code flow with PKCE, state and nonce). The issuer sends
// it back to /v1/signin/callback, which sets the session cookie. The cookie has a token of Parley's own, signed with
// the first of auth.keys, so every node of every region accepts it, and it can be revoked.
//
// # People and accounts
//
//   - The ID token of a browser and the token of a program pass the same checks: a verified e-mail address, domains
//     and groups. The userinfo endpoint supplies the claims that a token lacks.
//   - The result is an accounts.Person. Their subject decides which account they get. Their name or their verified
//     address selects one only at the first sign-in. An e-mail address binds no account if the userinfo request that
//     should have confirmed it has failed.
//   - A user who is signed in with a token binds their own account with POST /v1/signin: see connect.go.
//
// # Sessions
//
//   - Scripts cannot read the cookie. They present the token "cookie:USER" instead. Authorize replaces it with the
//     token in the cookie, and package edge does the same for a WebSocket.
//   - The cookie belongs to the host of the page. It has SameSite=Strict, and requests of other origins cannot use it.
//   - For a client that moves to another region, the page's host gives the session to the other region's host:
//     /v1/session/copy redirects there with a sealed ticket, which is valid for half a minute.
//   - An upload token stands in for the cookie, but only for uploads, for an hour, and while the session lasts.
//
// # Issuer
//
// An Issuer also verifies the issuer's own tokens. It reads the issuer's configuration and keys in the background.
// While the issuer is unreachable, nodes serve everybody who is signed in, and the last known keys remain valid.
//
// # Ownership
//
// All types are safe for concurrent use. Issuer.Close ends its goroutine.
package signin
