package client

import (
	"context"

	"github.com/parley-chat/parley/edge/wire"
)

// Activity returns a page of the user's mentions, thread replies and reactions, the latest first. For the next page,
// set After to the response's Next.
func (c *Client) Activity(ctx context.Context, f wire.ListActivity) (*wire.Activity, error) {
	f.ID = c.newID()
	return replyAs[*wire.Activity](c.roundTrip(ctx, &f))
}
