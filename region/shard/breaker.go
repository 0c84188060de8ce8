package shard

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// ErrLost is an ErrUnavailable: the shard has had no leader for longer than an election takes, while the rest of the
// region works. A command that fails with it was not sent.
var ErrLost = fmt.Errorf("%w: the shard has lost its majority", ErrUnavailable)

// Breaker is a Client that fails at once while its shard is lost, instead of waiting for a leader. Feeds and
// Shard.LastRow still wait, because they detect that the shard is back.
type Breaker struct {
	Client

	isLost atomic.Bool
}

// SetLost sets whether requests fail with ErrLost.
func (b *Breaker) SetLost(isLost bool) { b.isLost.Store(isLost) }

// IsLost returns what SetLost has set.
func (b *Breaker) IsLost() bool { return b.isLost.Load() }

// Append implements Client.
func (b *Breaker) Append(ctx context.Context, command *logpb.Command, onResult commitlog.ResultFunc) error {
	if b.isLost.Load() {
		return ErrLost
	}
	return b.Client.Append(ctx, command, onResult)
}

// AppendSync implements Client.
func (b *Breaker) AppendSync(ctx context.Context, command *logpb.Command) (state.Result, error) {
	if b.isLost.Load() {
		return state.Result{}, ErrLost
	}
	return b.Client.AppendSync(ctx, command)
}

// Query implements Client. A query that was already waiting for a leader when the shard was lost also fails with
// ErrLost, so that a list or a search can skip the shard.
func (b *Breaker) Query(ctx context.Context, q Query) error {
	if b.isLost.Load() && !q.Request().GetLastRow() {
		return ErrLost
	}
	err := b.Client.Query(ctx, q)
	if errors.Is(err, ErrUnavailable) && b.isLost.Load() {
		return ErrLost
	}
	return err
}
