// Package sentence declares what the server says to chat users, so that clients can translate it. Each sentence has a
// text ID, which never changes, and English with named placeholders. docs/reference/texts.json lists them.
//
// Inside the server, a sentence is only its English. It passes through errors, voters and other regions as a string,
// whatever their version, and [Identify] recovers its ID and arguments when it is written to a client. A sentence that
// another version words differently has no ID, and the client shows the English.
//
// An argument is a raw value, such as a username or a number, and never a piece of English. It has no spaces unless its
// placeholder is {name}, {filter} or {types}. If a sentence gains or loses a placeholder, give it a new ID.
package sentence
