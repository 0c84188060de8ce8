package state

import (
	"cmp"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An invitation moves to the home of its creator in three steps, each of which can be repeated. First its region stops
// counting uses, then the other region adopts it, and finally the original region records the adoption. So at most one
// region admits users at any time. The former region keeps an ended copy that points to the new region, until the
// invitation expires.

// moveInvitation applies one step of an invitation's move to another region.
func (t *txn) moveInvitation(m *logpb.InvitationMove) (Result, error) {
	conv, err := event.ConvFromBytes(m.GetInvitation().GetConv())
	secret := m.GetInvitation().GetSecret()
	if err != nil || secret == "" || len(secret) > maxSecret {
		return refuse(coded.BadRequest, "invitation: want a conversation and a secret of at most %d bytes",
			maxSecret), nil
	}

	key := invitationKey(conv, secret)
	x := &logpb.Invitation{}
	exists, err := t.get(key, x)
	switch {
	case err != nil:
		return Result{}, err
	case m.GetAdopt() && exists && x.GetMoves() >= m.GetInvitation().GetMoves():
		return Result{}, nil
	case m.GetAdopt():
		return t.adoptInvitation(conv, m.GetInvitation())
	case !exists || HasEnded(x, t.now) || x.GetMoves() != m.GetInvitation().GetMoves():
		return Result{}, nil // the step was repeated
	case m.GetDone() && x.GetMovedTo() != "":
		x.Uses = 0
		x.Used = 0
		return Result{}, t.put(key, x)
	case event.CheckRegion(m.GetTo()) != nil || m.GetTo() == t.s.region:
		return refuse(coded.BadRequest, "to: %.70q: want another region", m.GetTo()), nil
	}

	c, err := t.loadConversation(conv)
	if err != nil || c == nil {
		return Result{}, err
	}
	maker, err := t.membership(c, x.GetBy())
	if err != nil {
		return Result{}, err
	}

	x.MovedTo = m.GetTo()
	x.Moves = x.GetMoves() + 1
	x.MadeIn = cmp.Or(x.GetMadeIn(), t.s.region)
	x.Joined = maker.GetTs()
	return Result{}, t.put(key, x)
}

// adoptInvitation stores an invitation of another region, unless it has ended: that region may not have learned that
// its creator has left the room, or that one of its users was excluded.
func (t *txn) adoptInvitation(conv event.Conv, x *logpb.Invitation) (Result, error) {
	if event.CheckRegion(x.GetMadeIn()) != nil || x.GetUses() > event.MaxInvitationUses {
		return refuse(coded.BadRequest, "invitation: want a region and at most %d uses", event.MaxInvitationUses), nil
	}

	c, member, err := t.storedMemberOf(conv, x.GetBy())
	if err != nil || member == nil || HasEnded(x, t.now) {
		return Result{}, err
	}
	maker, err := t.membership(c, x.GetBy())
	if err != nil || maker.GetTs() > x.GetJoined() {
		return Result{}, err
	}
	if isDeactivated, err := t.isDeactivated(x.GetBy()); err != nil || isDeactivated {
		return Result{}, err
	}

	adopted := &logpb.Invitation{
		Conv: conv[:], Secret: x.GetSecret(), By: x.GetBy(), Uses: x.GetUses(), Used: x.GetUsed(),
		Expires: x.GetExpires(), Moves: x.GetMoves(), MadeIn: x.GetMadeIn(),
	}
	if t.version >= versionExclusions {
		adopted.Seen = x.GetSeen()
		t.reviewOf(conv).isForAll = true
	}
	return Result{}, t.addInvitation(adopted, x.GetWarrant())
}
