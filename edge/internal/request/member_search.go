package request

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// maxScannedMembers is the size up to which a search reads the profile of every member. In a larger room, it takes as
// many candidates from the directory's index, so its cost doesn't grow with the room.
const maxScannedMembers = 1000

// findMembers responds with the members of a conversation whose names match a text. Members can list each other and
// read each other's profiles, so the directory's visibility doesn't apply.
func findMembers(ctx context.Context, s *Session, f *wire.Find) (wire.ServerFrame, error) {
	if err := s.checkKnownMember(f.Conv); err != nil {
		return nil, err
	}

	found, err := s.matchMembers(ctx, f.Conv, f.Text)
	if err != nil {
		return nil, err
	}

	byUser := make(map[string]event.Member, len(found.members))
	for _, m := range found.members {
		byUser[m.User] = m
	}
	profiles := slices.DeleteFunc(found.profiles, func(x *logpb.Profile) bool { return byUser[x.GetUser()].User == "" })

	response := &wire.Profiles{Re: f.ID, Conv: f.Conv, Incomplete: found.isIncomplete || len(profiles) > f.Limit}
	for _, x := range profiles[:min(len(profiles), f.Limit)] {
		m := byUser[x.GetUser()]
		response.Users = append(response.Users, DescribeProfile(x))
		response.Members = append(response.Members, wire.Member{User: m.User, Home: m.Home, Role: m.Role})
	}
	markBots(ctx, s, response.Users)
	return response, nil
}

// memberMatches are profiles that match a text, best first, and the members among which their users are looked for.
type memberMatches struct {
	profiles     []*logpb.Profile
	members      []event.Member
	isIncomplete bool
}

func (s *Session) matchMembers(ctx context.Context, conv event.Conv, text string) (memberMatches, error) {
	page, err := s.Region.ShardOf(conv).Members(ctx, conv, s.User, "", maxScannedMembers)
	if err != nil {
		return memberMatches{}, err
	}
	if page.More {
		return s.matchMembersByIndex(ctx, conv, text)
	}

	users := make([]string, len(page.List))
	for i, m := range page.List {
		users[i] = m.User
	}
	profiles, err := s.Region.Directory.Profiles(ctx, users)
	return memberMatches{profiles: accounts.MatchProfiles(text, profiles), members: page.List}, err
}

func (s *Session) matchMembersByIndex(ctx context.Context, conv event.Conv, text string) (memberMatches, error) {
	profiles, more, err := s.Region.Directory.FindProfiles(ctx, text, maxScannedMembers)
	if err != nil || len(profiles) == 0 {
		return memberMatches{isIncomplete: more}, err
	}

	users := make([]string, min(len(profiles), maxScannedMembers))
	for i := range users {
		users[i] = profiles[i].GetUser()
	}
	page, err := s.Region.ShardOf(conv).MembersAmong(ctx, conv, s.User, users)
	isIncomplete := more || page.More || len(users) < len(profiles)
	return memberMatches{profiles: profiles, members: page.List, isIncomplete: isIncomplete}, err
}
