// Package roomname finds the room that a user means by #NAME, for both modes of parley chat.
//
// Names aren't unique, and anyone can give a room any name. So only the user's own rooms count, and a name that several
// of them have is an error. No room is ever joined.
package roomname
