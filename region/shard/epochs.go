package shard

import (
	"cmp"
	"context"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// Epoch returns the current epoch of a user or, for a bot, of its creator.
func (s Set) Epoch(ctx context.Context, user string) (*logpb.AccessEpoch, error) {
	user = cmp.Or(state.BotCreator(user), user)
	found, err := s.OfUser(user).Logins(ctx, &logpb.LoginsQuery{User: user})
	if err != nil {
		return nil, fmt.Errorf("look up the sign-outs of %s: %w", user, err)
	}
	if len(found.GetLogins()) == 0 {
		return state.EpochOf(nil), nil
	}
	return state.EpochOf(found.GetLogins()[0]), nil
}
