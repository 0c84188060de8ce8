package admin

import (
	"context"
	"time"
)

// The paths of the commands below.
const (
	BanPath   = "/rooms/ban"
	UnbanPath = "/rooms/unban"
	BansPath  = "/rooms/bans"
)

// BanRequest is the request of Client.Ban.
type BanRequest struct {
	Room            string `json:"room"`
	User            string `json:"user"`
	KeepInvitations bool   `json:"keep_invitations,omitempty"`
}

// UnbanRequest is the request of Client.Unban.
type UnbanRequest struct {
	Room string `json:"room"`
	User string `json:"user"`
}

// BanPage is a page of the users who are banned from a room, sorted by name.
type BanPage struct {
	Bans []Ban `json:"bans"`
	Page
}

// Ban is a ban in force.
type Ban struct {
	User string    `json:"user"`
	By   string    `json:"by"` // an owner, or event.Administrator
	Time time.Time `json:"time"`
}

// BanResult describes a change of a ban.
type BanResult struct {
	Unknown bool `json:"unknown,omitempty"` // no region knows the user
}

// Ban removes a user and their bots from a room, and keeps them out.
func (c *Client) Ban(ctx context.Context, room, user string) (BanResult, error) {
	return call[BanResult](ctx, c, BanPath, BanRequest{Room: room, User: user})
}

// BanKeepingInvitations is like Ban, but keeps the invitations by which the user has joined the room.
func (c *Client) BanKeepingInvitations(ctx context.Context, room, user string) (BanResult, error) {
	return call[BanResult](ctx, c, BanPath, BanRequest{Room: room, User: user, KeepInvitations: true})
}

// Unban lifts a ban, whoever has imposed it.
func (c *Client) Unban(ctx context.Context, room, user string) (BanResult, error) {
	return call[BanResult](ctx, c, UnbanPath, UnbanRequest{room, user})
}

// Bans returns a page of the users who are banned from a room.
func (c *Client) Bans(ctx context.Context, req MembersRequest) (BanPage, error) {
	return call[BanPage](ctx, c, BansPath, req)
}
