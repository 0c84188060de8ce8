package problem

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/shard"
)

// Of returns the refusal for the error of a command, with the error's whole text. Errors of an unknown kind are
// attributed to the request.
func Of(err error) *coded.Error {
	p := &coded.Error{Code: coded.BadRequest}
	known, isKnown := errors.AsType[*coded.Error](err)
	switch {
	case errors.Is(err, shard.ErrUnsupported), errors.Is(err, feature.ErrNotFinalized):
		p.Code = coded.Unsupported
	case errors.Is(err, shard.ErrUnavailable), errors.Is(err, context.DeadlineExceeded):
		p.Code = coded.Unavailable
	case isKnown:
		p.Code, p.Field, p.Text = known.Code.Public(), known.Field, known.Text
	}

	p.Message = err.Error()
	return p
}

// NoRoom is the error for a room that no region has shown to the region that asked.
func NoRoom(asking string) error {
	return coded.Errorf(coded.NotFound, "This room doesn't exist, or is pinned to a zone outside %s.", asking)
}

// RoomUnreachable is the error for a room that only a region that didn't respond may have.
func RoomUnreachable(region string) error {
	return coded.Errorf(coded.Unavailable, "This room may be in %s, which is unreachable.", region)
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
