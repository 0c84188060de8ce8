package request

import (
	"context"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/rooms"
)

var roomDirectoryFrames = []declaration{
	declare(listRooms, parallel, readPolicy.Costing(searchCost).For(policy.UnlimitedBots)).
		withoutMembershipCheck().
		route("GET /v1/rooms"),
	declare(joinRoom, serial, roomEventPolicy.Costing(2)).withoutReplica().route("POST /v1/rooms/{conv}/join"),
}

// listRooms returns a page of the public rooms of all regions.
func listRooms(ctx context.Context, s *Session, f *wire.ListRooms) (wire.ServerFrame, error) {
	page, err := s.Region.Rooms.List(ctx, rooms.Query{Text: f.Query, After: f.After, Limit: f.Limit, User: s.User})
	if err != nil {
		return nil, err
	}

	response := &wire.Rooms{Re: f.ID, Next: page.Next, Unreachable: page.Unreachable, Incomplete: page.IsCutShort}
	for _, room := range page.Rooms {
		response.Rooms = append(response.Rooms, wire.Room{
			ID:           event.Conv(room.GetConv()),
			Name:         room.GetName(),
			Topic:        room.GetTopic(),
			Zone:         room.GetZone(),
			MemberCount:  int(room.GetMembers()),
			Announcement: room.GetSettings().IsAnnouncement(),
			Archived:     room.GetSettings().IsArchived(),
			Joined:       room.GetJoined(),
		})
	}
	return response, nil
}

// joinRoom adds the user to a public room.
func joinRoom(ctx context.Context, s *Session, f *wire.JoinRoom) (wire.ServerFrame, error) {
	return enterRoom(ctx, s, f.ID, f.Conv, event.SelfJoin, func(member *logpb.Member) error {
		return s.Region.Rooms.Join(ctx, f.Conv, member)
	})
}
