package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/querypb"
)

// BlocksBy returns a user's blocks in this shard, in any order and perhaps repeated.
func (s Shard) BlocksBy(ctx context.Context, user string) ([]state.Block, error) {
	return blocksQuery.ask(ctx, s, &querypb.BlocksQuery{By: user})
}

// BlocksAmong returns the candidate blocks that are in force in this shard.
func (s Shard) BlocksAmong(ctx context.Context, candidates []state.Block) ([]state.Block, error) {
	return blocksQuery.ask(ctx, s, &querypb.BlocksQuery{Among: fromBlocks(candidates)})
}

var blocksQuery = register(query[*querypb.BlocksQuery, []state.Block]{
	isBulk: true,
	encodeRequest: func(q *querypb.BlocksQuery) *request {
		return &request{Of: &querypb.AskRequest_Blocks{Blocks: q}}
	},
	decodeRequest: field((*request).GetBlocks),
	read: func(l leader, q *querypb.BlocksQuery) ([]state.Block, error) {
		if q.GetBy() != "" {
			return l.BlocksBy(q.GetBy())
		}
		return l.BlocksAmong(toBlocks(q.GetAmong()))
	},
	encodeReply: func(blocks []state.Block) *reply { return &reply{Blocks: fromBlocks(blocks)} },
	decodeReply: func(a *reply) ([]state.Block, error) { return toBlocks(a.GetBlocks()), nil },
})

func fromBlocks(blocks []state.Block) (encoded []*querypb.Block) {
	for _, b := range blocks {
		encoded = append(encoded, &querypb.Block{By: b.By, User: b.User})
	}
	return encoded
}

func toBlocks(encoded []*querypb.Block) (blocks []state.Block) {
	for _, b := range encoded {
		blocks = append(blocks, state.Block{By: b.GetBy(), User: b.GetUser()})
	}
	return blocks
}
