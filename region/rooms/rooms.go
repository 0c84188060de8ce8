package rooms

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/internal/invitations"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// Config has the parts of a region that Rooms uses.
type Config struct {
	Region      string // its name
	Shards      shard.Set
	Peers       *peers.Peers
	Zones       *zones.Zones
	Invitations *invitations.Invitations
}

// Rooms lists and changes rooms, whichever regions store them.
type Rooms struct {
	regioncall.Caller

	cfg Config
}

// New returns the Rooms of a region.
func New(cfg Config) *Rooms { return &Rooms{Caller: cfg.Peers.Caller(), cfg: cfg} }

// Join adds a user to a public room. If another region has the room, its replica arrives here a moment later.
func (r *Rooms) Join(ctx context.Context, conv event.Conv, member *logpb.Member) error {
	room, err := r.locate(ctx, logpb.RoomsQuery_PUBLIC, conv)
	if err != nil {
		return err
	}
	if room == nil {
		return state.NotPublic()
	}

	return r.cfg.Invitations.JoinPublic(ctx, room.GetRegion(), conv, member)
}

// Administer changes a setting or a ban of a room, or deletes it, on behalf of an administrator. setting is the text of
// the event, such as event.SettingArchived.
func (r *Rooms) Administer(ctx context.Context, conv event.Conv, setting string) error {
	return r.administer(ctx, conv, &logpb.ConversationChange{Conv: conv[:], Settings: []string{setting}})
}

// Ban bans a user from a room on behalf of an administrator. Unless keepsInvitations is set, that revokes the
// invitations by which they have joined a private room.
func (r *Rooms) Ban(ctx context.Context, conv event.Conv, user string, keepsInvitations bool) error {
	return r.administer(ctx, conv, &logpb.ConversationChange{
		Conv:             conv[:],
		Settings:         []string{event.BanSetting(user, true)},
		KeepsInvitations: keepsInvitations,
	})
}

// SetRole gives a member of a room a role on behalf of an administrator.
func (r *Rooms) SetRole(ctx context.Context, conv event.Conv, user, role string) error {
	members := []*logpb.Member{{User: user, Role: role}}
	return r.administer(ctx, conv, &logpb.ConversationChange{Conv: conv[:], Kind: event.KindRole, Members: members})
}

func (r *Rooms) administer(ctx context.Context, conv event.Conv, change *logpb.ConversationChange) error {
	needed := feature.RoomSettings(change.GetSettings()...)
	if err := r.cfg.Peers.Check(ctx, r.cfg.Shards.Of(conv), needed); err != nil {
		return err
	}

	change.Administrator = shard.AdministratorOf(ctx)
	room, err := r.locate(ctx, logpb.RoomsQuery_ALL, conv)
	if err != nil {
		return err
	}
	if room == nil {
		return state.NoSuchRoom(conv)
	}

	if ClaimsName(room.GetSettings(), change.GetSettings()) {
		if err := r.CheckName(ctx, conv, room.GetName(), room.GetZone() != ""); err != nil {
			return err
		}
	}
	return r.changeIn(ctx, room.GetRegion(), &logpb.Command{AdministerRoom: change})
}

// RegionOf returns the region that applies administrators' changes to a room, and so has its current state. It returns
// "" if no region lists the room.
func (r *Rooms) RegionOf(ctx context.Context, conv event.Conv) (string, error) {
	room, err := r.locate(ctx, logpb.RoomsQuery_ALL, conv)
	return room.GetRegion(), err
}

// locate returns a room as the region with the most current copy lists it, or nil if none does.
func (r *Rooms) locate(ctx context.Context, scope logpb.RoomsQuery_Scope, conv event.Conv) (*logpb.ListedRoom, error) {
	q := r.queryFor(scope, conv[:])
	own, err := r.cfg.Shards.Of(conv).Rooms(ctx, q)
	if err != nil {
		return nil, err
	}
	if len(own.GetRooms()) > 0 && currencyOf(own.GetRooms()[0]) == liveCopy {
		return own.GetRooms()[0], nil
	}

	found, unreachable := r.listEverywhere(ctx, cursor{}, q)
	listed, unreachable := r.checkKeepers(ctx, scope, found.GetRooms(), unreachable)
	if len(listed) == 0 {
		return nil, errUnreachable(unreachable)
	}

	room := listed[0]
	if currencyOf(room) == formerCopy { // a change would not reach the keeper, if that is among the unreachable
		err = errUnreachable(unreachable)
	}
	return room, err
}

// queryFor returns a query about one room.
func (r *Rooms) queryFor(scope logpb.RoomsQuery_Scope, conv []byte) *logpb.RoomsQuery {
	return &logpb.RoomsQuery{Scope: scope, Conv: conv, Limit: 1, Region: r.cfg.Region, Zones: r.cfg.Zones.Names()}
}

// errUnreachable returns the error for a result that lacks the rooms of some regions, or nil if there are none.
func errUnreachable(regions []string) error {
	if len(regions) == 0 {
		return nil
	}
	return fmt.Errorf("%w: cannot list the rooms of %s", shard.ErrUnavailable, strings.Join(regions, ", "))
}

var changeCall = regioncall.Declare("/parley.link.v1.Region/ChangeRoom", (*Rooms).serveChange,
	regioncall.Policy{Timeout: shard.Timeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.Fails})

// changeIn runs administer_room or join_default_room in a region, which may be this one.
func (r *Rooms) changeIn(ctx context.Context, region string, command *logpb.Command) error {
	if region == r.cfg.Region {
		return r.changeHere(ctx, command)
	}

	reply, err := changeCall.Ask(ctx, r, region, command)
	if reply.GetCode() != "" {
		return state.DecodeRefusal(coded.Code(reply.GetCode()), reply.GetMessage(), reply.GetDetail())
	}
	return err
}

// serveChange is changeHere for another region.
func (r *Rooms) serveChange(ctx context.Context, command *logpb.Command) (*querypb.ChangeRoomReply, error) {
	err := r.changeHere(ctx, command)
	if e, ok := errors.AsType[*coded.Error](err); ok { // 1.3.0 needs it in the reply
		return &querypb.ChangeRoomReply{Code: string(e.Code), Message: e.Message, Detail: e.Detail()}, nil
	}
	return &querypb.ChangeRoomReply{}, err
}

// changeHere runs an administrator's change of a room of this region, or adds newcomers to it.
func (r *Rooms) changeHere(ctx context.Context, command *logpb.Command) error {
	if joins := command.GetJoinDefaultRoom(); joins != nil {
		return r.addNewcomers(ctx, joins)
	}

	change := command.GetAdministerRoom()
	conv, err := event.ConvFromBytes(change.GetConv())
	if err == nil {
		_, err = r.cfg.Shards.Of(conv).Execute(ctx, &logpb.Command{AdministerRoom: change})
	}
	return err
}
