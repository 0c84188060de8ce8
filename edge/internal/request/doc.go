// Package request handles the requests of clients that have a session.
//
// Each feature has a file with its handlers and their declarations. A frame is declared once, with its handler, its
// order relative to the other frames of its session, its policy, and the HTTP requests that become this frame. A
// handler gets the sender's Session, and through it the Node.
//
// To add a frame, write its handler and declare it in the list in the same file. A new file adds its list to
// frame_types.go. Tests fail for a frame that isn't declared, a frame without a route, and a route that
// docs/openapi.yaml lacks.
//
// The files that are not features: dispatch.go is the path of a frame from the client to its handler, admit.go enforces
// policies, ordering.go the order, membership.go who gets the response to a read, and zones.go the zones of pinned
// rooms. names.go resolves names to users, and sync.go handles several requests together.
//
// # Guarantees
//
//   - No handler runs before its frame is admitted: the token is valid and permits it, the node is not overloaded, and
//     the user's rate limit is charged. HTTP requests pass the same check.
//   - A read returns nothing about a conversation unless the user is a member after the handler has returned. Handlers
//     need no check of their own for that.
//   - A session's messages reach the commit log in their order, and so do its changes. Slow reads delay neither,
//     unless 32 of them are unanswered. With a send hook, only the messages of one conversation keep their order.
//
// # Names
//
// A typed name matches different users in different requests:
//
//	request                               users who can match             display names match
//	create, add                           those whom find can return      with display_names
//	remove, role, ban, unban, revoke_bot  those whom find can return      no
//	from: and in: in a search             those who share a conversation  yes
//	mentions                              members                         no
//	watch, users                          only the exact username         no
//
// In the first three rows, a whole username also matches other users: see nameResolver. An ambiguous name is a
// bad_request, except that mentions ignores it, and in: then matches only rooms. A service's names never match in
// another case, including @name in an HTTP path. Bots and tokens without a role match names as people do.
//
// While a region is unreachable, an exact username works if the user's profile has reached this region. That user gets
// a new conversation when the regions reconnect, even if they have moved meanwhile. A region that was just added,
// recovered or upgraded looks up the other regions' users in the background. If an outage interrupts that, find can
// return users whose exact usernames are refused as unconfirmed until the regions reconnect.
//
// # Left to others
//
// Package wire validates the fields of a frame, and package commitlog checks permissions. Package hub delivers events.
// Package api turns HTTP requests into frames.
//
// # Ownership
//
// Inline handlers run on the goroutine that reads from the client, and the others concurrently. Handlers see no lock
// of another package. listCursor.mu, hookedSends.mu, lastMessageCache.mu and MarkWriter.mu are taken alone, and never
// held during I/O. typingBatch.mu is taken before the locks of package presence.
package request
