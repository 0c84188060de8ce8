package adminserver

import (
	"cmp"
	"context"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var (
	banRoute   = route{admin.BanPath, fullAccess, roomsOnly | anyUser, jsonHandler((*Backend).ban)}
	unbanRoute = route{admin.UnbanPath, fullAccess, roomsOnly | anyUser, jsonHandler((*Backend).unban)}
	bansRoute  = route{admin.BansPath, readAccess, roomsOnly, jsonHandler((*Backend).bans)}
	bansCall   = regioncall.DeclareJSON("bans", (*Backend).bansHere, listTimeout)
)

func (b *Backend) ban(ctx context.Context, req admin.BanRequest) (none struct{}, err error) {
	conv, err := hosting.ParseRoom(req.Room)
	if err != nil {
		return none, err
	}
	if err := hosting.CheckUser(req.User); err != nil {
		return none, err
	}
	if b.isUnknown(ctx, req.User) { // a ban must not wait for the user's home
		return none, coded.Errorf(coded.NotFound, "There is no user named %s.", req.User)
	}
	return none, b.Region.Rooms.Ban(ctx, conv, req.User, req.KeepInvitations)
}

func (b *Backend) unban(ctx context.Context, req admin.UnbanRequest) (result admin.BanResult, err error) {
	conv, err := hosting.ParseRoom(req.Room)
	if err = cmp.Or(err, hosting.CheckUser(req.User)); err != nil {
		return result, err
	}
	if err := b.Region.Rooms.Administer(ctx, conv, event.BanSetting(req.User, false)); err != nil {
		return result, err
	}
	ctx, cancel := context.WithTimeout(ctx, otherRegionsTimeout)
	defer cancel()
	return admin.BanResult{Unknown: b.isUnknown(ctx, req.User)}, nil
}

// bans asks the region to which a ban would go. Any former replica of an empty room would respond, with older bans.
func (b *Backend) bans(ctx context.Context, req admin.MembersRequest) (page *admin.BanPage, err error) {
	conv, err := hosting.ParseRoom(req.Room)
	if err != nil {
		return nil, err
	}
	ctx, cancel := progress.WithTimeout(ctx, listTimeout)
	defer cancel()
	region, err := b.Region.Rooms.RegionOf(ctx, conv)
	if region != "" && err == nil {
		page, err = bansCall.In(ctx, b, region, req)
	}
	if page == nil && err == nil {
		err = hosting.NoRoom(b.RegionName)
	}
	return page, err
}

// bansHere returns nil if this region does not follow the room.
func (b *Backend) bansHere(ctx context.Context, req admin.MembersRequest) (*admin.BanPage, error) {
	conv, err := hosting.ParseRoom(req.Room)
	if err != nil {
		return nil, err
	}

	v, err := b.followedHere(ctx, conv)
	if v == nil || v.Kind != event.ConvRoom || v.Settings.IsDeleted() {
		return nil, err
	}

	q := &logpb.ListQuery{Kind: logpb.ListQuery_BANS, Of: conv[:]}
	found, err := queryShards(ctx, []shard.Shard{b.Region.ShardOf(conv)}, q, req.Page())
	if err != nil {
		return nil, err
	}

	page := &admin.BanPage{Bans: []admin.Ban{}}
	found, page.Next = cutPage(found, req.Page(), (*logpb.Listed).GetKey)
	for _, item := range found {
		ban := item.GetBan().InForce()
		page.Bans = append(page.Bans, admin.Ban{User: item.GetKey(), By: ban.GetBy(), Time: fromMillis(ban.Time())})
	}
	return page, nil
}

// followedHere returns a conversation if the asking region may see it, and it has a member here, is kept open here, or
// is closed for good. Otherwise it returns nil.
func (b *Backend) followedHere(ctx context.Context, conv event.Conv) (*state.View, error) {
	v, err := b.Conversation(ctx, conv)
	if err != nil || v == nil || !b.Region.Zones.MayHold(regioncall.AskingRegion(ctx), v.Zone) {
		return nil, err
	}
	if isClosed := v.MemberCount == 0 && !v.Settings.IsPublic(); !v.NeedsReplica && !v.IsKeptOpen() && !isClosed {
		return nil, nil
	}
	return v, nil
}
