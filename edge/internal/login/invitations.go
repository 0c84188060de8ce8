package login

import (
	"context"
	"time"

	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var errInvitationEnded = refuse(coded.NotFound, "link", sentence.InviteExpired)

// invitation is an invitation to a room that has uses left.
type invitation struct {
	conv            event.Conv
	secret, inviter string
	holder          string // the region that counts its uses
	admitsNewcomers bool
}

func (h *Handler) findInvitation(c *call, token string) (*invitation, error) {
	regionName, conv, secret, ok := request.ParseInvitation(token)
	if !ok {
		return nil, errBadLink
	}

	x, holder, err := h.region.Invitations.Find(c.ctx, regionName, conv, secret)
	if err != nil {
		return nil, err
	}
	if x == nil || state.HasEnded(x, time.Now().UnixMilli()) {
		return nil, errInvitationEnded
	}

	mayInvite, err := h.mayInviteNewcomers(c, x.GetBy())
	return &invitation{conv: conv, secret: secret, inviter: x.GetBy(), holder: holder, admitsNewcomers: mayInvite}, err
}

// mayInviteNewcomers reports whether a user's invitations admit people who have no account.
func (h *Handler) mayInviteNewcomers(c *call, user string) (bool, error) {
	switch {
	case c.cfg == nil:
		return false, nil
	case c.cfg.SignUp: // newcomers could register without the invitation
		return true, nil
	}

	if creator, err := h.region.UserShard(user).CreatorOf(c.ctx, user); err != nil || creator != "" {
		return false, err
	}
	if c.cfg.Inviters == "admins" {
		return h.region.Logins.IsAdministrator(c.ctx, user)
	}
	return c.cfg.Inviters == "everyone", nil
}

// previewInvitation names the room and the inviter. A region without the room refers the client to the region that has
// the invitation, which also keeps a pinned room's name, and the newcomer's home, in its zone.
func (h *Handler) previewInvitation(c *call, token string) (*preview, error) {
	in, err := h.findInvitation(c, token)
	if err != nil {
		return nil, err
	}

	room, err := h.region.ShardOf(in.conv).Conversation(c.ctx, in.conv)
	switch isHere := in.holder == h.region.Name(); {
	case err != nil:
		return nil, err
	case room == nil && isHere:
		return nil, errInvitationEnded
	case (room == nil || !room.NeedsReplica) && !isHere:
		if h.node.RegionURL(in.holder) == "" {
			return nil, errTryAgain
		}
		return &preview{Kind: joinLink, URL: h.linkURL(in.holder, joinLink, token)}, nil
	case room.Settings.IsDeleted() || room.Settings.IsHidden() || !room.NeedsReplica:
		return nil, errInvitationEnded
	case room.Settings.IsArchived():
		return nil, refuse(coded.NotFound, "link", sentence.InviteRoomArchived)
	}

	p := &preview{Kind: joinLink, Room: room.Name, Inviter: in.inviter, Newcomers: &in.admitsNewcomers}
	profiles, err := h.region.Directory.Profiles(c.ctx, []string{in.inviter})
	if len(profiles) > 0 {
		p.InviterName = profiles[0].GetName()
	}
	return p, err
}

// join takes one step of a newcomer's join.
func (h *Handler) join(ctx context.Context, in *invitation, step logpb.InvitationChange_Step, user, home string) error {
	err := h.region.Invitations.Change(ctx, in.holder, &logpb.InvitationChange{
		Invitation: &logpb.Invitation{Conv: in.conv[:], Secret: in.secret},
		Joins:      logpb.FromMembers([]event.Member{{User: user, Home: home, Role: event.RoleMember}})[0],
		Step:       step,
	})
	if coded.CodeOf(err) == coded.NotFound {
		return errInvitationEnded
	}
	return err
}

// enterRoom adds a new user to the room of the invitation that they have spent, and returns its ID. It returns "" if
// in is nil or the join fails: the account exists either way.
func (h *Handler) enterRoom(c *call, in *invitation, user string) (conv string) {
	if in == nil {
		return ""
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(c.ctx), registerTimeout)
	defer cancel()
	home, err := h.region.Homes.Home(ctx, user)
	if home == "" { // their first sign-in assigns it
		home, err = h.region.Homes.NewUsersHome(ctx)
	}
	if err == nil {
		err = h.join(ctx, in, logpb.InvitationChange_ENTER, user, home)
	}
	if err != nil {
		h.log.Warn("cannot add a new user to the room of their invitation", "user", user, "conv", in.conv, "err", err)
		return ""
	}

	if home == h.region.Name() {
		h.waitForRoom(ctx, in.conv, user)
	}
	return in.conv.String()
}

// waitForRoom waits briefly for a join that another region has written, since the client opens the room next.
func (h *Handler) waitForRoom(ctx context.Context, conv event.Conv, user string) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for {
		view, _ := h.region.ShardOf(conv).View(ctx, conv, user) // after an error, the room is announced later
		if view != nil || !retry.Sleep(ctx, 20*time.Millisecond) {
			return
		}
	}
}
