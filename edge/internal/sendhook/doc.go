// Package sendhook asks an app's backend whether a message may be sent. docs/integrate/send-hook.md describes the
// requests and responses.
//
// # Guarantees
//
//   - Ask returns within the timeout.
//   - A request has every field that members would get, except the content that the hook must not see.
//   - Only a failure of the hook is subject to AcceptsOnFailure. A rejection stands, whatever its message is.
//   - Status 413 is a rejection, because the sender chooses the size of a request.
//   - Problem reveals no part of the URL, the secret or a message.
//
// # Left to others
//
// Package request decides whose messages are asked about, keeps them in order, and bounds how many wait.
//
// # Ownership
//
// A Hook is safe for concurrent use. Its idle connections close after a minute.
package sendhook
