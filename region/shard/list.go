package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// List returns a page of the shard's users, bots, audit entries, reports or bans, by ascending key.
func (s Shard) List(ctx context.Context, q *logpb.ListQuery) ([]*logpb.Listed, error) {
	return listQuery.ask(ctx, s, q)
}

var listQuery = register(query[*logpb.ListQuery, []*logpb.Listed]{
	isBulk:        true,
	encodeRequest: func(q *logpb.ListQuery) *request { return &request{Of: &querypb.AskRequest_List{List: q}} },
	decodeRequest: field((*request).GetList),
	read:          leader.List,
	encodeReply:   func(page []*logpb.Listed) *reply { return &reply{Listed: page} },
	decodeReply:   field((*reply).GetListed),
})
