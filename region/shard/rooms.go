package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Rooms returns a page of the shard's directory of rooms.
func (s Shard) Rooms(ctx context.Context, q *logpb.RoomsQuery) (*logpb.ListedRooms, error) {
	return roomsQuery.ask(ctx, s, q)
}

var roomsQuery = register(query[*logpb.RoomsQuery, *logpb.ListedRooms]{
	isBulk:        true,
	encodeRequest: func(q *logpb.RoomsQuery) *request { return &request{Of: &querypb.AskRequest_Rooms{Rooms: q}} },
	decodeRequest: field((*request).GetRooms),
	read:          leader.Rooms,
	encodeReply:   func(page *logpb.ListedRooms) *reply { return &reply{Rooms: page} },
	decodeReply:   field((*reply).GetRooms),
})
