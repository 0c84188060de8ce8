package request

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/tokens"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var botFrames = []declaration{
	declare(addBot, serial, changePolicy.For(policy.People).Costing(5).NotRepeated()).
		extraCost(func(f *wire.AddBot) int { return len(f.Convs) }).
		route("POST /v1/bots"),
	declare(listBots, parallel, readPolicy.For(policy.People)).withoutMembershipCheck().route("GET /v1/bots"),
	declare(removeBot, serial, changePolicy.For(policy.People)).route("DELETE /v1/bots/{name}"),
	declare(renewBot, serial, changePolicy.For(policy.People).Costing(5).NotRepeated()).
		route("POST /v1/bots/{name}/token"),
}

// addBot creates a bot: a user that another user owns, for an integration. All regions store the hash of its token.
func addBot(ctx context.Context, s *Session, f *wire.AddBot) (wire.ServerFrame, error) {
	user := state.BotUser(s.User, f.Name)
	if err := event.CheckUser(user); err != nil {
		return nil, coded.Errorf(coded.BadRequest, "name: %v", err)
	}
	if mayCreate, err := s.Region.UserShard(s.User).MayCreateBots(ctx, s.User); err != nil {
		return nil, err
	} else if !mayCreate { // the log checks again, but only after the name is registered
		return nil, state.RefuseBotsOf(s.User)
	}

	for _, conv := range f.Convs {
		view, err := s.Region.ShardOf(conv).View(ctx, conv, s.User)
		if err != nil {
			return nil, err
		}
		if view == nil || view.Role != event.RoleOwner {
			return nil, coded.Errorf(coded.Forbidden, "convs: you are not an owner of room %s", conv)
		}
		if conv.IsEncrypted() && f.Access == wire.AccessWrite { // it couldn't read the members' keys
			return nil, coded.New(coded.Forbidden, sentence.WebhookInEncryptedRoom)
		}
	}

	warrant, err := s.grantWarrant(ctx)
	if err != nil {
		return nil, err
	}
	bot := &logpb.Bot{User: user, Access: f.Access, Warrant: warrant}
	if f.Adopt != "" {
		former, err := adoptableBot(ctx, s, f)
		if err != nil {
			return nil, err
		}
		bot.Access = cmp.Or(f.Access, former.GetAccess())
	}

	created, err := registerBot(ctx, s, user)
	if err != nil {
		return nil, err
	}

	token, hash := tokens.NewBotToken(s.Region.Name(), user)
	bot.Hash = hash
	bot.Created = created.UnixMilli()
	for _, conv := range f.Convs {
		bot.Convs = append(bot.Convs, conv[:])
	}
	if err := putBot(ctx, s, bot); err != nil { // first, so that a bot that is refused is in no room
		return nil, err
	}

	if err := admitBot(ctx, s, f, user); err != nil {
		undoCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
		defer cancel()
		if _, err := removeBot(undoCtx, s, &wire.RemoveBot{Name: f.Name}); err != nil {
			s.Log.Info("cannot clean up a partly created bot", "bot", user, "err", err)
		}
		return nil, err
	}

	response := wireBot(bot)
	response.Re = f.ID
	response.Token = token
	return response, nil
}

// undoTimeout bounds the removal of a bot whose creation has failed.
const undoTimeout = 5 * time.Second

// admitBot adds a new bot to its rooms, in place of the bot that it adopts, if any.
func admitBot(ctx context.Context, s *Session, f *wire.AddBot, user string) error {
	members := logpb.FromMembers([]event.Member{{User: user, Home: s.Region.Name(), Role: event.RoleMember}})
	for _, conv := range f.Convs {
		add := &logpb.ConversationChange{Conv: conv[:], By: s.User, Members: members}
		if _, err := s.Region.ShardOf(conv).Execute(ctx, &logpb.Command{AddMembers: add}); err != nil {
			return err
		}
	}

	if f.Adopt == "" {
		return nil
	}
	return replaceBot(ctx, s, f, user)
}

// registerBot registers the account of a new bot, and returns its time of creation. That time is after each revocation
// of an earlier bot with this name, so that the new token is valid.
func registerBot(ctx context.Context, s *Session, user string) (created time.Time, err error) {
	bots, err := s.Region.UserShard(s.User).Bots(ctx, s.User)
	if err != nil {
		return created, err
	}

	i := slices.IndexFunc(bots, func(b *logpb.Bot) bool { return b.GetUser() == user })
	if i >= 0 && !bots[i].GetRemoved() {
		return created, coded.Errorf(coded.Conflict,
			"name: you already have this bot: remove it or choose another name")
	}
	if refused := state.CheckBotLimit(bots); refused != nil { // before the name is registered
		return created, refused
	}
	if i < 0 {
		home, err := s.Region.Homes.Home(ctx, user)
		if err != nil {
			return created, err
		}
		if home != "" {
			return created, coded.Errorf(coded.Conflict, "name: user %s already exists: choose another name", user)
		}
	}

	if home, err := s.Region.Homes.SignIn(ctx, user, s.Region.Name()); err != nil {
		return created, err
	} else if home != s.Region.Name() {
		return created, coded.Errorf(coded.Conflict, "name: user %s already exists in %s: choose another name",
			user, home)
	}

	if i >= 0 { // the profile was erased with the earlier bot
		profile := &logpb.Profile{User: user, Words: accounts.ProfileWords("", user)}
		if err := s.Region.Directory.SetProfile(ctx, profile); err != nil {
			return created, err
		}
		if err := leaveRooms(ctx, s, user, nil); err != nil { // rooms left over from a void bot or an undo
			return created, err
		}
	}

	return s.Region.Accounts.NewBotTime(ctx, user)
}

func putBot(ctx context.Context, s *Session, bot *logpb.Bot) error {
	_, err := s.Region.UserShard(state.BotCreator(bot.GetUser())).Execute(ctx, &logpb.Command{PutBot: bot})
	return err
}

func listBots(ctx context.Context, s *Session, f *wire.ListBots) (wire.ServerFrame, error) {
	bots, err := s.Region.UserShard(s.User).Bots(ctx, s.User)
	if err != nil {
		return nil, err
	}

	response := &wire.Bots{Re: f.ID}
	for _, b := range bots {
		if !b.GetRemoved() {
			response.Bots = append(response.Bots, wireBot(b))
		}
	}
	return response, nil
}

// renewBot gives a suspended bot a new token.
func renewBot(ctx context.Context, s *Session, f *wire.RenewBot) (wire.ServerFrame, error) {
	warrant, err := s.grantWarrant(ctx)
	if err != nil {
		return nil, err
	}

	all, err := s.Region.Accounts.Bots(ctx, s.User)
	if err != nil {
		return nil, err
	}
	bot, refused := state.FindSuspendedBot(all, state.BotUser(s.User, f.Name))
	if refused != nil {
		return nil, refused
	}

	former := state.BotTokenRevocation(bot)
	earliest := (former.GetUpto() + 1) * 1000 // for the new token
	if isRevoked, err := s.Region.Accounts.IsBotRevoked(ctx, bot.GetUser(), earliest); err != nil {
		return nil, err
	} else if isRevoked {
		return nil, coded.New(coded.Forbidden, sentence.BotRevoked)
	}

	// The pushes and digests that the former token has set up must not resume.
	if err := s.Region.Accounts.Revoke(ctx, former); err != nil && !errors.Is(err, accounts.ErrPending) {
		return nil, err
	}

	token, hash := tokens.NewBotToken(s.Region.Name(), bot.GetUser())
	bot.Hash = hash
	bot.Created = max(time.Now().UnixMilli(), earliest)
	bot.Warrant = warrant
	bot.Suspended = false
	if _, err := s.Region.UserShard(s.User).Execute(ctx, &logpb.Command{RenewBot: bot}); err != nil {
		return nil, err
	}

	// This renews the reserve of the bot's signed records. It comes last, because a repeated request would mistake it
	// for an administrator's revocation.
	upToNow := &logpb.Revocation{User: bot.GetUser(), Upto: bot.GetCreated()/1000 - 1}
	if err := s.Region.Accounts.Revoke(ctx, upToNow); err != nil && !errors.Is(err, accounts.ErrPending) {
		s.Log.Info("cannot renew the reserve of a bot's signed records", "bot", bot.GetUser(), "err", err)
	}

	response := wireBot(bot)
	response.Re = f.ID
	response.Token = token
	return response, nil
}

func wireBot(b *logpb.Bot) *wire.Bot {
	return &wire.Bot{
		Name:        strings.TrimPrefix(b.GetUser(), state.BotUser(state.BotCreator(b.GetUser()), "")),
		User:        b.GetUser(),
		Convs:       tokens.BotScope(b).Convs,
		Access:      b.GetAccess(),
		Created:     b.GetCreated(),
		IsSuspended: b.GetSuspended(),
	}
}

func removeBot(ctx context.Context, s *Session, f *wire.RemoveBot) (wire.ServerFrame, error) {
	bot, err := s.Region.Accounts.Bot(ctx, state.BotUser(s.User, f.Name))
	if err != nil {
		return nil, err
	}
	return deleteBot(ctx, s, f.ID, bot)
}

// deleteBot ends the access of a bot first, and then its profile and its memberships.
func deleteBot(ctx context.Context, s *Session, id uint64, bot *logpb.Bot) (wire.ServerFrame, error) {
	user := bot.GetUser()

	// Only the revocation closes the bot's connections, and once the record is gone, a request can't be repeated.
	if isLive(bot) {
		err := s.Region.Accounts.Revoke(ctx, accounts.BotRevocation(bot, time.Now()))
		if err != nil && !errors.Is(err, accounts.ErrPending) { // the request then fails below, at the same shard
			return nil, err
		}
	}
	if err := putBot(ctx, s, &logpb.Bot{User: user}); err != nil { // refuses any other bot
		return nil, err
	}

	if err := s.Region.Directory.SetProfile(ctx, &logpb.Profile{User: user}); err != nil {
		return nil, err
	}

	// A region that is down must not keep the bot in its rooms.
	err := s.Region.Eraser.EraseSignedRecords(ctx, user)
	if err != nil && !errors.Is(err, accounts.ErrKeysRemain) {
		return nil, err
	}

	if err := leaveRooms(ctx, s, user, tokens.BotScope(bot).Convs); err != nil {
		return nil, err
	}
	return &wire.OK{Re: id}, nil
}

// leaveRooms makes a bot leave its conversations. It also leaves the conversations in its scope that it has been
// removed from, because that removal may be undone.
func leaveRooms(ctx context.Context, s *Session, user string, scope []event.Conv) error {
	convs := slices.Clone(scope)
	for _, shard := range s.Region.Shards() {
		views, err := shard.StoredConversations(ctx, user)
		if err != nil {
			return err
		}
		for _, v := range views {
			if !slices.Contains(scope, v.ID) {
				convs = append(convs, v.ID)
			}
		}
	}

	for _, conv := range convs {
		_, err := s.execute(ctx, 0, conv, &logpb.Command{RemoveMembers: &logpb.ConversationChange{
			Conv: conv[:], By: user, Members: []*logpb.Member{{User: user}},
		}})
		refused := (*coded.Error)(nil)
		if isGone := errors.As(err, &refused) && refused.Code == coded.NotFound; err != nil && !isGone {
			return err
		}
	}
	return nil
}

// A bot leaves a room with its creator. An owner of the room can adopt it: they get a bot of their own with the same
// profile and access, and a new token. The former bot is not changed, because it may still work in other rooms.

// adoptableBot returns the bot that a request adopts. The caller has checked that the user owns the rooms.
func adoptableBot(ctx context.Context, s *Session, f *wire.AddBot) (*logpb.Bot, error) {
	if len(f.Convs) == 0 {
		return nil, coded.Errorf(coded.BadRequest, "convs: missing: want the rooms in which to adopt %s", f.Adopt)
	}
	creator := state.BotCreator(f.Adopt)
	if creator == "" {
		return nil, coded.Errorf(coded.BadRequest, "adopt: %s: want a bot's username, such as alice:monitor", f.Adopt)
	}

	bot, err := s.Region.Accounts.Bot(ctx, f.Adopt)
	if err != nil {
		return nil, err
	}

	for _, conv := range f.Convs {
		shard := s.Region.ShardOf(conv)
		read, err := shard.ReadUpTo(ctx, conv, f.Adopt) // everybody who has joined has a read mark
		if err != nil {
			return nil, err
		}
		if len(read) == 0 || bot.GetCreated() == 0 { // a bot removed by its creator keeps only its name
			return nil, coded.Errorf(coded.NotFound, "adopt: bot %s not found in room %s", f.Adopt, conv)
		}

		view, err := shard.View(ctx, conv, creator)
		if err != nil {
			return nil, err
		}
		if view != nil && !bot.GetRemoved() { // a deactivated creator stays a member
			return nil, coded.Errorf(coded.Conflict,
				"adopt: %s is still in room %s: want a bot whose creator has left", creator, conv)
		}
	}

	return bot, nil
}

// replaceBot gives a new bot the profile of the bot that it adopts, and removes the adopted bot from the rooms if it is
// still there.
func replaceBot(ctx context.Context, s *Session, f *wire.AddBot, user string) error {
	former, err := s.Region.Directory.Profile(ctx, f.Adopt)
	if err != nil {
		return err
	}

	err = s.Region.Directory.SetProfile(ctx, &logpb.Profile{
		User:        user,
		Name:        former.GetName(),
		Words:       accounts.ProfileWords(former.GetName(), user),
		Picture:     former.GetPicture(),
		PictureType: former.GetPictureType(),
	})
	if err != nil {
		return err
	}

	for _, conv := range f.Convs {
		remove := &logpb.ConversationChange{Conv: conv[:], By: s.User, Members: []*logpb.Member{{User: f.Adopt}}}
		if _, err := s.Region.ShardOf(conv).Execute(ctx, &logpb.Command{RemoveMembers: remove}); err != nil {
			return err
		}
	}
	return nil
}
