package adminserver

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/accounts"
)

// remains describes a person as this region knows them. It returns nil for a bot, or if the shard doesn't respond.
func (b *Backend) remains(ctx context.Context, user string) *admin.Remains {
	if creator, err := b.Region.UserShard(user).CreatorOf(ctx, user); err != nil || creator != "" {
		return nil
	}

	bots, botsErr := b.Region.Accounts.Bots(ctx, user)
	isAdministrator, roleErr := b.Region.Logins.IsAdministrator(ctx, user)
	l, err := b.Region.Logins.Get(ctx, user)
	if botsErr != nil || roleErr != nil || (err != nil && !errors.Is(err, accounts.ErrNoAccount)) {
		return nil
	}

	r := &admin.Remains{IsAdministrator: isAdministrator}
	if err == nil && l.User == user {
		r.HasPassword, r.Passkeys, r.HasEmail = l.PasswordHash != "", len(l.Passkeys), l.Email != ""
	}
	for _, bot := range bots {
		if bot.GetSuspended() && !bot.GetRemoved() {
			r.SuspendedBots = append(r.SuspendedBots, bot.GetUser())
		}
	}

	return r
}
