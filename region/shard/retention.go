package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Retention returns the retention policies of this shard that q selects.
func (s Shard) Retention(ctx context.Context, q *logpb.RetentionQuery) (*logpb.RetentionReply, error) {
	return retentionQuery.ask(ctx, s, q)
}

var retentionQuery = register(query[*logpb.RetentionQuery, *logpb.RetentionReply]{
	encodeRequest: func(q *logpb.RetentionQuery) *request {
		return &request{Of: &querypb.AskRequest_Retention{Retention: q}}
	},
	decodeRequest: field((*request).GetRetention),
	read:          leader.Retention,
	encodeReply:   func(x *logpb.RetentionReply) *reply { return &reply{Retention: x} },
	decodeReply:   field((*reply).GetRetention),
})
