package admin

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/rooms"
)

var (
	defaultRoomsRoute   = route{"/default-rooms", readAccess, noTarget, jsonHandler((*Backend).defaultRooms)}
	setDefaultRoomRoute = route{"/default-rooms/set", fullAccess, roomsOnly, jsonHandler((*Backend).setDefaultRoom)}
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

type setDefaultRoomRequest struct {
	Room    string `json:"room"` // an ID, or the name of a public room
	Default bool   `json:"default"`
}

// DefaultRooms lists the rooms that new users join.
func (c *Client) DefaultRooms(ctx context.Context) (DefaultRooms, error) {
	return call[DefaultRooms](ctx, c, defaultRoomsRoute, struct{}{})
}

// SetDefaultRoom sets whether new users join a room, which is an ID or the name of a public room.
func (c *Client) SetDefaultRoom(ctx context.Context, room string, isDefault bool) error {
	_, err := call[struct{}](ctx, c, setDefaultRoomRoute, setDefaultRoomRequest{room, isDefault})
	return err
}

func (b *Backend) defaultRooms(ctx context.Context, _ struct{}) (DefaultRooms, error) {
	page, err := b.Region.Rooms.ListAll(ctx, rooms.Query{Scope: logpb.RoomsQuery_DEFAULT})
	list := DefaultRooms{Rooms: []DefaultRoom{}, Unreachable: page.Unreachable}
	for _, room := range page.Rooms {
		id := event.Conv(room.GetConv()).String()
		list.Rooms = append(list.Rooms, DefaultRoom{ID: id, Name: room.GetName(), MemberCount: int(room.GetMembers())})
	}
	return list, err
}

func (b *Backend) setDefaultRoom(ctx context.Context, req setDefaultRoomRequest) (none struct{}, err error) {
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
