package accounts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// ErrPending means that a revocation is in force, but that a shard of this region doesn't have it. If the region is
// split, nodes that reach only such shards keep the revoked sessions open until it heals, and the shard gets its copy.
var ErrPending = errors.New("a shard is unavailable, so nodes behind a partition may still serve the sessions")

// pending converts the failure to copy a revocation to an ErrPending.
func pending(copyErr error) error {
	if copyErr != nil {
		return ErrPending
	}
	return nil
}

// Revoke writes a revocation to the log, from which it reaches all regions. It may be called again.
//
// Sign-ins look for a revocation in one shard, but it goes to all of them. So it also ends sessions in a region that
// has lost that shard. If this region has lost that shard, the sessions end and Revoke fails, although the revocation
// takes effect when the shard is back. If it has lost another shard, the error is usually ErrPending.
func (a *Accounts) Revoke(ctx context.Context, x *logpb.Revocation) error {
	err := a.deliverRevocation(ctx, x)
	copyErr := a.copyRevocation(ctx, x)
	if x.GetTokenId() != "" && !errors.Is(copyErr, errLeftAsErrand) { // any shard may have the token's subscriptions
		return cmp.Or(err, copyErr)
	}
	return cmp.Or(err, pending(copyErr))
}

// deliverRevocation delivers a revocation to the shard in which sign-ins look for it.
func (a *Accounts) deliverRevocation(ctx context.Context, x *logpb.Revocation) error {
	err := a.deliver(ctx, a.ownShard(cmp.Or(x.GetTokenId(), x.GetUser())), &logpb.Command{RevokeTokens: x})
	if err != nil {
		return fmt.Errorf("write the revocation: %w", err)
	}
	return nil
}

// copyRevocation delivers a revocation to the other shards.
func (a *Accounts) copyRevocation(ctx context.Context, x *logpb.Revocation) error {
	return a.deliver(ctx, a.otherShards(cmp.Or(x.GetTokenId(), x.GetUser())), &logpb.Command{RevokeTokens: x})
}

// RevokeTokenOf is Revoke for one token whose user is known. The token stays valid until its push subscriptions have
// ended, so that its holder can repeat a request that has failed. It may return ErrPending.
func (a *Accounts) RevokeTokenOf(ctx context.Context, user string, x *logpb.Revocation) error {
	if err := revokeIn(ctx, a.shards.OfUser(user), x); err != nil {
		return err
	}
	if err := a.deliverRevocation(ctx, x); err != nil {
		return err
	}
	return pending(a.copyRevocation(ctx, x))
}

// Spend records that a user has used a one-time value, such as a challenge, and reports whether that was its first use.
// The record is a revocation, so other regions get it a moment later.
func (a *Accounts) Spend(ctx context.Context, user, value string, expires time.Time) (isFirst bool, err error) {
	x := &logpb.Revocation{TokenId: "spent:" + value, Expires: expires.UnixMilli()}
	result, err := a.shards.OfUser(user).Execute(ctx, &logpb.Command{RevokeTokens: x})
	if err != nil {
		return false, fmt.Errorf("spend a one-time value: %w", err)
	}
	return !result.Dup, nil
}

func revokeIn(ctx context.Context, sh shard.Shard, x *logpb.Revocation) error {
	if _, err := sh.Execute(ctx, &logpb.Command{RevokeTokens: x}); err != nil {
		return fmt.Errorf("write the revocation: %w", err)
	}
	return nil
}

// Revocations returns the revocations for a user, and for a token ID unless that is empty.
func (a *Accounts) Revocations(ctx context.Context, user, tokenID string) ([]*logpb.Revocation, error) {
	questions := []*logpb.Revocation{{User: user}}
	if tokenID != "" {
		questions = append(questions, &logpb.Revocation{TokenId: tokenID})
	}

	var found []*logpb.Revocation
	for _, q := range questions {
		x, err := a.revocationShard(q).Revocation(ctx, q)
		if err != nil {
			return nil, fmt.Errorf("look up revocations: %w", err)
		}
		if x != nil {
			found = append(found, x)
		}
	}
	return found, nil
}

// AreTokensRevoked reports whether a revocation or a deactivation covers all tokens that a user was issued at a time,
// in Unix seconds.
func (a *Accounts) AreTokensRevoked(ctx context.Context, user string, issued int64) (bool, error) {
	x, err := a.shards.OfUser(user).Revocation(ctx, &logpb.Revocation{User: user})
	if err != nil {
		return false, fmt.Errorf("look up revocations: %w", err)
	}
	return x.GetUpto() > 0 && issued <= x.GetUpto(), nil
}

// BotRevocations is Revocations for the token of a bot. It counts as revoked while the bot is suspended, and once a
// person has taken its name.
func (a *Accounts) BotRevocations(ctx context.Context, user string) ([]*logpb.Revocation, error) {
	found, err := a.Revocations(ctx, user, "")
	if err != nil {
		return nil, err
	}

	bot, err := a.Bot(ctx, user)
	if bot.GetSuspended() {
		found = append(found, state.BotTokenRevocation(bot))
	}
	if err != nil || len(bot.GetHash()) > 0 {
		return found, err
	}

	account, err := a.shards.OfUser(state.BotCreator(user)).Account(ctx, user)
	if state.IsPerson(account) {
		found = append(found, state.ReplacedBotRevocation(user))
	}
	return found, err
}

// revocationShard returns the shard that stores revocations of the user or the token ID in x.
func (a *Accounts) revocationShard(x *logpb.Revocation) shard.Shard {
	if x.GetTokenId() != "" {
		return a.shards.OfUser(x.GetTokenId())
	}
	return a.shards.OfUser(x.GetUser())
}
