// Package chate2e is end-to-end encryption for both modes of parley chat. It finds the device's keys, runs the commands
// that manage them, and words their results. Package e2e has the protocol.
//
// # Guarantees
//
//   - Nothing is stored or requested until the user meets an encrypted conversation or runs a command.
//   - What Open returns has only content that its sender has signed, or else the reason why it has none. If the
//     signature may be someone else's, it has a warning.
//   - An error that the user can resolve names the command for that.
//   - A confirmation applies only to the key or the devices that the user was shown.
//   - Results, warnings and news have no control characters. Message text and errors are for the caller to escape.
//
// # Ownership
//
// A Session is safe for concurrent use. Its methods may wait for the server, so a client's handlers must not call them.
package chate2e
