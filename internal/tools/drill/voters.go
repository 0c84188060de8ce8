package drill

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/tools/localnode/spread"
	"github.com/parley-chat/parley/internal/util/retry"
)

// votersPollInterval is short, so that a fault can strike during the move of a small shard.
const votersPollInterval = 20 * time.Millisecond

// placedRegion chooses the region that has a spare node.
func placedRegion(_ context.Context, w *world, _ *rand.Rand) (place, error) {
	r := w.regions[0]
	return place{name: r.name, regions: []*region{r}}, nil
}

// placedNode chooses the node of that region that leads shard 0, and so runs the moves.
func placedNode(ctx context.Context, w *world, _ *rand.Rand) (place, error) {
	r := w.regions[0]
	var leader int
	err := r.awaitVoters(ctx, admin.VotersChange{}, func(shards admin.Voters) error {
		leader = slices.IndexFunc(r.nodes, func(n *node) bool { return n.Name == shards[0].Leader })
		if leader < 0 {
			return fmt.Errorf("%q leads shard 0, want one of the region's nodes", shards[0].Leader)
		}
		return nil
	})
	if err != nil {
		return place{}, err
	}
	return placeOf(r, r.nodes[leader]), nil
}

// changeVoters makes the spare node a voter, and removes it again once it has its share of the shards.
func changeVoters(ctx context.Context, _ *world, r *region) error {
	return r.growAndShrink(ctx, nil, nil)
}

// interruptMoves is changeVoters with two crashes: of the node that runs the first move, and of the spare node while
// it gives up a shard.
func interruptMoves(ctx context.Context, _ *world, at place) error {
	r := at.regions[0]
	return r.growAndShrink(ctx, at.node, r.spare)
}

// growAndShrink adds the spare node to the voters and removes it. In each direction, it kills a node unless that is
// nil.
func (r *region) growAndShrink(ctx context.Context, killedGrowing, killedShrinking *node) error {
	if err := r.spare.start(); err != nil {
		return err
	}
	defer r.spare.end(syscall.SIGTERM)
	if err := r.moveShards(ctx, admin.VotersChange{Add: r.spare.Name}, r.nodesAndSpare(), killedGrowing); err != nil {
		return fmt.Errorf("add %s: %w", r.spare.Name, err)
	}
	if err := r.moveShards(ctx, admin.VotersChange{Remove: r.spare.Name}, r.nodes, killedShrinking); err != nil {
		return fmt.Errorf("remove %s: %w", r.spare.Name, err)
	}
	return nil
}

// moveShards requests a change once, and waits until the shards are spread over the resulting voters. If victim is
// not nil, it is killed as soon as a move is under way, and restarted after an outage.
func (r *region) moveShards(ctx context.Context, change admin.VotersChange, voters []*node, victim *node) error {
	names := make([]string, len(voters))
	for i, n := range voters {
		names[i] = n.Name
	}

	if err := r.awaitVoters(ctx, change, func(admin.Voters) error { return nil }); err != nil {
		return err
	}

	if victim != nil {
		if err := r.awaitVoters(ctx, admin.VotersChange{}, r.checkMoving); err != nil {
			return err
		}
		victim.kill()
		if err := victim.startLater(ctx); err != nil {
			return err
		}
	}

	return r.awaitVoters(ctx, admin.VotersChange{}, func(shards admin.Voters) error {
		return spread.CheckReplicas(shards, names, len(r.nodes))
	})
}

// checkMoving returns an error unless a shard has the extra replica of a move.
func (r *region) checkMoving(shards admin.Voters) error {
	if !slices.ContainsFunc(shards, func(s cluster.Voters) bool { return len(s.Voters) > len(r.nodes) }) {
		return errors.New("no shard is moving")
	}
	return nil
}

// awaitVoters repeats a request for the region's voters until the response passes a check, or patience runs out.
func (r *region) awaitVoters(ctx context.Context, change admin.VotersChange, check func(admin.Voters) error) error {
	asked := r.nodes[0]
	api := &admin.Client{URL: "http://" + asked.Admin}
	for deadline := time.Now().Add(asked.world.patience); ; {
		shards, err := api.Voters(ctx, change)
		if err == nil {
			err = check(shards)
		}
		if err == nil || time.Now().After(deadline) || !retry.Sleep(ctx, votersPollInterval) {
			return err
		}
	}
}
