package request

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/tokens"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var roomBotFrames = []declaration{
	declare(listRoomBots, parallel, readPolicy.For(policy.People).Costing(ListCost)).
		route("GET /v1/conversations/{conv}/bots"),
	declare(revokeBot, serial, changePolicy.For(policy.People)).route("DELETE /v1/conversations/{conv}/bots/{user}"),
}

// A page of a room's bots ends at whichever of these comes first, so it can be empty and still have a successor.
const (
	membersPerBotPage    = 2000
	candidatesPerBotPage = 50 // members whose name may be a bot's
)

// listRoomBots tells a member which bots are in a room, and what they can do. It leaves out bots with a revoked token,
// and never names a bot's other rooms.
func listRoomBots(ctx context.Context, s *Session, f *wire.RoomBots) (wire.ServerFrame, error) {
	members, err := s.Region.ShardOf(f.Conv).Members(ctx, f.Conv, s.User, f.After, membersPerBotPage)
	if err != nil {
		return nil, err
	}

	response := &wire.Bots{Re: f.ID}
	if members.More {
		response.Next = members.List[len(members.List)-1].User
	}
	candidates := slices.DeleteFunc(members.List, func(m event.Member) bool { return !state.MayBeBot(m.User) })
	if len(candidates) > candidatesPerBotPage {
		candidates = candidates[:candidatesPerBotPage]
		response.Next = candidates[len(candidates)-1].User
	}

	for _, m := range candidates {
		bot, err := s.Region.Accounts.Bot(ctx, m.User)
		if err != nil {
			return nil, err
		}
		if !isLive(bot) || !tokens.BotScope(bot).HasConv(f.Conv) {
			continue
		}

		isRevoked, err := s.Region.Accounts.IsBotRevoked(ctx, m.User, bot.GetCreated())
		if err != nil {
			return nil, err
		}
		if !isRevoked {
			listed := wireBot(bot)
			listed.Convs = nil
			listed.IsShared = !isLimitedTo(bot, f.Conv)
			response.Bots = append(response.Bots, listed)
		}
	}

	return response, nil
}

// revokeBot lets an owner delete a bot that somebody else made for their room. Just removing the bot from the room
// would leave its token valid, for whenever a member adds it again.
func revokeBot(ctx context.Context, s *Session, f *wire.RevokeBot) (wire.ServerFrame, error) {
	view, err := s.view(ctx, f.Conv)
	switch {
	case err != nil:
		return nil, err
	case view.Role != event.RoleOwner:
		return nil, coded.New(coded.Forbidden, sentence.OnlyOwnersRevokeBots)
	case !state.MayBeBot(f.User):
		return nil, coded.Errorf(coded.BadRequest, "user: %s: want a bot's username, such as alice:monitor", f.User)
	}

	users, err := s.usernames(ctx, f.User)
	if err != nil {
		return nil, err
	}
	bot, err := s.Region.Accounts.Bot(ctx, users[0])
	switch {
	case err != nil:
		return nil, err
	case !isLive(bot) || !tokens.BotScope(bot).HasConv(f.Conv):
		return nil, coded.Errorf(coded.NotFound, "user: bot %s not found in room %s", f.User, f.Conv)
	case !isLimitedTo(bot, f.Conv):
		return nil, coded.New(coded.Conflict, sentence.BotInOtherRooms)
	}

	// The removal comes before the deletion, so that the room shows who removed the bot, and a request that fails
	// halfway can be repeated.
	remove := &logpb.ConversationChange{Conv: f.Conv[:], By: s.User, Members: []*logpb.Member{{User: users[0]}}}
	if _, err := s.Region.ShardOf(f.Conv).Execute(ctx, &logpb.Command{RemoveMembers: remove}); err != nil {
		return nil, err
	}

	return deleteBot(ctx, s, f.ID, bot)
}

// isLive reports whether a result of Accounts.Bot is a bot that exists and hasn't ended.
func isLive(bot *logpb.Bot) bool { return len(bot.GetHash()) > 0 && !bot.GetRemoved() }

// isLimitedTo reports whether a bot's token works in one room and nowhere else.
func isLimitedTo(bot *logpb.Bot, room event.Conv) bool {
	return slices.Equal(slices.Compact(tokens.BotScope(bot).Convs), []event.Conv{room})
}
