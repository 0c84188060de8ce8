package client

import (
	"bytes"
	"errors"
	"runtime"
)

// ErrInHandler means that a handler has called a method that waits for the server. The client can't read the response
// until the handler returns. A request is still sent, so its error also wraps ErrUnanswered.
var ErrInHandler = errors.New("a handler can't wait for the server: use Post, or call from another goroutine")

// isInHandler reports whether the caller is the goroutine of run, which would wait for itself.
func (c *Client) isInHandler() bool { return c.runner.Load() == goroutineID() }

// goroutineID returns the number in the first line of the caller's stack trace, such as "goroutine 7 [running]:".
// Handlers get no context, so nothing else tells their calls from concurrent ones.
func goroutineID() string {
	trace := make([]byte, 64)
	trace = bytes.TrimPrefix(trace[:runtime.Stack(trace, false)], []byte("goroutine "))
	id, _, _ := bytes.Cut(trace, []byte(" "))
	return string(id)
}
