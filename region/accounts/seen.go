package accounts

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// RecordSeen stores that people are connected to this region now, or were a moment ago. It does nothing until the
// region's upgrade is finalized.
func (a *Accounts) RecordSeen(ctx context.Context, users []string) error {
	byShard := make([][]string, len(a.shards))
	for _, user := range users {
		number := event.UserShard(user, len(a.shards))
		byShard[number] = append(byShard[number], user)
	}
	return fanout.Do(ctx, shard.Timeout, byShard, func(ctx context.Context, users []string) error {
		for some := range slices.Chunk(users, state.MaxSeen) {
			if err := a.setSeen(ctx, &logpb.Seen{Users: some}); err != nil {
				return err
			}
		}
		return nil
	})
}

// eraseSeen removes when a user was last connected.
func (a *Accounts) eraseSeen(ctx context.Context, user string) error {
	return a.setSeen(ctx, &logpb.Seen{Users: []string{user}, Forget: true})
}

// setSeen writes a command whose users are in one shard, if that shard supports it.
func (a *Accounts) setSeen(ctx context.Context, x *logpb.Seen) error {
	sh, cmd := a.shards.OfUser(x.GetUsers()[0]), &logpb.Command{Seen: x}
	bootstrap, err := sh.Bootstrap(ctx)
	if err == nil && state.Supports(bootstrap.GetInUse(), cmd) {
		_, err = sh.Execute(ctx, cmd)
	}
	return err
}
