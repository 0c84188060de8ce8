package replicas

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// maxListed is how many of a shard's rooms Outside describes.
const maxListed = 5

// Copy is an unneeded replica, as an operator sees it.
type Copy struct {
	Room string `json:"room"`
	Zone string `json:"zone,omitempty"`
	Kept string `json:"kept,omitempty"` // until when or why it stays; missing if it is dropped
}

func copyOf(v *state.View) Copy { return Copy{Room: v.ID.String(), Zone: v.Zone.GetName()} }

// Outside returns the first of a shard's rooms that still have events outside their zone, and about how many there are.
// It returns nothing unless this node leads the shard, and waits for no other region.
func (r *Replicas) Outside(ctx context.Context, number int) (first []Copy, count int) {
	found := r.outside[number].Load()
	if found == nil {
		return nil, 0
	}

	count = len(*found)
	for _, conv := range *found {
		v, err := r.cfg.Shards[number].Conversation(ctx, conv)
		if err != nil || len(first) == maxListed {
			break // status reports a shard that doesn't respond
		}
		if v == nil || !r.IsUnneeded(v) || !r.IsOutsideZone(v) { // since the sweep
			count--
			continue
		}

		c := copyOf(v)
		c.Kept = r.describePeriod(v)
		first = append(first, c)
	}
	return first, count
}

// DropNow drops a room's unneeded replica without waiting for its grace period or, if room is zero, all replicas that
// are outside their zone. It returns them, including those that have to stay. With isDryRun, it drops nothing.
func (r *Replicas) DropNow(ctx context.Context, room event.Conv, isDryRun bool) (all []Copy, _ error) {
	if err := r.cfg.Peers.CheckReachable(ctx); err != nil {
		return nil, err
	}
	if !room.IsZero() {
		return r.dropRoomNow(ctx, room, isDryRun)
	}

	for _, sh := range r.cfg.Shards {
		err := r.eachPage(ctx, sh, func(views []*state.View) error {
			views = slices.DeleteFunc(views, func(v *state.View) bool { return !v.HasEvents() || !r.IsOutsideZone(v) })
			for some := range slices.Chunk(views, maxConfirmed) {
				copies, err := r.dropEarly(ctx, sh, some, isDryRun)
				if err != nil {
					return err
				}
				all = append(all, copies...)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (r *Replicas) dropRoomNow(ctx context.Context, room event.Conv, isDryRun bool) ([]Copy, error) {
	sh := r.cfg.Shards.Of(room)
	v, err := sh.Conversation(ctx, room)
	switch {
	case err != nil:
		return nil, err
	case v == nil || !v.HasEvents():
		return nil, nil
	case !r.IsUnneeded(v):
		return nil, fmt.Errorf("room: %s needs its copy of %s: want a room whose members have all left this region",
			r.cfg.Region, room)
	}
	return r.dropEarly(ctx, sh, []*state.View{v}, isDryRun)
}

// dropEarly drops some unneeded replicas of a shard, as far as other regions confirm them.
func (r *Replicas) dropEarly(ctx context.Context, sh shard.Shard, views []*state.View, isDryRun bool) ([]Copy, error) {
	if !isDryRun {
		if err := r.updatePeriods(ctx, sh, views); err != nil {
			return nil, err
		}
		if err := reload(ctx, sh, views); err != nil {
			return nil, err
		}
	}

	a := r.ask(ctx, views, nil)
	copies := make([]Copy, len(views))
	for i, v := range views {
		copies[i] = copyOf(v)
		_, isDeleted := a.deleted[v.ID]
		if _, whyNot := a.confirmerOf(v); whyNot != nil && !isDeleted {
			copies[i].Kept = "kept because " + whyNot.Error()
		}
	}
	if isDryRun {
		return copies, nil
	}

	for _, v := range views {
		c, whyNot := a.confirmerOf(v)
		if whyNot != nil || v.Grace == nil { // without a period, a member has returned meanwhile
			continue
		}
		if err := r.drop(ctx, v, c); err != nil {
			return nil, err
		}
	}
	if err := r.applyDeletions(ctx, a); err != nil {
		return nil, err
	}

	err := reload(ctx, sh, views)
	for i, v := range views {
		if v.HasEvents() && copies[i].Kept == "" {
			copies[i].Kept = "kept because it has changed meanwhile"
		}
	}
	return copies, err
}

// reload replaces views with the current ones.
func reload(ctx context.Context, sh shard.Shard, views []*state.View) error {
	for i, v := range views {
		current, err := sh.Conversation(ctx, v.ID)
		if err != nil {
			return err
		}
		if current != nil { // otherwise the log was lost, and the commands do nothing
			views[i] = current
		}
	}
	return nil
}
