// Package screen is a chat client that uses the full screen of a terminal. It shows the list of conversations, the
// open one with its history, and an input.
//
// # Guarantees
//
//   - Each message is shown once, in the order that all regions agree on, however late it arrives. It has its latest
//     text. A deleted message is shown as deleted, or left out if the server leaves it out of its page.
//   - A sent message is shown at once, with a mark until it is answered. Without a connection it waits for the next
//     one. Run names messages that were refused or not answered, and unsent text, on Config.Notes, and returns
//     ErrNotSent. A deleted room's unsent messages are dropped with it.
//   - The visible part of a conversation does not move when events are added above or below it.
//   - A message is marked read only after it was on the screen, was dismissed, or was skipped with End. A late one,
//     which sorts before an event that was read, can't be skipped. A bar counts the unseen messages above the screen.
//   - A mention or a direct message that the user has seen behind skipped ones loses its badge on all their devices,
//     whichever of them has shown it. The skipped ones stay unread.
//   - In an outage, the available messages are shown. A notice stands for the others until they load by themselves, and
//     the read mark waits for them.
//   - An unread count that the server's list has cut short is requested again, so busy rooms hide no other badge.
//   - Control and format characters in received text never reach the terminal. Each screen has exactly the size of the
//     terminal.
//   - An encrypted conversation shows only signed content, and gets only ciphertext. A retry resends the same bytes.
//     An unreadable message says why, and appears by itself once it can be read.
//   - A saved file stays in its folder and replaces no other, whatever its name. An incomplete one is removed.
//
// # Left to others
//
// Nothing is stored on disk, except the files that the user saves, and the keys of package chate2e. The package holds
// only the latest events of a conversation, or those around the visible part. It fetches others when the user scrolls
// to them.
//
// # Ownership
//
// The model belongs to the goroutine of the program, which never waits for the network. The client's handlers put
// messages into the inbox. If it is full, they block, and nothing is lost. Requests and file transfers run on
// their own goroutines. Run waits for the transfers to clean up.
package screen
