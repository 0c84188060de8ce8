// Package disk monitors the disk that holds a voter's log, and retries file operations that fail because the disk is
// full. DamageError and the checksums in damage.go are for files whose content the disk has changed.
//
// # Guarantees
//
//   - Err returns within a second why the log cannot be written, and nil within a second after it can be written again.
//   - IsLow reports that less than the reserve is free. Then other voters should lead, and accept the messages.
//     IsLow becomes false again when the free space exceeds the reserve by an eighth.
//   - An operation that fails for lack of space or of file descriptors is repeated until it succeeds. Pebble cannot
//     recover from such errors, so it must not see them.
//   - After Measure, Speed says whether the disk is slow or hung, even if nothing else writes to it. A hung disk is
//     also an error for Err, and a slow one never is. A pause or CPU starvation makes the disk look neither slow nor
//     hung.
//   - Check detects a full disk at startup, before any file is opened.
//   - A disk that becomes full is logged once, and so is its recovery.
//
// # Measuring speed
//
// Once a second, Measure writes the file "probe", and times that write and the log's pending writes (speed.go). A disk
// becomes slow when the last 30 rounds, without the longest, average 100 ms, and stays slow until they average under 50
// ms.
//
// # Left to others
//
// The package does not decide who leads. It does not repeat a failed fsync, because the data may be lost by then.
//
// # Ownership
//
// A Disk has a goroutine for the free space and one for the speed, and one more during each probe. Close waits for
// them, so it blocks while the disk hangs. An operation that waits for space blocks its caller.
package disk
