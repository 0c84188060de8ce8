package accounts

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// Bots returns the bots that a user has created in any region, sorted by name. Those that have ended are included, with
// Removed set. Every region stores all bots, so the result lacks only those created behind a link that is still cut.
func (a *Accounts) Bots(ctx context.Context, user string) ([]*logpb.Bot, error) {
	bots, err := a.shards.OfUser(user).Bots(ctx, user)
	if err != nil {
		return nil, fmt.Errorf("list the bots of %s: %w", user, err)
	}
	return bots, nil
}

// Bot returns the record of a bot, as Bots does. For an unknown bot, it has only the name.
func (a *Accounts) Bot(ctx context.Context, user string) (*logpb.Bot, error) {
	bots, err := a.Bots(ctx, state.BotCreator(user))
	if i := slices.IndexFunc(bots, func(b *logpb.Bot) bool { return b.GetUser() == user }); i >= 0 {
		return bots[i], nil
	}
	return &logpb.Bot{User: user}, err
}

// IsBotRevoked reports whether the token of a bot, created at a time in Unix milliseconds, has been revoked. A
// suspension doesn't count.
func (a *Accounts) IsBotRevoked(ctx context.Context, user string, created int64) (bool, error) {
	return a.AreTokensRevoked(ctx, user, created/1000)
}

// NewBotTime returns the time of creation that a new bot with a name gets: now, or else just after the revocations of
// earlier bots with that name.
func (a *Accounts) NewBotTime(ctx context.Context, user string) (time.Time, error) {
	revocations, err := a.BotRevocations(ctx, user)
	if err != nil {
		return time.Time{}, err
	}

	created := time.Now()
	for _, x := range slices.DeleteFunc(revocations, state.IsDeactivation) {
		if after := time.Unix(x.GetUpto()+1, 0); created.Before(after) {
			created = after
		}
	}
	return created, nil
}

// BotRevocation returns the revocation of a bot's token. A bot that reuses a name may be dated a second after now.
func BotRevocation(b *logpb.Bot, now time.Time) *logpb.Revocation {
	return &logpb.Revocation{User: b.GetUser(), Upto: max(now.Unix(), b.GetCreated()/1000)}
}
