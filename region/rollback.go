package region

import (
	"context"

	"github.com/parley-chat/parley/region/shard"
)

// A shard that has noticed a rollback can't learn of revocations, and its state is out of date: see
// state/replica_rollback.go. One such shard takes the whole region out of service, for all but operators. Each node
// learns that from the shards' leaders, and remembers it until it stops, which a recovery requires. A log that
// was removed as lost stops in the same way.

// CheckLeader returns an error unless the leader of a shard responds, and waits for it even if the shard is lost. It
// notices a rollback, so every node must call it for each shard before it serves, and regularly from then on.
func (r *Region) CheckLeader(ctx context.Context, number int) error {
	b, err := shard.Shard{Client: r.breakers[number].Client}.Bootstrap(ctx)
	if rollback := b.GetRollback(); rollback != nil {
		r.setRolledBack(shard.RollbackError(rollback))
	}
	return err
}

// CheckRollback returns an error that wraps shard.ErrRolledBack once this node knows that any shard was rolled back.
func (r *Region) CheckRollback() error { return context.Cause(r.intact) }

// UntilRolledBack wraps l so that its leaderships end permanently once CheckRollback fails. It is for background work
// that acts on the region's state, or passes it on.
func (r *Region) UntilRolledBack(l shard.LeadershipFunc) shard.LeadershipFunc {
	return func(ctx context.Context, number int) (<-chan struct{}, error) {
		deposed, err := l(ctx, number)
		if err != nil {
			return nil, err
		}
		if r.CheckRollback() != nil {
			<-ctx.Done()
			return nil, ctx.Err()
		}

		ended := make(chan struct{})
		go func() {
			defer close(ended)
			select {
			case <-deposed:
			case <-r.intact.Done():
			case <-ctx.Done():
			}
		}()
		return ended, nil
	}
}
