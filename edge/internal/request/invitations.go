package request

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"strings"
	"time"
	"unicode"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

var invitationFrames = []declaration{
	declare(invite, serial, changePolicy.Costing(5).NotRepeated()).route("POST /v1/conversations/{conv}/invitations"),
	declare(listInvitations, parallel, readPolicy.For(policy.UnlimitedBots)).
		route("GET /v1/conversations/{conv}/invitations"),
	declare(uninvite, serial, changePolicy).
		withoutReplica().
		route("DELETE /v1/conversations/{conv}/invitations/{token}"),
	declare(join, serial, roomEventPolicy).load(joinLoad).withoutReplica().route("POST /v1/invitations/{invitation}"),
}

// joinLoad counts a join toward the room of its invitation.
func joinLoad(_ *Session, f *wire.Join) (policy.Priority, event.Conv) {
	token, _ := parseInvitationToken("invitation", f.Invitation) // join rejects an invalid one
	return policy.Events, token.conv
}

// defaultInvitationAge is how long an invitation without an expiry time is valid.
const defaultInvitationAge = 7 * 24 * time.Hour

// invitationToken is the content of the token of an invitation: "region~conversation~secret". The named region created
// the invitation, and counts its uses until the invitation moves with its creator.
type invitationToken struct {
	region string
	conv   event.Conv
	secret string
}

func (t invitationToken) String() string {
	return strings.Join([]string{t.region, base64.RawURLEncoding.EncodeToString(t.conv[:]), t.secret}, "~")
}

// TrimLink removes the punctuation that follows a link in a sentence. Secrets never end with punctuation.
func TrimLink(link string) string {
	return strings.TrimRightFunc(link, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' && r != '_'
	})
}

func parseInvitationToken(field, token string) (t invitationToken, err error) {
	parts := strings.Split(TrimLink(token), "~")
	if len(parts) == 3 && event.CheckRegion(parts[0]) == nil && parts[2] != "" {
		var conv []byte
		if conv, err = base64.RawURLEncoding.DecodeString(parts[1]); err == nil {
			if t.conv, err = event.ConvFromBytes(conv); err == nil {
				t.region = parts[0]
				t.secret = parts[2]
				return t, nil
			}
		}
	}

	return t, coded.Errorf(coded.BadRequest,
		"%s: %.80q: want an invitation token, the part of its URL after #join=", field, token)
}

// ParseInvitation returns the region, the room and the secret in the token of an invitation.
func ParseInvitation(token string) (regionName string, conv event.Conv, secret string, ok bool) {
	t, err := parseInvitationToken("invitation", token)
	return t.region, t.conv, t.secret, err == nil
}

// change returns a change of the invitation.
func (t invitationToken) change() *logpb.InvitationChange {
	return &logpb.InvitationChange{Invitation: &logpb.Invitation{Conv: t.conv[:], Secret: t.secret}}
}

func invite(ctx context.Context, s *Session, f *wire.Invite) (wire.ServerFrame, error) {
	warrant, err := s.grantWarrant(ctx)
	if err != nil {
		return nil, err
	}

	now := time.Now()
	token := invitationToken{s.Region.Name(), f.Conv, rand.Text()}
	x := token.change()
	x.Invitation.By = s.User
	x.Invitation.Expires = f.Expires
	x.Invitation.Warrant = warrant
	x.Invitation.Uses = uint32(f.Uses)
	if f.Expires == 0 {
		x.Invitation.Expires = now.Add(defaultInvitationAge).UnixMilli()
	} else if f.Expires <= now.UnixMilli() || f.Expires > now.UnixMilli()+state.MaxInvitationAge {
		return nil, coded.Errorf(coded.BadRequest, "expires: want a Unix time in milliseconds within the next 366 days")
	}

	if err := s.Region.Invitations.Change(ctx, token.region, x); err != nil {
		return nil, err
	}

	response := s.wireInvitation(token.region, x.GetInvitation())
	response.Re = f.ID
	return response, nil
}

// wireInvitation describes an invitation of a region. The link begins with this region's URL or, if this region has
// none, with another region's.
func (n *Node) wireInvitation(regionName string, x *logpb.Invitation) *wire.Invitation {
	token := invitationToken{cmp.Or(x.GetMadeIn(), regionName), event.Conv(x.GetConv()), x.GetSecret()}.String()
	url := ""
	for _, place := range n.RegionURLs() {
		if url == "" || place.Name == n.Region.Name() {
			url = place.URL
		}
	}

	return &wire.Invitation{
		Token:   token,
		URL:     strings.TrimSuffix(url, "/") + "/#join=" + token,
		Conv:    event.Conv(x.GetConv()),
		By:      x.GetBy(),
		Uses:    int(x.GetUses()),
		Used:    int(x.GetUsed()),
		Expires: x.GetExpires(),
	}
}

// listInvitations gives an owner of a room all invitations, and other members their own.
func listInvitations(ctx context.Context, s *Session, f *wire.ListInvitations) (wire.ServerFrame, error) {
	view, err := s.view(ctx, f.Conv)
	if err != nil {
		return nil, err
	}
	all, unreachable, err := s.Region.Invitations.List(ctx, f.Conv)
	if err != nil {
		return nil, err
	}

	response := &wire.Invitations{Re: f.ID, Unreachable: unreachable}
	now := time.Now().UnixMilli()
	for regionName, invitations := range all {
		for _, x := range invitations {
			if !state.HasEnded(x, now) && (view.Role == event.RoleOwner || x.GetBy() == s.User) {
				response.Invitations = append(response.Invitations, s.wireInvitation(regionName, x))
			}
		}
	}
	return response, nil
}

func uninvite(ctx context.Context, s *Session, f *wire.Uninvite) (wire.ServerFrame, error) {
	token, err := parseInvitationToken("token", f.Token)
	if err != nil {
		return nil, err
	}
	if token.conv != f.Conv {
		return nil, coded.Errorf(coded.BadRequest, "token: belongs to another conversation")
	}

	x := token.change()
	x.WithdrawnBy = s.User
	if err := s.Region.Invitations.Change(ctx, token.region, x); err != nil {
		return nil, err
	}
	return &wire.OK{Re: f.ID}, nil
}

// join adds the user to a room by an invitation.
func join(ctx context.Context, s *Session, f *wire.Join) (wire.ServerFrame, error) {
	token, err := parseInvitationToken("invitation", f.Invitation)
	if err != nil {
		return nil, err
	}

	return enterRoom(ctx, s, f.ID, token.conv, event.InvitedJoin, func(member *logpb.Member) error {
		x := token.change()
		x.Joins = member
		return s.Region.Invitations.Change(ctx, token.region, x)
	})
}

// enterRoom calls add to add the user to a room. The response is the announcement of the room, as for create. If
// another region writes the join, the announcement follows once this region has a replica. data is the Data of the
// join's event.
func enterRoom(
	ctx context.Context, s *Session, id uint64, conv event.Conv, data string, add func(*logpb.Member) error,
) (wire.ServerFrame, error) {
	members, err := s.Region.Homes.ResolveMembers(ctx, []string{s.User}, event.RoleMember)
	if err != nil {
		return nil, err
	}
	member := logpb.FromMembers(members)[0]

	if s.Subscriber == nil {
		if err := add(member); err != nil {
			return nil, err
		}
		return waitForRoomInfo(ctx, s, id, conv)
	}

	pending := s.Subscriber.BeginJoin(conv, id, data)
	err = add(member)
	if mustRespond := pending.Finish(err == nil); !mustRespond {
		return nil, nil // the announcement is the response
	}
	if err != nil {
		return nil, err
	}

	return describe(ctx, s, id, conv)
}

// joinInterval is how often a session that receives no announcements looks for a room that it has joined.
const joinInterval = 50 * time.Millisecond

// waitForRoomInfo returns the description of a room when this region has its replica.
func waitForRoomInfo(ctx context.Context, s *Session, id uint64, conv event.Conv) (wire.ServerFrame, error) {
	for {
		frame, err := describe(ctx, s, id, conv)
		if coded.CodeOf(err) != coded.NotFound {
			return frame, err
		}
		if !retry.Sleep(ctx, joinInterval) {
			return nil, shard.ErrUnavailable
		}
	}
}
