package adminserver

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/rooms"
)

var (
	defaultRoomsRoute   = route{admin.DefaultRoomsPath, readAccess, noTarget, jsonHandler((*Backend).defaultRooms)}
	setDefaultRoomRoute = route{admin.SetDefaultRoomPath, fullAccess, roomsOnly, jsonHandler((*Backend).setDefaultRoom)}
)

func (b *Backend) defaultRooms(ctx context.Context, _ struct{}) (admin.DefaultRooms, error) {
	page, err := b.Region.Rooms.ListAll(ctx, rooms.Query{Scope: logpb.RoomsQuery_DEFAULT})
	list := admin.DefaultRooms{Rooms: []admin.DefaultRoom{}, Unreachable: page.Unreachable}
	for _, room := range page.Rooms {
		id := event.Conv(room.GetConv()).String()
		listed := admin.DefaultRoom{ID: id, Name: room.GetName(), MemberCount: int(room.GetMembers())}
		list.Rooms = append(list.Rooms, listed)
	}
	return list, err
}

func (b *Backend) setDefaultRoom(ctx context.Context, req admin.SetDefaultRoomRequest) (none struct{}, err error) {
	conv, err := event.ParseConv(req.Room)
	if err != nil {
		if conv, err = b.publicRoomNamed(ctx, req.Room); err != nil {
			return none, err
		}
	}
	if req.Default {
		return none, b.Region.Rooms.Administer(ctx, conv, event.SettingDefault)
	}
	return none, b.Region.Rooms.Administer(ctx, conv, event.SettingOptional)
}

// publicRoomNamed returns the only public room with a name.
func (b *Backend) publicRoomNamed(ctx context.Context, name string) (event.Conv, error) {
	if name == "" {
		return event.Conv{}, errors.New("room: missing: want the name or ID of a public room")
	}

	page, err := b.Region.Rooms.ListAll(ctx, rooms.Query{Text: name})
	var found []event.Conv
	for _, room := range page.Rooms {
		if room.GetName() == name && !room.GetSettings().IsArchived() {
			found = append(found, event.Conv(room.GetConv()))
		}
	}

	switch {
	case err != nil:
	case len(found) > 1:
		err = fmt.Errorf("room: several public rooms are named %q: want one of the IDs %v", name, found)
	case len(page.Unreachable) > 0: // one of them may have the room that is meant
		err = fmt.Errorf("room: cannot look up %q while %s is unreachable: want an ID", name, page.Unreachable[0])
	case len(found) == 0:
		err = fmt.Errorf("room: no public room is named %q: want the name or ID of one", name)
	default:
		return found[0], nil
	}
	return event.Conv{}, err
}
