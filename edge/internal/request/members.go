package request

import (
	"context"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var memberFrames = []declaration{
	declare(listMembers, parallel, readPolicy.WithParticipants()).route("GET /v1/conversations/{conv}/members"),
	declare(addMembers, serial, roomEventPolicy).
		extraCost(func(f *wire.Add) int { return len(f.Users) }).
		route("POST /v1/conversations/{conv}/members"),
	declare(removeMembers, serial, roomEventPolicy).
		extraCost(func(f *wire.Remove) int { return len(f.Users) }).
		load(removalLoad).
		route("DELETE /v1/conversations/{conv}/members/{user}"),
	declare(setRole, serial, changePolicy).
		extraCost(func(f *wire.Role) int { return len(f.Users) }).
		route("PATCH /v1/conversations/{conv}/members/{user}"),
}

// removalLoad lets an owner always remove whoever floods a room. Leaving is an event like any other.
func removalLoad(s *Session, f *wire.Remove) (policy.Priority, event.Conv) {
	if len(f.Users) == 1 && f.Users[0] == s.User {
		return policy.Events, f.Conv
	}
	return policy.Always, f.Conv
}

func listMembers(ctx context.Context, s *Session, f *wire.Members) (wire.ServerFrame, error) {
	if err := s.checkKnownMember(f.Conv); err != nil {
		return nil, err
	}

	members, err := s.Region.ShardOf(f.Conv).
		MembersWithReceipts(ctx, f.Conv, s.User, f.After, f.Limit, state.MaxNoticeMembers)
	if err != nil {
		return nil, err
	}

	reply := &wire.MembersReply{
		Re:      f.ID,
		Conv:    f.Conv,
		More:    members.More,
		Members: make([]wire.Member, len(members.List)),
	}
	for i, m := range members.List {
		reply.Members[i] = wire.Member{User: m.User, Home: m.Home, Role: m.Role}
	}
	for _, m := range members.Receipts {
		reply.Marks = append(reply.Marks, wire.MemberMark{From: m.GetUser(), Upto: logpb.ToCursor(m.GetUpto())})
	}
	return reply, nil
}

func addMembers(ctx context.Context, s *Session, f *wire.Add) (wire.ServerFrame, error) {
	if err := s.checkKnownMember(f.Conv); err != nil {
		return nil, err
	}

	members, err := s.membersNamed(ctx, f.Users, f.DisplayNames)
	if err != nil {
		return nil, err
	}
	if err := s.checkActive(ctx, members); err != nil {
		return nil, err
	}
	if err := s.Region.Zones.CheckJoin(ctx, f.Conv, logpb.FromMembers(members)...); err != nil {
		return nil, err
	}

	change := &logpb.ConversationChange{Conv: f.Conv[:], By: s.User, Members: logpb.FromMembers(members)}
	return s.execute(ctx, f.ID, f.Conv, &logpb.Command{AddMembers: change})
}

func removeMembers(ctx context.Context, s *Session, f *wire.Remove) (wire.ServerFrame, error) {
	users, err := s.usernames(ctx, f.Users...)
	if err != nil {
		return nil, err
	}

	members := make([]*logpb.Member, len(users))
	for i, name := range users {
		members[i] = &logpb.Member{User: name}
	}
	change := &logpb.ConversationChange{
		Conv:             f.Conv[:],
		By:               s.User,
		Members:          members,
		KeepsInvitations: f.KeepInvitations,
	}
	return s.execute(ctx, f.ID, f.Conv, &logpb.Command{RemoveMembers: change})
}

func setRole(ctx context.Context, s *Session, f *wire.Role) (wire.ServerFrame, error) {
	users, err := s.usernames(ctx, f.Users...)
	if err != nil {
		return nil, err
	}

	members := make([]*logpb.Member, len(users))
	for i, name := range users {
		members[i] = &logpb.Member{User: name, Role: f.Role}
	}
	return changeRoom(ctx, s, f.ID, f.Conv, &logpb.ConversationChange{Kind: event.KindRole, Members: members})
}
