package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Activity returns a page of a user's activity in the conversations of this shard.
func (s Shard) Activity(ctx context.Context, q *logpb.ActivityQuery) (*logpb.ActivityPage, error) {
	return activityQuery.ask(ctx, s, q)
}

var activityQuery = register(query[*logpb.ActivityQuery, *logpb.ActivityPage]{
	isBulk: true,
	encodeRequest: func(q *logpb.ActivityQuery) *request {
		return &request{Of: &querypb.AskRequest_Activity{Activity: q}}
	},
	decodeRequest: field((*request).GetActivity),
	read:          leader.Activity,
	encodeReply:   func(page *logpb.ActivityPage) *reply { return &reply{Activity: page} },
	decodeReply:   field((*reply).GetActivity),
})
