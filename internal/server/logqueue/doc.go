// Package logqueue keeps a process running when its output blocks, as an unread pipe or a file on a hung disk does.
//
// # Guarantees
//
//   - While the output keeps up, a line is written before Write returns, so a crash doesn't lose it.
//   - Write waits for at most 100 ms, and for about a tenth of the time in the long run. After a wait has timed out,
//     nobody waits until the output has caught up.
//   - Lines stay whole and in order. A full queue drops its oldest lines, because the newest ones explain an exit.
//   - Flush returns within 2 s.
//
// # Ownership
//
// A Queue has one goroutine while it has lines to write, and none otherwise. Its lock and that of Stderr are leaves,
// and neither is held during a write.
package logqueue
