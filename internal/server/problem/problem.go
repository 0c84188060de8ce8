package problem

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/shard"
)

// Error is an error with a code of the client protocol.
type Error struct{ Code, Message string }

// Error implements error.
func (p *Error) Error() string { return p.Message }

// Errorf returns an Error with a formatted message.
func Errorf(code, format string, args ...any) error {
	return &Error{Code: code, Message: fmt.Sprintf(format, args...)}
}

// Of classifies the error of a command. Errors of an unknown kind are attributed to the request.
func Of(err error) *Error {
	p := &Error{Code: wire.CodeBadRequest, Message: err.Error()}
	var known *Error
	var refusal *state.Refusal
	switch {
	case errors.As(err, &known):
		p.Code = known.Code
	case IsUnfinalized(err), errors.Is(err, shard.ErrUnsupported), errors.Is(err, feature.ErrNotFinalized):
		p.Code = wire.CodeUnsupported
	case errors.Is(err, shard.ErrUnavailable), errors.Is(err, context.DeadlineExceeded):
		p.Code = wire.CodeUnavailable
	case errors.As(err, &refusal):
		if code := refusal.Code; code == state.Forbidden || code == state.NotFound || code == state.Conflict {
			p.Code = string(code)
		}
		if p.Message == refusal.Error() {
			p.Message = refusal.Message
		}
	}

	return p
}

// CodeOf returns the code of an Error, or "" for any other error.
func CodeOf(err error) string {
	if p, ok := errors.AsType[*Error](err); ok {
		return p.Code
	}
	return ""
}

// IsUnfinalized reports whether the commit log rejected a command because its upgrade is not finalized.
func IsUnfinalized(err error) bool {
	var refusal *state.Refusal
	return errors.As(err, &refusal) && refusal.Code == state.Unsupported
}

// NoRoom is the error for a room that no region has shown to the region that asked.
func NoRoom(asking string) error {
	return Errorf(wire.CodeNotFound, "This room doesn't exist, or is pinned to a zone outside %s.", asking)
}

// RoomUnreachable is the error for a room that only a region that didn't respond may have.
func RoomUnreachable(region string) error {
	return Errorf(wire.CodeUnavailable, "This room may be in %s, which is unreachable.", region)
}

// CheckUser validates the field "user" of a request.
func CheckUser(user string) error {
	if err := event.CheckUser(user); err != nil {
		return fmt.Errorf("user: %w", err)
	}
	return nil
}

// ParseRoom parses the field "room" of a request.
func ParseRoom(room string) (event.Conv, error) {
	conv, err := event.ParseConv(room)
	if err != nil {
		return conv, fmt.Errorf("room: want the room ID from the web client's URL: %w", err)
	}
	return conv, nil
}
