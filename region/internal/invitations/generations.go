package invitations

import (
	"context"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// An invitation ends with the generation in which it was created: see state/account_generations.go. The room's shard
// doesn't know its creator's generation, so the region that has the invitation withdraws it when it is next listed or
// used.

// Own returns the invitations to a room that this region stores.
func (in *Invitations) Own(ctx context.Context, conv event.Conv) ([]*logpb.Invitation, error) {
	all, err := in.shards.Of(conv).Invitations(ctx, conv)
	if err != nil {
		return nil, err
	}
	return in.withdrawPast(ctx, conv, all...)
}

// withdrawPast withdraws any of a room's invitations whose generation has ended, and returns the others. An
// invitation may be nil. It reads each creator's generation once.
func (in *Invitations) withdrawPast(
	ctx context.Context, conv event.Conv, all ...*logpb.Invitation,
) (rest []*logpb.Invitation, _ error) {
	sh := in.shards.Of(conv)
	generations := make(map[string]*logpb.Generation)
	hasEnded := func(x *logpb.Invitation) (_ bool, err error) {
		if !isOpen(x) || x.GetMovedTo() != "" {
			return false, nil
		}

		if generations[x.GetBy()] == nil {
			generations[x.GetBy()], err = in.shards.Generation(ctx, x.GetBy())
		}
		return err == nil && state.IsPastGeneration(x.GetWarrant().GetGeneration(), generations[x.GetBy()]), err
	}

	for _, x := range all {
		isPast, err := hasEnded(x)
		if isPast {
			err = withdraw(ctx, sh, x)
		} else {
			rest = append(rest, x)
		}
		if err != nil {
			return nil, err
		}
	}
	return rest, nil
}

// withdraw withdraws an invitation in its creator's name. If that succeeds, the invitation admits nobody afterward.
func withdraw(ctx context.Context, sh shard.Shard, x *logpb.Invitation) error {
	_, err := sh.Execute(ctx, &logpb.Command{Invitation: &logpb.InvitationChange{
		Invitation:  &logpb.Invitation{Conv: x.GetConv(), Secret: x.GetSecret()},
		WithdrawnBy: x.GetBy(),
	}})
	if coded.CodeOf(err) == coded.NotFound {
		return nil // it has moved, or its creator has left the room
	}
	return err
}

// checkGeneration runs before a user joins with one of this region's invitations, and makes the join fail if the
// invitation's generation has ended.
func (in *Invitations) checkGeneration(ctx context.Context, id invitationID) error {
	if id.secret == "" { // a public room
		return nil
	}
	x, err := in.ownInvitation(ctx, id)
	if err == nil {
		_, err = in.withdrawPast(ctx, id.conv, x)
	}
	return err
}
