package request

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/edge/internal/hub"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/lookalike"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/rooms"
)

var roomFrames = []declaration{
	declare(create, serial, changePolicy.Costing(2)).extraCost(createCost).keyedRoute("POST /v1/conversations", ""),
	declare(rename, serial, roomEventPolicy).route("PATCH /v1/conversations/{conv}"),
	declare(setTopic, serial, roomEventPolicy).route("PUT /v1/conversations/{conv}/topic"),
}

func createCost(f *wire.Create) int {
	if f.Kind == event.ConvDM {
		return 0
	}
	return 3 + len(f.Members) // other regions have to process it too
}

// create creates a conversation. The response for a new conversation is its announcement, which the hub sends when it
// reads the user's join. So the response precedes the first event.
func create(ctx context.Context, s *Session, f *wire.Create) (wire.ServerFrame, error) {
	others := slices.DeleteFunc(slices.Clone(f.Members), func(name string) bool { return name == s.User })
	if f.Kind == event.ConvDM && len(others) > 1 {
		return nil, coded.Errorf(coded.BadRequest, "members: want at most one other user in a direct conversation")
	}

	members, err := s.membersNamed(ctx, append([]string{s.User}, others...), f.DisplayNames)
	if err != nil {
		return nil, err
	}

	conv := conversationOf(s, f, members)
	kind := f.Kind
	switch kind {
	case event.ConvRoom:
		members[0].Role = event.RoleOwner
		err = s.checkActive(ctx, members[1:])
	case event.ConvGroup:
		kind = event.ConvDM
		if conv, err = event.GroupOf(members); err != nil {
			err = coded.Errorf(coded.BadRequest, "%v", err)
		}
	}
	if err != nil {
		return nil, err
	}

	settings, err := firstSettings(ctx, s, f, conv)
	if err != nil {
		return nil, err
	}
	command, err := createCommand(s, f.Zone, &logpb.ConversationChange{
		Conv:     conv[:],
		By:       s.User,
		Kind:     kind,
		Name:     f.Name,
		Members:  logpb.FromMembers(members),
		Settings: settings,
	})
	if err != nil {
		return nil, err
	}

	var pending *hub.Join
	if s.Subscriber != nil {
		pending = s.Subscriber.BeginCreate(conv, f.ID)
	}
	_, err = s.Region.ShardOf(conv).Execute(ctx, command)
	if pending != nil && !pending.Finish(err == nil) {
		return nil, nil // the announcement is the response, and may have been sent already
	}
	if err != nil {
		return nil, err
	}

	return describe(ctx, s, f.ID, conv)
}

// conversationOf returns the ID of a new room or direct conversation. The user is the first of its members.
func conversationOf(s *Session, f *wire.Create, members []event.Member) event.Conv {
	switch {
	case f.Encrypted && f.Kind == event.ConvDM:
		return event.EncryptedDirect(s.User, members[len(members)-1].User)
	case f.Encrypted:
		return event.EncryptedRoom(s.User, f.Key, f.Zone)
	case f.Kind == event.ConvDM:
		return event.Direct(s.User, members[len(members)-1].User)
	case f.Zone != "":
		return event.PinnedRoom(s.User, f.Key, f.Zone)
	case f.Key != "":
		return event.KeyedRoom(s.User, f.Key)
	}
	return event.NewRoom()
}

// createCommand returns the command that creates a conversation, pinned to a zone unless that is "".
func createCommand(s *Session, zone string, m *logpb.ConversationChange) (_ *logpb.Command, err error) {
	if zone == "" {
		return &logpb.Command{CreateConversation: m}, nil
	}
	if m.Zone, err = s.Region.Zones.NewZone(zone); err != nil {
		return nil, err
	}
	return &logpb.Command{CreatePinnedRoom: m}, s.Region.Zones.CheckHomes(m.GetZone(), m.GetMembers()...)
}

func rename(ctx context.Context, s *Session, f *wire.Rename) (wire.ServerFrame, error) {
	if lookalike.IsInvisible(f.Name) {
		return nil, rooms.ErrInvisibleName
	}

	v, err := s.view(ctx, f.Conv)
	if err == nil && v.Settings.IsPublic() && v.Name != f.Name {
		err = s.Region.Rooms.CheckName(ctx, f.Conv, f.Name, v.Zone != nil)
	}
	if err != nil {
		return nil, err
	}

	return changeRoom(ctx, s, f.ID, f.Conv, &logpb.ConversationChange{Kind: event.KindRename, Name: f.Name})
}

func setTopic(ctx context.Context, s *Session, f *wire.Topic) (wire.ServerFrame, error) {
	return changeRoom(ctx, s, f.ID, f.Conv, &logpb.ConversationChange{Kind: event.KindTopic, Topic: f.Topic})
}

// changeRoom runs a command that changes a room, or the pinned messages of a direct conversation.
func changeRoom(
	ctx context.Context, s *Session, id uint64, conv event.Conv, m *logpb.ConversationChange,
) (wire.ServerFrame, error) {
	m.Conv = conv[:]
	m.By = s.User
	return s.execute(ctx, id, conv, &logpb.Command{ChangeRoom: m})
}
