package admin

import (
	"context"
	"time"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var (
	botsRoute         = route{"/bots", readAccess, anyUser, jsonHandler((*Backend).bots)}
	searchBotsRoute   = route{"/bots/search", readAccess, noTarget, jsonHandler((*Backend).searchBots)}
	replacedBotsRoute = route{"/bots/replaced", readAccess, operatorsOnly, jsonHandler((*Backend).replacedBots)}
)

// BotList has the bots of a user.
type BotList struct {
	Bots    []Bot `json:"bots"`
	Unknown bool  `json:"unknown,omitempty"` // no region knows the user
}

// Bot is a bot whose token is valid, or one that ReplacedBots lists.
type Bot struct {
	User    string    `json:"user"`
	Creator string    `json:"creator"`
	Access  string    `json:"access,omitempty"` // "read" or "write"; empty for both
	Convs   []string  `json:"convs,omitempty"`  // the rooms to which the token is limited
	Created time.Time `json:"created"`
}

// Bots lists a user's bots and webhooks.
func (c *Client) Bots(ctx context.Context, user string) (BotList, error) {
	return call[BotList](ctx, c, botsRoute, userRequest{user})
}

func (b *Backend) bots(ctx context.Context, req userRequest) (BotList, error) {
	list := BotList{Bots: []Bot{}}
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

// BotPage is a page of the bots of all users, sorted by name.
type BotPage struct {
	Bots []Bot `json:"bots"`
	Page
}

// SearchBots returns a page of the bots whose name, which includes their creator's, matches the query.
func (c *Client) SearchBots(ctx context.Context, req PageRequest) (BotPage, error) {
	return call[BotPage](ctx, c, searchBotsRoute, req)
}

// searchBots asks no other region, because each has all bots.
func (b *Backend) searchBots(ctx context.Context, req PageRequest) (BotPage, error) {
	page := BotPage{Bots: []Bot{}}
	found, err := listShards(ctx, b.Region.Shards(), logpb.ListQuery_BOTS, req)
	found, page.Next = cutPage(found, req, (*logpb.Listed).GetKey)
	for i := 0; i < len(found) && err == nil; i++ {
		page.Bots, err = b.appendUnlessRevoked(ctx, page.Bots, found[i].GetBot())
	}
	return page, err
}

// ReplacedBots returns a page of the bots that have ended because a person has the same name.
func (c *Client) ReplacedBots(ctx context.Context, req PageRequest) (BotPage, error) {
	return call[BotPage](ctx, c, replacedBotsRoute, req)
}

func (b *Backend) replacedBots(ctx context.Context, req PageRequest) (BotPage, error) {
	page := BotPage{Bots: []Bot{}}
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
func (b *Backend) appendUnlessRevoked(ctx context.Context, list []Bot, bot storedBot) ([]Bot, error) {
	isRevoked, err := b.Region.Accounts.IsBotRevoked(ctx, bot.GetUser(), bot.GetCreated())
	if err != nil || isRevoked {
		return list, err
	}
	return append(list, describeBot(bot)), nil
}

func describeBot(bot storedBot) Bot {
	listed := Bot{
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
