package client

import (
	"context"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Rooms returns a page of the public rooms of all regions, sorted by name. For the next page, set After to the
// response's Next.
func (c *Client) Rooms(ctx context.Context, f wire.ListRooms) (*wire.Rooms, error) {
	f.ID = c.newID()
	return replyAs[*wire.Rooms](c.roundTrip(ctx, &f))
}

// JoinRoom joins a public room. It is idempotent.
func (c *Client) JoinRoom(ctx context.Context, conv event.Conv) (*wire.Conversation, error) {
	return c.join(ctx, &wire.JoinRoom{ID: c.newID(), Conv: conv})
}

// join sends a request to join a room.
func (c *Client) join(ctx context.Context, f wire.ClientFrame) (*wire.Conversation, error) {
	r := &request{id: f.RequestID(), msg: wire.AppendClient(nil, f), isJoin: true}
	return replyAs[*wire.Conversation](c.ask(ctx, r))
}

// handleJoined handles the answer to a join. The server announces the room in that answer, so for a user who has left
// it earlier, the live stream continues there and not after their leave. If the caller has given the request up, the
// application learns of the room as it does when someone adds the user.
func (c *Client) handleJoined(info *wire.Conversation, isGivenUp bool) {
	if s := c.convs[info.ID]; s != nil && s.hasLeft {
		c.setLiveStart(info.ID, info.Head)
	}
	if h := c.cfg.Handlers.Conversation; h != nil && isGivenUp {
		h(info)
	}
}

// Configure changes whether a room is public, for announcements, or archived. Only its owners may do that.
func (c *Client) Configure(ctx context.Context, f wire.Configure) error {
	f.ID = c.newID()
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &f))
	return err
}

// DeleteRoom irreversibly deletes a room with its messages and files. Only its owners may do that.
func (c *Client) DeleteRoom(ctx context.Context, conv event.Conv) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.DeleteRoom{ID: c.newID(), Conv: conv}))
	return err
}
