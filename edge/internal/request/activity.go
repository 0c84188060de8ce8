package request

import (
	"context"
	"encoding/base64"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

var activityFrames = []declaration{
	declare(listActivity, parallel, readPolicy.Costing(ListCost).WithParticipants()).
		reads(gatherActivity).
		route("GET /v1/activity"),
}

// gatherActivity adds the queries of listActivity. It leaves out one that probably has further arguments: for a later
// page, or in a sync that asks for blocks.
func gatherActivity(g gathering, f *wire.ListActivity) {
	g.BlocksBy(g.session.User)
	if g.sync.Blocks == nil && f.After == "" {
		g.Activity(g.session.activityQuery(f))
	}
}

// listActivity returns a page of the user's mentions, thread replies and reactions.
func listActivity(ctx context.Context, s *Session, f *wire.ListActivity) (wire.ServerFrame, error) {
	after, err := base64.RawURLEncoding.DecodeString(f.After)
	if err != nil || (len(after) > 0 && !state.IsActivityPosition(after)) {
		return nil, coded.Errorf(coded.BadRequest, "after: want the value of next in the previous response")
	}

	blocked, _, err := s.Region.Directory.BlockedBy(ctx, s.User) // a lost shard also makes the page incomplete
	if err != nil {
		return nil, err
	}

	q := s.activityQuery(f)
	q.After = after
	q.Blocked = blocked
	page, err := s.Region.History.Activity(ctx, q)
	if err != nil {
		return nil, err
	}

	var items []wire.ActivityItem
	for _, x := range page.Items {
		item := wire.ActivityItem{Kind: x.Kind, TS: x.TS, Event: x.Event, Parent: x.Parent, Unread: x.Unread}
		items = append(items, item)
	}
	items = wire.FitActivity(items)
	if len(items) < len(page.Items) {
		page.Next = page.Items[len(items)-1].Position
	}

	next := base64.RawURLEncoding.EncodeToString(page.Next)
	return &wire.Activity{Re: f.ID, Items: items, Next: next, Incomplete: page.IsIncomplete}, nil
}

// activityQuery returns the query for the first page of a user who blocks nobody.
func (s *Session) activityQuery(f *wire.ListActivity) *logpb.ActivityQuery {
	return &logpb.ActivityQuery{
		User:   s.User,
		Kind:   f.Kind,
		Unread: f.Unread,
		Limit:  uint32(f.Limit),
		Convs:  s.permittedConvs(),
	}
}
