package adminserver

import (
	"context"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var (
	botsRoute         = route{admin.BotsPath, readAccess, anyUser, jsonHandler((*Backend).bots)}
	searchBotsRoute   = route{admin.SearchBotsPath, readAccess, noTarget, jsonHandler((*Backend).searchBots)}
	replacedBotsRoute = route{admin.ReplacedBotsPath, readAccess, operatorsOnly, jsonHandler((*Backend).replacedBots)}
)

func (b *Backend) bots(ctx context.Context, req admin.UserRequest) (admin.BotList, error) {
	list := admin.BotList{Bots: []admin.Bot{}}
	if err := hosting.CheckUser(req.User); err != nil {
		return list, err
	}

	bots, err := b.Region.Accounts.Bots(ctx, req.User)
	if err != nil {
		return list, err
	}
	list.Unknown = len(bots) == 0 && b.isUnknown(ctx, req.User)

	for _, bot := range bots {
		if bot.GetRemoved() || bot.GetSuspended() {
			continue
		}
		if list.Bots, err = b.appendUnlessRevoked(ctx, list.Bots, bot); err != nil {
			return list, err
		}
	}

	return list, nil
}

// searchBots asks no other region, because each has all bots.
func (b *Backend) searchBots(ctx context.Context, req admin.PageRequest) (admin.BotPage, error) {
	page := admin.BotPage{Bots: []admin.Bot{}}
	found, err := listShards(ctx, b.Region.Shards(), logpb.ListQuery_BOTS, req)
	found, page.Next = cutPage(found, req, (*logpb.Listed).GetKey)
	for i := 0; i < len(found) && err == nil; i++ {
		page.Bots, err = b.appendUnlessRevoked(ctx, page.Bots, found[i].GetBot())
	}
	return page, err
}

func (b *Backend) replacedBots(ctx context.Context, req admin.PageRequest) (admin.BotPage, error) {
	page := admin.BotPage{Bots: []admin.Bot{}}
	found, err := listShards(ctx, b.Region.Shards(), logpb.ListQuery_REPLACED_BOTS, req)
	found, page.Next = cutPage(found, req, (*logpb.Listed).GetKey)
	for _, x := range found {
		page.Bots = append(page.Bots, describeBot(x.GetBot()))
	}
	return page, err
}

// botsAmong returns the users who are bots. It leaves out those whose shard doesn't respond in time.
func (b *Backend) botsAmong(ctx context.Context, users ...string) (bots []string) {
	ctx, cancel := context.WithTimeout(ctx, botLookupTimeout)
	defer cancel()

	for _, user := range users {
		if creator, _ := b.Region.UserShard(user).CreatorOf(ctx, user); creator != "" {
			bots = append(bots, user)
		}
	}
	return bots
}

// botLookupTimeout bounds how long a shard without a leader delays botsAmong.
const botLookupTimeout = 2 * time.Second

// storedBot is a bot as the commit log returns it.
type storedBot interface {
	GetUser() string
	GetAccess() string
	GetConvs() [][]byte
	GetCreated() int64
}

// appendUnlessRevoked appends a bot to a list if its token is valid.
func (b *Backend) appendUnlessRevoked(ctx context.Context, list []admin.Bot, bot storedBot) ([]admin.Bot, error) {
	isRevoked, err := b.Region.Accounts.IsBotRevoked(ctx, bot.GetUser(), bot.GetCreated())
	if err != nil || isRevoked {
		return list, err
	}
	return append(list, describeBot(bot)), nil
}

func describeBot(bot storedBot) admin.Bot {
	listed := admin.Bot{
		User:    bot.GetUser(),
		Creator: state.BotCreator(bot.GetUser()),
		Access:  bot.GetAccess(),
		Created: fromMillis(bot.GetCreated()),
	}
	for _, id := range bot.GetConvs() {
		if conv, err := event.ConvFromBytes(id); err == nil {
			listed.Convs = append(listed.Convs, conv.String())
		}
	}

	return listed
}
