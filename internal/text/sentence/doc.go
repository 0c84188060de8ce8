// Package sentence declares what the server says to chat users, so that clients can translate it. Each sentence has a
// text ID, which never changes, and English with named placeholders. docs/reference/texts.json lists them.
//
// An argument is a raw value, such as a username or a number, and never a piece of English. If a sentence gains or
// loses a placeholder, give it a new ID.
package sentence
