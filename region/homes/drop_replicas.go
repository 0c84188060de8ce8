package homes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// dropReplicas drops the replicas of a user's conversations in which no member's home is this region, once the user's
// new home has all their events. It reports the replicas that it keeps.
func (m *Moves) dropReplicas(ctx context.Context, u *logpb.UserHome, report func(Stage)) error {
	hasUnneeded := false
	for _, sh := range m.shards {
		convs, err := unneededReplicas(ctx, sh, u.GetUser())
		if err != nil {
			return err
		}
		hasUnneeded = hasUnneeded || len(convs) > 0
	}
	if !hasUnneeded {
		return nil
	}

	replicating, waitCtx := errgroup.WithContext(ctx)
	for _, name := range m.peers.Names() { // otherwise later events of the dropped replicas would remain here
		replicating.Go(func() error {
			return unfinished("still waiting for events from "+name, m.peers.WaitReplicated(waitCtx, name))
		})
	}
	err := replicating.Wait()
	if err != nil {
		return err
	}

	var moved error
	var left leftReplicas
	err = retry.Until(ctx, func() (bool, error) {
		now, err := m.shards.OfUser(u.GetUser()).UserHome(ctx, u.GetUser())
		if err == nil && now.GetMoves() > u.GetMoves() && now.GetHome() != u.GetHome() { // adding a standby counts too
			moved = fmt.Errorf("%s has moved again: to clean up, run the move to %s from this region",
				u.GetUser(), now.GetHome())
			return true, nil
		}

		left = leftReplicas{}
		for _, sh := range m.shards {
			if err == nil {
				err = m.dropReplicasIn(ctx, sh, u, &left)
			}
		}
		return err == nil && left.pending == 0, err
	})
	if err != nil || moved != nil {
		return errors.Join(unfinished(u.GetHome()+" does not have all events yet", err), moved)
	}

	for _, conv := range left.kept {
		report(Stage(fmt.Sprintf("%s%s keeps its copy of %s, because %s may lack some of its messages",
			warningPrefix, m.name, conv, u.GetHome())))
	}
	return nil
}

// leftReplicas describes the unneeded replicas that an attempt to drop them has left in place.
type leftReplicas struct {
	pending int          // how many have events that the user's new home has yet to copy
	kept    []event.Conv // the conversations that the new home will never have in full
}

// dropReplicasIn drops the replicas in one shard that the user's new home has completely, and adds the others to left.
// A conversation that the user has left meanwhile has no replica there, and keeps its replica here. So does a
// conversation whose missing content the new home cannot store.
func (m *Moves) dropReplicasIn(ctx context.Context, sh shard.Shard, u *logpb.UserHome, left *leftReplicas) error {
	heads, err := unneededReplicas(ctx, sh, u.GetUser())
	if err != nil {
		return err
	}

	for some := range slices.Chunk(slices.Collect(maps.Keys(heads)), 100) {
		a, err := AskForProgress(ctx, m.peers, u.GetHome(), u, some)
		if err != nil {
			return err
		}

		for _, conv := range some {
			switch copied, isKnown := a.Complete[conv]; {
			case !isKnown:
				left.kept = append(left.kept, conv)
			case !copied.Covers(heads[conv]):
				left.pending++
			default:
				drop := &logpb.DropReplica{Conv: conv[:], HistoryRegion: u.GetHome(), Upto: logpb.FromCursor(copied)}
				if err := sh.DropReplica(ctx, drop); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// unneededReplicas finds the conversations of a user that have events in a shard, although no member's home is this
// region. It returns their heads.
func unneededReplicas(ctx context.Context, sh shard.Shard, user string) (map[event.Conv]event.Cursor, error) {
	views, err := sh.StoredConversations(ctx, user)
	heads := make(map[event.Conv]event.Cursor)
	for _, v := range views {
		if !v.NeedsReplica && v.HasEvents() {
			heads[v.ID] = v.Head
		}
	}
	return heads, err
}
