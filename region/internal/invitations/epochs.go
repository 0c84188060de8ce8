package invitations

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// An invitation ends with the epoch in which it was created: see state/epochs.go. The room's shard doesn't know its
// creator's epoch, so the region that has the invitation withdraws it when it is next listed or used.

// Own returns the invitations to a room that this region stores. It includes those whose creator's shard doesn't
// respond, although they admit nobody meanwhile.
func (in *Invitations) Own(ctx context.Context, conv event.Conv) (open []*logpb.Invitation, err error) {
	all, err := in.shards.Of(conv).Invitations(ctx, conv)
	for _, x := range all {
		if isPast, _ := in.withdrawIfPast(ctx, x); !isPast {
			open = append(open, x)
		}
	}
	return open, err
}

// withdrawIfPast withdraws an invitation whose epoch has ended, and reports whether it has. x may be nil. Without an
// error, such an invitation admits nobody afterward.
func (in *Invitations) withdrawIfPast(ctx context.Context, x *logpb.Invitation) (isPast bool, err error) {
	if !isOpen(x) || x.GetMovedTo() != "" {
		return false, nil
	}
	sh := in.shards.Of(event.Conv(x.GetConv()))
	if x.GetWarrant() == nil { // it may be later than the last sign-out
		if b, err := sh.Bootstrap(ctx); err != nil || b.GetInUse() < state.VersionEpochs {
			return false, err
		}
	}
	current, err := in.shards.Epoch(ctx, x.GetBy())
	if err != nil || !state.IsPastEpoch(x.GetWarrant().GetEpoch(), current) {
		return false, err
	}
	_, err = sh.Execute(ctx, &logpb.Command{Invitation: &logpb.InvitationChange{
		Invitation:  &logpb.Invitation{Conv: x.GetConv(), Secret: x.GetSecret()},
		WithdrawnBy: x.GetBy(),
	}})
	if refusal := (*state.Refusal)(nil); errors.As(err, &refusal) && refusal.Code == state.NotFound {
		return true, nil // it has moved, or its creator has left the room
	}
	return true, err
}

// checkEpoch precedes a join by an invitation of this region, and makes it fail if the invitation's epoch has ended.
func (in *Invitations) checkEpoch(ctx context.Context, id invitationID) error {
	if id.secret == "" { // a public room
		return nil
	}
	x, err := in.ownInvitation(ctx, id)
	if err == nil {
		_, err = in.withdrawIfPast(ctx, x)
	}
	return err
}
