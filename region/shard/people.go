package shard

import (
	"cmp"
	"context"
	"time"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/querypb"
)

// CreatorOf returns the creator of a bot, or "" for a person. Every shard knows. A name without a colon needs no query.
func (s Shard) CreatorOf(ctx context.Context, user string) (string, error) {
	if !state.MayBeBot(user) {
		return "", nil
	}

	a, err := s.Account(ctx, user)
	if err != nil || state.IsPerson(a) {
		return "", err
	}
	return state.BotCreator(user), nil
}

// PersonBehind returns the person who answers for a user: the creator of a bot, or else the user.
func (s Shard) PersonBehind(ctx context.Context, user string) (string, error) {
	creator, err := s.CreatorOf(ctx, user)
	return cmp.Or(creator, user), err
}

// LimitHolder is PersonBehind for limits and quotas, which must not stop while the shard is unavailable. It then takes
// a name with a colon for a bot's.
func (s Shard) LimitHolder(ctx context.Context, user string) string {
	if !state.MayBeBot(user) {
		return user
	}

	ctx, cancel := context.WithTimeout(ctx, limitHolderTimeout)
	defer cancel()
	person, err := s.PersonBehind(ctx, user)
	if err != nil {
		return state.BotCreator(user)
	}
	return person
}

// limitHolderTimeout bounds how long a shard without a leader delays LimitHolder.
const limitHolderTimeout = time.Second

// MayCreateBots reports whether no person's name starts like the names of a user's bots.
func (s Shard) MayCreateBots(ctx context.Context, user string) (bool, error) {
	return mayCreateBotsQuery.ask(ctx, s, user)
}

var mayCreateBotsQuery = register(query[string, bool]{
	encodeRequest: func(user string) *request {
		return &request{Of: &querypb.AskRequest_MayCreateBots{MayCreateBots: user}}
	},
	decodeRequest: field((*request).GetMayCreateBots),
	read:          leader.MayCreateBots,
	encodeReply:   func(mayCreate bool) *reply { return &reply{MayCreateBots: mayCreate} },
	decodeReply:   field((*reply).GetMayCreateBots),
})
