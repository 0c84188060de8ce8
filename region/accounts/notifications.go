package accounts

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// maxErasedNotices is how many notices one command removes.
const maxErasedNotices = 500

// Notifications returns the settings for notifications by user. Users without settings are missing.
func (a *Accounts) Notifications(ctx context.Context, users []string) (map[string]*logpb.NotificationSettings, error) {
	byShard := make([][]string, len(a.shards))
	for _, user := range users {
		number := event.UserShard(user, len(a.shards))
		byShard[number] = append(byShard[number], user)
	}

	all := make(map[string]*logpb.NotificationSettings)
	for i, shardUsers := range byShard {
		if len(shardUsers) == 0 {
			continue
		}

		found, err := a.shards[i].Notifications(ctx, shardUsers)
		if err != nil {
			return nil, err
		}
		for _, x := range found {
			a.hideDeliveriesOfInactiveBot(ctx, x)
			all[x.GetUser()] = x
		}
	}

	return all, nil
}

// hideDeliveriesOfInactiveBot takes the push subscriptions and the digest address out of a bot's settings, unless the
// bot is known to be active. The shard that suspends a bot doesn't have its settings.
func (a *Accounts) hideDeliveriesOfInactiveBot(ctx context.Context, x *logpb.NotificationSettings) {
	if !state.MayBeBot(x.GetUser()) || (len(x.GetSubscriptions()) == 0 && x.GetEmail() == "") {
		return
	}
	if creator, err := a.shards.OfUser(x.GetUser()).CreatorOf(ctx, x.GetUser()); err == nil && creator == "" {
		return
	}
	if bot, err := a.Bot(ctx, x.GetUser()); err != nil || bot.GetSuspended() || bot.GetRemoved() {
		x.Subscriptions = nil
		x.Email = ""
	}
}

// ChangeNotifications changes the settings for notifications of a user whom this region serves.
func (a *Accounts) ChangeNotifications(ctx context.Context, x *logpb.NotificationChange) error {
	_, err := a.shards.OfUser(x.GetUser()).Execute(ctx, &logpb.Command{ChangeNotifications: x})
	return err
}

// eraseNotifications removes a user's settings, if there are any.
func (a *Accounts) eraseNotifications(ctx context.Context, user string) error {
	found, err := a.shards.OfUser(user).Notifications(ctx, []string{user})
	if err != nil || len(found) == 0 {
		return err
	}
	return a.ChangeNotifications(ctx, &logpb.NotificationChange{User: user, Erase: true})
}

// eraseNotices removes a shard's records of what a user was notified of, or is yet to be.
func eraseNotices(ctx context.Context, sh shard.Shard, user string) error {
	for range 2 { // removing a digest's notice leaves one for the next digest, if that was requested
		notices, err := sh.NoticesOf(ctx, user)
		if err != nil || len(notices) == 0 {
			return err
		}

		for some := range slices.Chunk(notices, maxErasedNotices) {
			if _, err := sh.Execute(ctx, &logpb.Command{Notices: &logpb.Notices{Remove: some}}); err != nil {
				return err
			}
		}
	}
	return nil
}
