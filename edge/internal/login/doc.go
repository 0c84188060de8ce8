// Package login is the HTTP side of built-in accounts: registration, sign-in, recovery and an account's settings.
//
// A session is a token whose ID identifies a device in the account. Browsers keep it in package signin's cookie.
//
// # Guarantees
//
//   - Signing in and asking for a reset give the same response, after the same work, whether or not the account exists.
//     Only registration says that a name is taken, and only to someone who may register.
//   - Attempts are limited per account and per address, on each node. A browser that has presented the current
//     password is limited apart from strangers, and passkeys only by address, so guessing locks neither out.
//   - Hashing takes at most half of the CPUs, and addresses take turns. An attempt that gets no turn doesn't count.
//   - A session alone cannot change a password, passkey or e-mail address: that takes a recent proof of a credential.
//   - A new password ends every session, including the one that has set it, and so any copy of that session.
//   - A passkey needs user verification and a configured origin. Its challenge works once, in its own region.
//   - A terminal's code works once, and only for the terminal whose link the user approved.
//   - An invitation creates no more accounts than it has uses.
//   - Links in e-mails begin with the region's configured URL, never with a request's Host.
//
// # Left to others
//
// Package accounts stores accounts, claims their names, redeems one-time links and forwards changes to the user's home.
//
// # Edge cases and reasons
//
//   - Signing out a browser leaves the terminals that it approved signed in, unless the region that handles the
//     sign-out doesn't know of a terminal yet. That terminal, and any that it approved, is signed out when the regions
//     reconnect.
//
// # Ownership
//
// A Handler is safe for concurrent use. The throttle's lock is the only one, and is not held during I/O. Run sends the
// queued e-mails until its context ends.
package login
