package client

import (
	"context"

	"github.com/parley-chat/parley/edge/wire"
)

// Search returns messages of the user's conversations that match a query: words, "phrases", and from:, in:, before:,
// after:, on: and has: with a value. For the next page, copy After from the response.
func (c *Client) Search(ctx context.Context, f wire.Search) (*wire.Found, error) {
	f.ID = c.newID()
	return replyAs[*wire.Found](c.roundTrip(ctx, &f))
}
