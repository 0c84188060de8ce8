package adminserver

import (
	"context"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
)

// ServeCalls lets other regions run their parts of commands, imports and exports on this node.
func (b *Backend) ServeCalls(s *regioncall.Server) {
	s.Serve(b, b.exporter, b.importer, b.follower, b.Inventory)
}

// firstAnswer runs a call in this region and then, unless that responds with a value, in the others. It returns the
// first value, or nil if no region has one. It fails if one that may have it is unreachable.
func firstAnswer[Request, Value any](
	ctx context.Context, b *Backend, c *regioncall.Call[*Backend, Request, *Value], req Request,
) (*Value, error) {
	ctx, cancel := progress.WithTimeout(ctx, listTimeout)
	defer cancel()

	value, err := c.In(ctx, b, b.RegionName, req)
	if value != nil || err != nil {
		return value, err
	}

	for _, a := range c.Everywhere(ctx, b, req) {
		if a.Value != nil {
			return a.Value, nil
		}
		if a.Err != nil {
			err = hosting.RoomUnreachable(a.From)
		}
	}

	return nil, err
}

// currentAnswer is firstAnswer for a call about a conversation, and prefers a region where that has members. A former
// replica hears of leaves but not of joins, so it may take itself for the keeper of an empty room.
func currentAnswer[Request, Value any](
	ctx context.Context, b *Backend, conv event.Conv, c *regioncall.Call[*Backend, Request, *Value], req Request,
) (*Value, error) {
	ctx, cancel := progress.WithTimeout(ctx, listTimeout)
	defer cancel()
	if region, _ := b.Region.Rooms.RegionOf(ctx, conv); region != "" { // firstAnswer reports unreachable regions
		if value, err := c.In(ctx, b, region, req); value != nil || err != nil {
			return value, err
		}
	}
	return firstAnswer(ctx, b, c, req)
}
