package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Activity returns a page of a user's activity in the conversations of this shard. It fails with ErrUnsupported until
// the region's upgrade is finalized.
func (s Shard) Activity(ctx context.Context, q *logpb.ActivityQuery) (*logpb.ActivityPage, error) {
	return activityQuery.ask(ctx, s, q)
}

var activityQuery = register(query[*logpb.ActivityQuery, *logpb.ActivityPage]{
	isBulk: true,
	encodeRequest: func(q *logpb.ActivityQuery) *request {
		return &request{Of: &querypb.AskRequest_Activity{Activity: q}}
	},
	decodeRequest: field((*request).GetActivity),
	read: func(l leader, q *logpb.ActivityQuery) (*logpb.ActivityPage, error) {
		page, err := l.Activity(q)
		if page == nil && err == nil {
			err = ErrUnsupported
		}
		return page, err
	},
	encodeReply: func(page *logpb.ActivityPage) *reply { return &reply{Activity: page} },
	decodeReply: field((*reply).GetActivity),
})
