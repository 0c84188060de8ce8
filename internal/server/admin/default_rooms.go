package admin

import "context"

// The paths of the commands below.
const (
	DefaultRoomsPath   = "/default-rooms"
	SetDefaultRoomPath = "/default-rooms/set"
)

// DefaultRooms has the rooms that new users join, sorted by name.
type DefaultRooms struct {
	Rooms       []DefaultRoom `json:"rooms"`
	Unreachable []string      `json:"unreachable,omitempty"` // regions whose rooms may be missing
}

// DefaultRoom is a public room that new users join.
type DefaultRoom struct {
	ID          string `json:"id"`
	Name        string `json:"name"`
	MemberCount int    `json:"member_count"`
}

// SetDefaultRoomRequest is the request of Client.SetDefaultRoom.
type SetDefaultRoomRequest struct {
	Room    string `json:"room"` // an ID, or the name of a public room
	Default bool   `json:"default"`
}

// DefaultRooms lists the rooms that new users join.
func (c *Client) DefaultRooms(ctx context.Context) (DefaultRooms, error) {
	return call[DefaultRooms](ctx, c, DefaultRoomsPath, struct{}{})
}

// SetDefaultRoom sets whether new users join a room, which is an ID or the name of a public room.
func (c *Client) SetDefaultRoom(ctx context.Context, room string, isDefault bool) error {
	_, err := call[struct{}](ctx, c, SetDefaultRoomPath, SetDefaultRoomRequest{room, isDefault})
	return err
}
