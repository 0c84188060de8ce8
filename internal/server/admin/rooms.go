package admin

import "context"

// The paths of the commands below.
const (
	RoomsPath         = "/rooms"
	ArchiveRoomPath   = "/rooms/archive"
	UnarchiveRoomPath = "/rooms/unarchive"
	DeleteRoomPath    = "/rooms/delete"
	SetRolePath       = "/rooms/set-role"
)

// RoomPage is a page of the rooms of all regions, sorted by name.
type RoomPage struct {
	Rooms []Room `json:"rooms"`
	Page
}

// Room describes a room, without anything that its members wrote in it.
type Room struct {
	ID           string   `json:"id"`
	Name         string   `json:"name"`
	MemberCount  int      `json:"member_count"`
	Owners       []string `json:"owners"`         // the first few
	Bots         []string `json:"bots,omitempty"` // among these owners
	Zone         string   `json:"zone,omitempty"`
	Public       bool     `json:"public,omitempty"`
	Announcement bool     `json:"announcement,omitempty"`
	Archived     bool     `json:"archived,omitempty"`
	Default      bool     `json:"default,omitempty"`
}

// Rooms returns a page of the rooms whose name matches the query.
func (c *Client) Rooms(ctx context.Context, req PageRequest) (RoomPage, error) {
	return call[RoomPage](ctx, c, RoomsPath, req)
}

// NamedRoom is a request that only names a room.
type NamedRoom struct {
	Room string `json:"room"`
}

// ArchiveRoom makes a room read-only.
func (c *Client) ArchiveRoom(ctx context.Context, room string) error {
	_, err := call[struct{}](ctx, c, ArchiveRoomPath, NamedRoom{room})
	return err
}

// UnarchiveRoom undoes ArchiveRoom.
func (c *Client) UnarchiveRoom(ctx context.Context, room string) error {
	_, err := call[struct{}](ctx, c, UnarchiveRoomPath, NamedRoom{room})
	return err
}

// DeleteRoom permanently deletes a room and its content in all regions.
func (c *Client) DeleteRoom(ctx context.Context, room string) error {
	_, err := call[struct{}](ctx, c, DeleteRoomPath, NamedRoom{room})
	return err
}

// SetRoleRequest names a member of a room and their new role.
type SetRoleRequest struct {
	Room string `json:"room"`
	User string `json:"user"`
	Role string `json:"role"` // "owner" or "member"
}

// SetRole makes a member an owner of a room, or an ordinary member.
func (c *Client) SetRole(ctx context.Context, req SetRoleRequest) error {
	_, err := call[struct{}](ctx, c, SetRolePath, req)
	return err
}
