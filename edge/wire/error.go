package wire

import "errors"

// Error codes of the protocol.
const (
	CodeBadFrame        = "bad_frame"       // the message is not a frame; see also CloseBadFrames
	CodeBadRequest      = "bad_request"     // a field is missing or invalid
	CodeUnauthenticated = "unauthenticated" // no valid token
	CodeForbidden       = "forbidden"       // the user is not allowed to do this
	CodeNotFound        = "not_found"       // the user, conversation or event does not exist or is not visible
	CodeConflict        = "conflict"        // the key was used with other content
	CodeTooLarge        = "too_large"       // a size or a number exceeds its limit
	CodeRateLimited     = "rate_limited"    // try again after retry_ms
	CodeUnavailable     = "unavailable"     // try again after retry_ms
	CodeUnsupported     = "unsupported"     // the server does not know this type of frame
	CodeInternal        = "internal"        // an error in the server
)

// Values of Error.Reason. Such an attempt had no effect, and other requests may still work.
const (
	ReasonHistory = "history" // it needs an old message from a region or a database that isn't responding
	ReasonName    = "name"    // it has a name that only an unreachable region could confirm
)

// Close codes of the WebSocket. RFC 6455 defines those from 1000 to 2999.
const (
	CloseNotUTF8    = 1007 // the text is not UTF-8
	CloseTooLarge   = 1009 // the message exceeds the size limit
	CloseGoingAway  = 1012 // the node stops (after a goaway frame); connect again after retry_ms
	CloseBadFrames  = 4000 // 10 bad frames within a minute
	CloseNoHello    = 4001 // no valid hello in time, or the token is invalid or has expired
	CloseSlowReader = 4002 // the client has read nothing for too long; connect again with cursors
	CloseFlood      = 4003 // after refusals, the client has continued to send for 10 s without waiting for retry_ms
	CloseSilent     = 4004 // no data from the client for twice heartbeat_ms
	CloseRevoked    = 4005 // access was revoked
)

// ErrNotUTF8 means that a message is not UTF-8. The server closes the connection with CloseNotUTF8.
var ErrNotUTF8 = errors.New("message is not valid UTF-8")

// Error returns the code and the message.
func (f *Error) Error() string { return f.Code + ": " + f.Message }

// Is compares the codes, so that errors.Is(err, &Error{Code: CodeNotFound}) works.
func (f *Error) Is(target error) bool {
	t, ok := target.(*Error)
	return ok && t.Code == f.Code
}

// Retryable reports whether the same request may succeed after RetryMS.
func (f *Error) Retryable() bool {
	return f.Code == CodeRateLimited || f.Code == CodeUnavailable
}
