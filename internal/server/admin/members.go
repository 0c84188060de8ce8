package admin

import (
	"cmp"
	"context"
	"slices"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var (
	membersRoute = route{"/rooms/members", readAccess, roomsOnly, jsonHandler((*Backend).members)}
	membersCall  = regioncall.DeclareJSON("members", (*Backend).membersHere, shard.Timeout)
)

// MembersRequest selects a page of a room's members.
type MembersRequest struct {
	Room  string `json:"room"`
	After string `json:"after,omitempty"`
	Limit int    `json:"limit,omitempty"`
}

func (req MembersRequest) page() PageRequest { return PageRequest{After: req.After, Limit: req.Limit} }

// MemberPage is a page of a room's members, sorted by user name.
type MemberPage struct {
	Members []Member `json:"members"`
	Page
}

// Member is a member of a room.
type Member struct {
	User string `json:"user"`
	Home string `json:"home"`
	Role string `json:"role"`

	IsBot bool `json:"bot,omitempty"`
}

// Members returns a page of a room's members.
func (c *Client) Members(ctx context.Context, req MembersRequest) (MemberPage, error) {
	return call[MemberPage](ctx, c, membersRoute, req)
}

func (b *Backend) members(ctx context.Context, req MembersRequest) (*MemberPage, error) {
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
func (b *Backend) membersHere(ctx context.Context, req MembersRequest) (*MemberPage, error) {
	conv, err := hosting.ParseRoom(req.Room)
	if err == nil {
		err = req.page().check()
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

	found, err := sh.Members(ctx, conv, "", req.After, req.page().size())
	if err != nil {
		return nil, err
	}

	page := &MemberPage{Members: []Member{}}
	for _, m := range found.List {
		page.Members = append(page.Members, Member{User: m.User, Home: m.Home, Role: m.Role})
		if found.More {
			page.Next = m.User
		}
	}
	return page, nil
}
