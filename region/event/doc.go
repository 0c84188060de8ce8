// Package event defines the basic types of Parley: events (Event), their identity and order (ID, Cursor, Stamp,
// Place), and members of conversations (Member).
//
// # Terms
//
//   - An origin is the identity of the commit log that accepted an event. Each origin numbers its own events in a
//     conversation.
//   - A cursor has one sequence number for each origin, and covers the events up to those numbers. A conversation's
//     heads are the cursor that covers all of its events.
//   - A stamp is a reading of a hybrid logical clock, which orders a conversation's events. Its first part is the
//     epoch, which rises only after a wrong clock has stamped an event far in the future.
//
// # Guarantees
//
//   - The package imports no other package of the project, and has no state.
//   - An *Event is immutable after it was passed on, so logs, links and sessions share it without copying.
//   - Parse functions accept exactly what the client protocol allows. Their errors describe the expected value.
//   - Strings are compared bytewise.
package event
