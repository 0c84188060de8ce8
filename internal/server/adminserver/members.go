package adminserver

import (
	"cmp"
	"context"
	"slices"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var (
	membersRoute = route{admin.MembersPath, readAccess, roomsOnly, jsonHandler((*Backend).members)}
	membersCall  = regioncall.DeclareJSON("members", (*Backend).membersHere, shard.Timeout)
)

func (b *Backend) members(ctx context.Context, req admin.MembersRequest) (*admin.MemberPage, error) {
	conv, err := hosting.ParseRoom(req.Room)
	if err != nil {
		return nil, err
	}
	page, err := currentAnswer(ctx, b, conv, membersCall, req)
	if page == nil {
		return nil, cmp.Or(err, hosting.NoRoom(b.RegionName))
	}

	users := make([]string, len(page.Members))
	for i, m := range page.Members {
		users[i] = m.User
	}
	bots := b.botsAmong(ctx, users...)
	for i, user := range users {
		page.Members[i].IsBot = slices.Contains(bots, user)
	}
	return page, err
}

// membersHere returns nil if this region has no replica that the asking region may see.
func (b *Backend) membersHere(ctx context.Context, req admin.MembersRequest) (*admin.MemberPage, error) {
	conv, err := hosting.ParseRoom(req.Room)
	if err == nil {
		err = req.Page().Check()
	}
	if err != nil {
		return nil, err
	}

	sh := b.Region.ShardOf(conv)
	v, err := b.Conversation(ctx, conv)
	if err != nil || v == nil || v.Kind != event.ConvRoom {
		return nil, err
	}
	isCurrent := v.NeedsReplica || v.IsKeptOpen()
	if !isCurrent || !b.Region.Zones.MayHold(regioncall.AskingRegion(ctx), v.Zone) {
		return nil, nil
	}

	found, err := sh.Members(ctx, conv, "", req.After, req.Page().Size())
	if err != nil {
		return nil, err
	}

	page := &admin.MemberPage{Members: []admin.Member{}}
	for _, m := range found.List {
		page.Members = append(page.Members, admin.Member{User: m.User, Home: m.Home, Role: m.Role})
		if found.More {
			page.Next = m.User
		}
	}
	return page, nil
}
