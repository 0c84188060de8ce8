package invitations

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Find returns an invitation, which may have ended, and the region that counts its uses. It returns nil if no region
// has it. regionName is the region that its token names: other regions are asked only if neither that region nor this
// one has the invitation.
func (in *Invitations) Find(
	ctx context.Context, regionName string, conv event.Conv, secret string,
) (x *logpb.Invitation, holder string, err error) {
	all, err := in.Own(ctx, conv)
	x = heldIn(all, secret)
	if err != nil || x != nil {
		return x, in.name, err
	}

	if slices.Contains(in.peers.Names(), regionName) {
		all, _ = in.listIn(ctx, regionName, conv) // List reports a failure
		x = heldIn(all, secret)
		if x != nil {
			return x, regionName, nil
		}
	}

	byRegion, unreachable, err := in.List(ctx, conv)
	for name, all := range byRegion {
		x = heldIn(all, secret)
		if x != nil {
			return x, name, nil
		}
	}

	if err == nil && len(unreachable) > 0 {
		err = mayBeIn(unreachable[0])
	}
	return nil, "", err
}

// heldIn returns the invitation with a secret from a region's list, unless it has moved to another region.
func heldIn(all []*logpb.Invitation, secret string) *logpb.Invitation {
	for _, x := range all {
		if x.GetSecret() == secret && x.GetMovedTo() == "" {
			return x
		}
	}
	return nil
}
