package request

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

var pinFrames = []declaration{
	declare(pin, serial, roomEventPolicy).route("PUT /v1/conversations/{conv}/pins/{origin}/{seq}"),
	declare(unpin, serial, roomEventPolicy).route("DELETE /v1/conversations/{conv}/pins/{origin}/{seq}"),
	declare(listPins, parallel, readPolicy.Costing(ListCost).WithParticipants()).
		reads(func(g gathering, f *wire.ListPins) { g.Pins(f.Conv, g.session.User) }).
		route("GET /v1/conversations/{conv}/pins"),
}

func pin(ctx context.Context, s *Session, f *wire.Pin) (wire.ServerFrame, error) {
	return changeRoom(ctx, s, f.ID, f.Conv, pinChange(event.KindPin, f.Ref))
}

func unpin(ctx context.Context, s *Session, f *wire.Unpin) (wire.ServerFrame, error) {
	return changeRoom(ctx, s, f.ID, f.Conv, pinChange(event.KindUnpin, f.Ref))
}

func pinChange(kind string, ref event.ID) *logpb.ConversationChange {
	return &logpb.ConversationChange{Kind: kind, Event: &logpb.Pos{Origin: ref.Origin, Seq: ref.Seq}}
}

// listPins returns the pinned messages, the latest pinned first.
func listPins(ctx context.Context, s *Session, f *wire.ListPins) (wire.ServerFrame, error) {
	ids, err := s.Region.ShardOf(f.Conv).Pins(ctx, f.Conv, s.User)
	if err != nil {
		return nil, err
	}

	ids = ids[slices.Index(ids, f.After)+1:] // from the beginning if that message is no longer pinned
	if len(ids) == 0 {
		return &wire.Page{Re: f.ID, Conv: f.Conv}, nil
	}

	read := s.Region.History.Read
	if f.SkipUnavailable {
		read = s.Region.History.ReadPromptly
	}
	return pageOfMessages(ctx, s, read, f.ID, f.Conv, ids, f.Limit)
}
