// Package chatlogin signs parley chat in, through the browser or with a password, and remembers the session.
//
// # Through the browser
//
// This is the authorization code flow with PKCE (RFC 7636 and 8252). The link has the hash of a secret that only this
// process knows. Once the user approves, the web client gets a code, which that secret turns into a token. The browser
// brings the code to a port on the loopback interface. Over SSH, the user pastes it instead.
//
// Unlike with a device code, approving someone else's link gives them nothing, because the code never reaches them.
//
// # Sessions
//
// Each server URL has one session, in a file that only the user can read. Passwords are never stored.
package chatlogin
