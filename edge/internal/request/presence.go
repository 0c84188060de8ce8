package request

import (
	"context"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var presenceFrames = []declaration{
	declare(watch, afterChanges, statusPolicy.WithParticipants()).
		extraCost(func(f *wire.Watch) int { return len(f.Users) - 1 }).
		reads(func(g gathering, f *wire.Watch) { g.Contacts(g.session.User, f.Users) }).
		route("GET /v1/presence"),
	declare(unwatch, afterChanges, noticePolicy.WithParticipants()),
}

// watch makes the client receive the status of users who share a conversation with the session's user. Some appear
// offline: see hub.WatchList.
func watch(ctx context.Context, s *Session, f *wire.Watch) (wire.ServerFrame, error) {
	pending, err := s.Watches.Begin(f.Users)
	if err != nil {
		return nil, err
	}

	return nil, pending.Finish(ctx, func(contacts map[string]state.Contact) error {
		for _, user := range f.Users {
			if _, isContact := contacts[user]; isContact {
				continue
			}
			if !s.isParticipant() {
				if _, err := s.Region.Homes.ResolveMembers(ctx, []string{user}, event.RoleMember); err != nil {
					return err // the user is not registered
				}
			}
			return coded.Errorf(coded.Forbidden, "users: you do not share a conversation with %s", user)
		}

		s.Queue.Send(&wire.OK{Re: f.ID}) // precedes the status of the users
		return nil
	})
}

func unwatch(_ context.Context, s *Session, f *wire.Unwatch) (wire.ServerFrame, error) {
	s.Watches.Unwatch(f.Users)
	return &wire.OK{Re: f.ID}, nil
}
