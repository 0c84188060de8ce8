//go:build !linux

package connection

// canSendNow is false, so no outlet is opened: sockets are written by goroutines that may wait, as relays are.
const canSendNow = false

func sendNow(uintptr, []byte) int { return 0 }
