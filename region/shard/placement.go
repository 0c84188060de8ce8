package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Placement returns the region's placement table, or nil if there is none. Only shard 0 has it.
func (s Shard) Placement(ctx context.Context) (*logpb.Placement, error) {
	return placementQuery.ask(ctx, s, noArgs{})
}

var placementQuery = register(query[noArgs, *logpb.Placement]{
	encodeRequest: func(noArgs) *request {
		return &request{Of: &querypb.AskRequest_Placement{Placement: true}}
	},
	decodeRequest: decodeNoArgs,
	read:          func(l leader, _ noArgs) (*logpb.Placement, error) { return l.Placement() },
	encodeReply:   func(table *logpb.Placement) *reply { return &reply{Placement: table} },
	decodeReply:   field((*reply).GetPlacement),
})
