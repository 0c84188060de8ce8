// Package escape makes text safe to print. Text from users, other nodes or file names could otherwise control the
// terminal.
//
// A Writer is safe for concurrent use. It holds its lock while it writes, so that writes do not interleave.
package escape
