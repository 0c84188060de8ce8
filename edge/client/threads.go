package client

import (
	"context"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Thread describes the thread to which an event belongs.
func (c *Client) Thread(ctx context.Context, conv event.Conv, root event.ID) (*wire.Thread, error) {
	return replyAs[*wire.Thread](c.roundTrip(ctx, &wire.UpdateThread{ID: c.newID(), Conv: conv, Root: root}))
}

// Follow follows or unfollows a thread. Handlers.Notice receives the changes from all of the user's devices, and the
// automatic ones, as *wire.ThreadMark.
func (c *Client) Follow(ctx context.Context, conv event.Conv, root event.ID, follow bool) (*wire.Thread, error) {
	f := &wire.UpdateThread{ID: c.newID(), Conv: conv, Root: root, Follow: &follow}
	return replyAs[*wire.Thread](c.roundTrip(ctx, f))
}

// MarkThread sets how far this user has read a thread.
func (c *Client) MarkThread(
	ctx context.Context, conv event.Conv, root event.ID, upto event.Cursor,
) (*wire.Thread, error) {
	f := &wire.UpdateThread{ID: c.newID(), Conv: conv, Root: root, Upto: upto}
	return replyAs[*wire.Thread](c.roundTrip(ctx, f))
}

// Threads returns a page of the threads that this user follows. For the next page, set After to the response's Next.
func (c *Client) Threads(ctx context.Context, f wire.ListThreads) (*wire.Threads, error) {
	f.ID = c.newID()
	return replyAs[*wire.Threads](c.roundTrip(ctx, &f))
}
