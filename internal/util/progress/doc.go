// Package progress has timeouts for transfers, which must not fail while their bytes arrive, and must not hang when
// they stop.
//
// The code that waits derives a context with WithTimeout. The code that moves the bytes calls Report with that context
// or any context derived from it, which restarts all the timeouts above. Package rpc does so for calls between nodes.
//
// These contexts have no deadline of their own, so gRPC doesn't pass one on. A fixed deadline of a parent still holds.
package progress
