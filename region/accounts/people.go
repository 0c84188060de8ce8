package accounts

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// personCopyTimeout bounds how long a shard without a leader delays a person's first sign-in.
const personCopyTimeout = 3 * time.Second

// errNotCopied means that a person has their name, but that some shard still takes it for a bot's.
var errNotCopied = errors.New("not all shards have the record")

// People records which names with a colon belong to people, and not to bots: see state/account_people.go.
type People struct {
	name     string // of this region
	accounts *Accounts
	shards   shard.Set
	peers    *peers.Peers
}

// NewPeople returns the People of the named region.
func NewPeople(name string, a *Accounts, p *peers.Peers) *People {
	return &People{name: name, accounts: a, shards: a.shards, peers: p}
}

// Admit records that a name belongs to a person, which ends any bot with that name. Call it for each signed token,
// before the token is used. It does nothing for a name without a colon, and one query once the name is recorded.
//
// A person's first sign-in needs every shard, because a shard without the record would take them for a bot. Later ones
// need only their own shard.
func (p *People) Admit(ctx context.Context, user string) error {
	if !state.MayBeBot(user) {
		return nil
	}

	err := p.record(ctx, user)
	if errors.Is(err, errNotCopied) || errors.Is(err, shard.ErrLost) { // no bot with that name can sign in
		own, _ := p.shards.OfUser(user).Account(ctx, user) // err has the cause
		if own.GetCopied() != logpb.Personhood_NOT_A_PERSON {
			return nil
		}
	}
	return err
}

// record writes a person's account to all shards. The shard that would have a bot with that name comes first, and
// remembers when the others have followed.
func (p *People) record(ctx context.Context, user string) error {
	first := p.shards.OfUser(state.BotCreator(user))
	a, err := first.Account(ctx, user)
	if err == nil && !state.IsPerson(a) {
		a, err = takeName(ctx, first, user)
	}
	if err != nil {
		return fmt.Errorf("record that %s is a person: %w", user, err)
	}

	if a.GetCopied() == a.GetPersonhood() {
		return nil
	}
	if err := p.copyToAll(ctx, user, a.GetPersonhood()); err != nil {
		return fmt.Errorf("record that %s is a person: %w: %w", user, errNotCopied, err)
	}
	return nil
}

// takeName gives a name to a person in the shard of the name's prefix, and returns the resulting account.
func takeName(ctx context.Context, sh shard.Shard, user string) (*logpb.Account, error) {
	if err := putAccount(ctx, sh, &logpb.Account{User: user, Personhood: logpb.Personhood_PERSON}); err != nil {
		return nil, err
	}
	return sh.Account(ctx, user)
}

// copyToAll writes a personhood to all shards, and then notes that in the shards where record and RecordEarlier look.
func (p *People) copyToAll(ctx context.Context, user string, x logpb.Personhood) error {
	putAll := func(shards []shard.Shard, a *logpb.Account) error {
		return fanout.Do(ctx, personCopyTimeout, shards, func(ctx context.Context, sh shard.Shard) error {
			return putAccount(ctx, sh, a)
		})
	}

	if err := putAll(p.shards, &logpb.Account{User: user, Personhood: x}); err != nil {
		return err
	}
	both := []shard.Shard{p.shards.OfUser(user), p.shards.OfUser(state.BotCreator(user))}
	return putAll(both, &logpb.Account{User: user, Personhood: x, Copied: x})
}
