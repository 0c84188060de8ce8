package invitations

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// MoveAllOf moves the invitations that a user has created here to their new home.
func (in *Invitations) MoveAllOf(ctx context.Context, user string) error {
	for _, sh := range in.shards {
		views, err := sh.Conversations(ctx, user, 0)
		if err != nil {
			return err
		}

		for _, v := range views {
			if v.Kind != event.ConvRoom {
				continue
			}

			all, err := sh.Invitations(ctx, v.ID)
			for _, x := range all {
				if err == nil && x.GetBy() == user {
					_, err = in.Move(ctx, x)
				}
			}
			if err != nil {
				return fmt.Errorf("move the invitations of %s: %w", user, err)
			}
		}
	}

	return nil
}

// Move moves an invitation to the home of its creator, and returns the region to which it has moved, now or
// earlier. It returns "" if the invitation stays: it has ended, or that home is this region, removed or outside the
// room's zone.
func (in *Invitations) Move(ctx context.Context, x *logpb.Invitation) (to string, err error) {
	id := invitationID{shard.ToConv(x.GetConv()), x.GetSecret()}
	sh := in.shards.Of(id.conv)
	if !isOpen(x) {
		return x.GetMovedTo(), nil
	}

	if x.GetMovedTo() == "" || in.peers.IsRemoved(x.GetMovedTo()) {
		if to, err = in.invitationTarget(ctx, x.GetBy()); err != nil || to == "" {
			return "", err
		}
		if mayMove, err := in.zones.MayHoldRoom(ctx, to, id.conv); err != nil || !mayMove {
			return "", err
		}

		_, err = sh.Execute(ctx, &logpb.Command{MoveInvitation: &logpb.InvitationMove{Invitation: x, To: to}})
		if err == nil {
			x, err = in.ownInvitation(ctx, id) // with the final number of uses
		}
		if err != nil || x.GetMovedTo() == "" || !isOpen(x) {
			return x.GetMovedTo(), err
		}
	}

	if _, err := adoptCall.Ask(ctx, in, x.GetMovedTo(), x); err != nil {
		return "", err
	}
	_, err = sh.Execute(ctx, &logpb.Command{MoveInvitation: &logpb.InvitationMove{Invitation: x, Done: true}})
	return x.GetMovedTo(), err
}

// isOpen reports whether an invitation has uses left. Only the logs decide whether it has expired.
func isOpen(x *logpb.Invitation) bool { return x.GetUsed() < x.GetUses() }

// invitationTarget returns the home of a user if it can adopt their invitations, or else "".
func (in *Invitations) invitationTarget(ctx context.Context, user string) (string, error) {
	u, err := in.shards.OfUser(user).UserHome(ctx, user)
	home := u.GetHome()
	if err != nil || !slices.Contains(in.peers.Names(), home) {
		return "", err
	}

	// Once it has applied the user's move, that region also has their memberships, without which it would drop the
	// invitation.
	there, err := homes.AskForProgress(ctx, in.peers, home, u, nil)
	if err == nil && !there.HomeApplied {
		err = fmt.Errorf("%w: the invitation is moving to region %s", shard.ErrUnavailable, home)
	}
	return home, err
}

var adoptCall = regioncall.Declare("/parley.link.v1.Region/Adopt", (*Invitations).adopt,
	regioncall.Policy{Timeout: shard.Timeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.Fails})

// adopt stores an invitation whose creator has moved to this region. It is idempotent.
func (in *Invitations) adopt(ctx context.Context, x *logpb.Invitation) (*querypb.InviteReply, error) {
	move := &logpb.InvitationMove{Invitation: x, Adopt: true}
	_, err := in.shards.Of(shard.ToConv(x.GetConv())).Execute(ctx, &logpb.Command{MoveInvitation: move})
	return &querypb.InviteReply{}, err
}
