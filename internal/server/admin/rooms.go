package admin

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/rooms"
)

// No route makes a room public or adds a member, since either would let an administrator read it.
var (
	roomsRoute         = route{"/rooms", readAccess, noTarget, jsonHandler((*Backend).rooms)}
	archiveRoomRoute   = route{"/rooms/archive", fullAccess, roomsOnly, changeRoom(event.SettingArchived)}
	unarchiveRoomRoute = route{"/rooms/unarchive", fullAccess, roomsOnly, changeRoom(event.SettingUnarchived)}
	deleteRoomRoute    = route{"/rooms/delete", fullAccess, roomsOnly, changeRoom(event.SettingDeleted)}
	setRoleRoute       = route{"/rooms/set-role", fullAccess, roomsOnly | anyUser, jsonHandler((*Backend).setRole)}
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
	return call[RoomPage](ctx, c, roomsRoute, req)
}

func (b *Backend) rooms(ctx context.Context, req PageRequest) (RoomPage, error) {
	if err := req.check(); err != nil {
		return RoomPage{}, err
	}

	q := rooms.Query{Scope: logpb.RoomsQuery_ALL, Text: req.Query, After: req.After, Limit: req.size()}
	found, err := b.Region.Rooms.List(ctx, q)

	page := RoomPage{Rooms: []Room{}, Page: Page{Next: found.Next, Unreachable: found.Unreachable}}
	page.Incomplete = found.IsCutShort
	for _, x := range found.Rooms {
		page.Rooms = append(page.Rooms, Room{
			ID:           event.Conv(x.GetConv()).String(),
			Name:         x.GetName(),
			MemberCount:  int(x.GetMembers()),
			Owners:       append([]string{}, x.GetOwners()...),
			Bots:         b.botsAmong(ctx, x.GetOwners()...),
			Zone:         x.GetZone(),
			Public:       x.GetSettings().IsPublic(),
			Announcement: x.GetSettings().IsAnnouncement(),
			Archived:     x.GetSettings().IsArchived(),
			Default:      x.GetSettings().IsDefault(),
		})
	}

	return page, err
}

// namedRoom is a request that only names a room.
type namedRoom struct {
	Room string `json:"room"`
}

// ArchiveRoom makes a room read-only.
func (c *Client) ArchiveRoom(ctx context.Context, room string) error {
	_, err := call[struct{}](ctx, c, archiveRoomRoute, namedRoom{room})
	return err
}

// UnarchiveRoom undoes ArchiveRoom.
func (c *Client) UnarchiveRoom(ctx context.Context, room string) error {
	_, err := call[struct{}](ctx, c, unarchiveRoomRoute, namedRoom{room})
	return err
}

// DeleteRoom permanently deletes a room and its content in all regions.
func (c *Client) DeleteRoom(ctx context.Context, room string) error {
	_, err := call[struct{}](ctx, c, deleteRoomRoute, namedRoom{room})
	return err
}

// changeRoom returns a handler that gives a room a setting.
func changeRoom(setting string) handler {
	return jsonHandler(func(b *Backend, ctx context.Context, req namedRoom) (none struct{}, _ error) {
		conv, err := hosting.ParseRoom(req.Room)
		if err != nil {
			return none, err
		}
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		return none, b.Region.Rooms.Administer(ctx, conv, setting)
	})
}

// SetRoleRequest names a member of a room and their new role.
type SetRoleRequest struct {
	Room string `json:"room"`
	User string `json:"user"`
	Role string `json:"role"` // "owner" or "member"
}

// SetRole makes a member an owner of a room, or an ordinary member.
func (c *Client) SetRole(ctx context.Context, req SetRoleRequest) error {
	_, err := call[struct{}](ctx, c, setRoleRoute, req)
	return err
}

func (b *Backend) setRole(ctx context.Context, req SetRoleRequest) (none struct{}, _ error) {
	conv, err := hosting.ParseRoom(req.Room)
	switch {
	case err != nil:
	case req.Role == event.RoleOwner:
		err = b.checkPerson(ctx, req.User) // a bot would act for its creator, who may not be a member
	case req.Role == event.RoleMember:
		err = hosting.CheckUser(req.User)
	default:
		err = fmt.Errorf("role %q: want %s or %s", req.Role, event.RoleOwner, event.RoleMember)
	}
	if err != nil {
		return none, err
	}

	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return none, b.Region.Rooms.SetRole(ctx, conv, req.User, req.Role)
}
