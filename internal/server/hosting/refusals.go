package hosting

import (
	"fmt"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
)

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
