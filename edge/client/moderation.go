package client

import (
	"context"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Report asks the administrators to review a message, for a reason such as event.ReasonSpam. Its author isn't told.
func (c *Client) Report(ctx context.Context, conv event.Conv, message event.ID, reason string) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Report{ID: c.newID(), Conv: conv, Ref: message, Reason: reason}))
	return err
}

// Ban removes a user and their bots from a room, and keeps them out. Only its owners may do that. In a private room,
// that revokes the invitations by which the user has joined.
func (c *Client) Ban(ctx context.Context, conv event.Conv, user string) error {
	return c.BanWith(ctx, wire.Ban{Conv: conv, User: user})
}

// BanWith is like Ban, but takes the whole request, which can keep the invitations.
func (c *Client) BanWith(ctx context.Context, f wire.Ban) error {
	f.ID = c.newID()
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &f))
	return err
}

// Unban lifts a ban that an owner has imposed.
func (c *Client) Unban(ctx context.Context, conv event.Conv, user string) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Unban{ID: c.newID(), Conv: conv, User: user}))
	return err
}

// Bans returns a page of the users who are banned from a room that this user owns, sorted by name.
func (c *Client) Bans(ctx context.Context, f wire.ListBans) (*wire.Bans, error) {
	f.ID = c.newID()
	return replyAs[*wire.Bans](c.roundTrip(ctx, &f))
}
