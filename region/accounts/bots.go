package accounts

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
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

// IsBotRevoked reports whether the token of a bot, created at a time in Unix milliseconds, has been revoked.
func (a *Accounts) IsBotRevoked(ctx context.Context, user string, created int64) (bool, error) {
	revoked, err := a.Revocations(ctx, user, "")
	return len(revoked) > 0 && created/1000 <= revoked[0].GetUpto(), err
}

// BotRevocation returns the revocation of a bot's token. A bot that reuses a name may be dated a second after now.
func BotRevocation(b *logpb.Bot, now time.Time) *logpb.Revocation {
	return &logpb.Revocation{User: b.GetUser(), Upto: max(now.Unix(), b.GetCreated()/1000)}
}
