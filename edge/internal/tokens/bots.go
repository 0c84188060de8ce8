package tokens

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// botToken is the content of a bot's token: "bot~home~user~secret", with its first home region. No other token has a
// tilde.
type botToken struct{ home, user, secret string }

func (t botToken) String() string {
	return strings.Join([]string{"bot", t.home, t.user, t.secret}, "~")
}

func parseBotToken(token string) (t botToken, ok bool) {
	parts := strings.Split(token, "~")
	if len(parts) != 4 || parts[0] != "bot" || event.CheckRegion(parts[1]) != nil ||
		event.CheckUser(parts[2]) != nil || !state.MayBeBot(parts[2]) {
		return t, false
	}
	return botToken{parts[1], parts[2], parts[3]}, true
}

// Account returns the user toward whose limits a valid token of a user counts: the creator of a bot, or else the user.
func Account(token, user string) string {
	if _, isBot := parseBotToken(token); isBot {
		return state.BotCreator(user)
	}
	return user
}

// neverExpires is the expiry of bots' tokens.
var neverExpires = time.UnixMilli(wire.MaxInt)

// NewBotToken returns a token for a bot whose home is a region, and the hash of it that the commit log stores.
func NewBotToken(home, user string) (token string, hash []byte) {
	t := botToken{home, user, rand.Text()}
	sum := sha256.Sum256([]byte(t.secret))
	return t.String(), sum[:]
}

// BotScope returns what the token of a bot permits.
func BotScope(bot *logpb.Bot) *policy.Scope {
	scope := &policy.Scope{Access: bot.GetAccess()}
	for _, id := range bot.GetConvs() {
		if conv, err := event.ConvFromBytes(id); err == nil {
			scope.Convs = append(scope.Convs, conv)
		}
	}
	return scope
}

// verifyBot is Verify for the token of a bot. If this region does not know the bot yet, and the token names another
// home region, it cannot check the token and sets Scope.IsUnchecked. The client is then relayed to that region, which
// checks it.
func (v *Verifier) verifyBot(ctx context.Context, t botToken) (auth.Identity, *policy.Scope, error) {
	creator := state.BotCreator(t.user)
	bots, err := v.region.UserShard(creator).Bots(ctx, creator)
	if err != nil {
		return auth.Identity{}, nil, err
	}

	hash := sha256.Sum256([]byte(t.secret))
	i := slices.IndexFunc(bots, func(b *logpb.Bot) bool {
		return b.GetUser() == t.user && subtle.ConstantTimeCompare(b.GetHash(), hash[:]) == 1
	})

	identity := auth.Identity{User: t.user, Home: t.home, Expires: neverExpires}
	switch {
	case i >= 0 && !bots[i].GetRemoved() && bots[i].GetSuspended():
		return auth.Identity{}, nil, fmt.Errorf("%w: the bot is suspended because %s was signed out everywhere: "+
			"ask them to give it a new token", auth.ErrInvalid, creator)
	case i >= 0 && !bots[i].GetRemoved():
		identity.Issued = time.UnixMilli(bots[i].GetCreated())
		return identity, BotScope(bots[i]), nil
	case i < 0 && t.home != v.region.Name():
		// The token may be of a new bot that reuses a name, so the earlier bot's revocation must not apply to it here.
		identity.Issued, err = v.region.Accounts.NewBotTime(ctx, t.user)
		return identity, &policy.Scope{IsUnchecked: true}, err
	case i < 0:
		isComplete, err := v.region.Peers.HasReconciled(ctx, creator)
		if err != nil {
			return auth.Identity{}, nil, err
		}
		if !isComplete {
			return auth.Identity{}, nil, fmt.Errorf("%w: bots from other regions have not been replicated yet",
				shard.ErrUnavailable)
		}
	}
	return auth.Identity{}, nil, fmt.Errorf("%w: unknown bot token, or the bot was removed", auth.ErrInvalid)
}
