package invitations

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// Invitations changes and lists invitations, whichever region stores them.
type Invitations struct {
	regioncall.Caller

	name   string // of this region
	shards shard.Set
	peers  *peers.Peers
	zones  *zones.Zones
	joins  joinBatches
}

// New returns the Invitations of the named region.
func New(name string, shards shard.Set, p *peers.Peers, z *zones.Zones) *Invitations {
	return &Invitations{Caller: p.Caller(), name: name, shards: shards, peers: p, zones: z}
}

// listTimeout is how long List waits for a region.
const listTimeout = 10 * time.Second

// List returns the invitations to a room by the region that stores them, and the regions that did not answer.
func (in *Invitations) List(
	ctx context.Context, conv event.Conv,
) (all map[string][]*logpb.Invitation, unreachable []string, err error) {
	all = make(map[string][]*logpb.Invitation)
	if all[in.name], err = in.Own(ctx, conv); err != nil {
		return all, nil, err
	}

	list := func(ctx context.Context, name string) ([]*logpb.Invitation, error) {
		return in.listIn(ctx, name, conv)
	}
	for _, a := range fanout.Each(ctx, listTimeout, in.peers.All(), list) {
		all[a.From] = a.Value
		if a.Err != nil {
			unreachable = append(unreachable, a.From)
		}
	}
	return all, unreachable, nil
}

// Change creates, uses or withdraws an invitation. regionName is the region that its token names.
func (in *Invitations) Change(ctx context.Context, regionName string, x *logpb.InvitationChange) error {
	conv, err := event.ConvFromBytes(x.GetInvitation().GetConv())
	if err != nil {
		return coded.Errorf(coded.BadRequest, "invitation: %s", err)
	}

	id := invitationID{conv, x.GetInvitation().GetSecret()}
	switch {
	case regionName == in.name:
		return in.changeOwnInvitation(ctx, id, x)
	case in.peers.IsStandalone() || in.peers.IsRemoved(regionName):
		err = coded.New(coded.NotFound, sentence.InviteInvalid)
	default:
		if err = in.changeIn(ctx, regionName, x); !errors.Is(err, shard.ErrUnavailable) {
			return err
		}
	}

	holder, unreachable := in.findInvitation(ctx, id)
	switch {
	case holder != "" && holder != regionName:
		return in.Change(ctx, holder, x)
	case len(unreachable) > 0 && !errors.Is(err, shard.ErrUnavailable):
		return mayBeIn(unreachable[0])
	}
	return err
}

// JoinPublic adds a user to a public room in a region that has it. Such joins are batched like joins by invitation,
// using an invitation without a secret.
func (in *Invitations) JoinPublic(ctx context.Context, region string, conv event.Conv, member *logpb.Member) error {
	x := &logpb.InvitationChange{Invitation: &logpb.Invitation{Conv: conv[:]}, Joins: member}
	if region == in.name {
		return in.Change(ctx, region, x)
	}
	return in.changeIn(ctx, region, x)
}

// mayBeIn returns the error for an invitation that was not found while a region did not answer.
func mayBeIn(region string) error {
	return fmt.Errorf("%w: the invitation may be in region %s, which is unreachable", shard.ErrUnavailable, region)
}

// changeOwnInvitation changes an invitation that this region stores, or passes the change to the region that has it
// now.
func (in *Invitations) changeOwnInvitation(ctx context.Context, id invitationID, x *logpb.InvitationChange) error {
	isAbsent, err := in.zones.IsAbsent(ctx, id.conv)
	if err != nil {
		return err
	}
	if isAbsent || x.GetWithdrawnBy() != "" { // the log accepts the withdrawal of an invitation that it does not have
		if isPassed, err := in.passInvitationChange(ctx, id, x); isPassed || err != nil {
			return err
		}
	}
	if isAbsent {
		return coded.New(coded.NotFound, sentence.InviteInvalid)
	}

	if x.GetJoins() != nil {
		if err := in.zones.CheckJoin(ctx, id.conv, x.GetJoins()); err != nil {
			return err
		}
		if err := in.checkGeneration(ctx, id); err != nil {
			return err
		}
	}

	sh := in.shards.Of(id.conv)
	if x.GetJoins() != nil && x.GetStep() == logpb.InvitationChange_WHOLE {
		err = in.joins.join(ctx, sh, id, x.GetJoins())
	} else {
		_, err = sh.Execute(ctx, &logpb.Command{Invitation: x})
	}

	mayHaveMoved := id.secret != "" && (x.GetJoins() != nil || x.GetWithdrawnBy() != "")
	if refusal := (*coded.Error)(nil); !mayHaveMoved || !errors.As(err, &refusal) || refusal.Code != coded.NotFound {
		return err
	}
	if isPassed, err := in.passInvitationChange(ctx, id, x); isPassed || err != nil {
		return err
	}
	return err
}

// passInvitationChange sends a change to another region, if that region has the invitation. It first completes a move
// of the invitation that was interrupted, or has not begun although its creator has moved.
func (in *Invitations) passInvitationChange(
	ctx context.Context, id invitationID, x *logpb.InvitationChange,
) (isPassed bool, err error) {
	if in.peers.IsStandalone() {
		return false, nil
	}

	own, err := in.ownInvitation(ctx, id)
	if err != nil {
		return false, err
	}

	var holder string
	if own == nil { // a region of this name may have been removed
		var unreachable []string
		holder, unreachable = in.findInvitation(ctx, id)
		if holder == "" && len(unreachable) > 0 && x.GetWithdrawnBy() != "" { // it may go on admitting users there
			return false, mayBeIn(unreachable[0])
		}
	} else {
		c, err := in.shards.Of(id.conv).Conversation(ctx, id.conv)
		if err != nil || (own.GetMovedTo() == "" && (c == nil || c.NeedsReplica)) {
			return false, err
		}
		if holder, err = in.Move(ctx, own); err != nil {
			return false, err
		}
	}

	if holder == "" || holder == in.name {
		return false, nil
	}
	return true, in.Change(ctx, holder, x)
}

// ownInvitation returns this region's record of an invitation, or nil.
func (in *Invitations) ownInvitation(ctx context.Context, id invitationID) (*logpb.Invitation, error) {
	all, err := in.shards.Of(id.conv).Invitations(ctx, id.conv)
	if i := slices.IndexFunc(all, func(x *logpb.Invitation) bool { return x.GetSecret() == id.secret }); i >= 0 {
		return all[i], err
	}
	return nil, err
}

// findInvitation returns the region that counts the uses of an invitation, or "", and the regions that did not answer.
func (in *Invitations) findInvitation(ctx context.Context, id invitationID) (holder string, unreachable []string) {
	all, unreachable, err := in.List(ctx, id.conv)
	if err != nil {
		return "", []string{in.name}
	}

	for name, invitations := range all {
		if heldIn(invitations, id.secret) != nil {
			return name, nil
		}
	}
	return "", unreachable
}
