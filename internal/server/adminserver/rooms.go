package adminserver

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/rooms"
)

// No route makes a room public or adds a member, since either would let an administrator read it.
var (
	roomsRoute         = route{admin.RoomsPath, readAccess, noTarget, jsonHandler((*Backend).rooms)}
	archiveRoomRoute   = route{admin.ArchiveRoomPath, fullAccess, roomsOnly, changeRoom(event.SettingArchived)}
	unarchiveRoomRoute = route{admin.UnarchiveRoomPath, fullAccess, roomsOnly, changeRoom(event.SettingUnarchived)}
	deleteRoomRoute    = route{admin.DeleteRoomPath, fullAccess, roomsOnly, changeRoom(event.SettingDeleted)}
	setRoleRoute       = route{admin.SetRolePath, fullAccess, roomsOnly | anyUser, jsonHandler((*Backend).setRole)}
)

func (b *Backend) rooms(ctx context.Context, req admin.PageRequest) (admin.RoomPage, error) {
	if err := req.Check(); err != nil {
		return admin.RoomPage{}, err
	}

	q := rooms.Query{Scope: logpb.RoomsQuery_ALL, Text: req.Query, After: req.After, Limit: req.Size()}
	found, err := b.Region.Rooms.List(ctx, q)

	page := admin.RoomPage{Rooms: []admin.Room{}, Page: admin.Page{Next: found.Next, Unreachable: found.Unreachable}}
	page.Incomplete = found.IsCutShort
	for _, x := range found.Rooms {
		page.Rooms = append(page.Rooms, admin.Room{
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

// changeRoom returns a handler that gives a room a setting.
func changeRoom(setting string) handler {
	return jsonHandler(func(b *Backend, ctx context.Context, req admin.NamedRoom) (none struct{}, _ error) {
		conv, err := hosting.ParseRoom(req.Room)
		if err != nil {
			return none, err
		}
		ctx, cancel := context.WithTimeout(ctx, admin.RequestTimeout)
		defer cancel()
		return none, b.Region.Rooms.Administer(ctx, conv, setting)
	})
}

func (b *Backend) setRole(ctx context.Context, req admin.SetRoleRequest) (none struct{}, _ error) {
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

	ctx, cancel := context.WithTimeout(ctx, admin.RequestTimeout)
	defer cancel()
	return none, b.Region.Rooms.SetRole(ctx, conv, req.User, req.Role)
}
