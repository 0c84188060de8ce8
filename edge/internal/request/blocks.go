package request

import (
	"context"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

var blockFrames = []declaration{
	declare(block, serial, changePolicy.WithParticipants()).route("PUT /v1/conversations/{conv}/block"),
	declare(unblock, serial, changePolicy.WithParticipants()).route("DELETE /v1/conversations/{conv}/block"),
	declare(listBlocks, parallel, readPolicy.For(policy.UnlimitedBots).Costing(ListCost).WithParticipants()).
		reads(func(g gathering, _ *wire.ListBlocks) { g.BlocksBy(g.session.User) }).
		route("GET /v1/blocks"),
}

// block blocks the other user of a direct conversation. All sessions of both users learn of it from the commit log, and
// the hub hides their status from each other.
func block(ctx context.Context, s *Session, f *wire.Block) (wire.ServerFrame, error) {
	if f.Conv.IsGroup() {
		return nil, coded.New(coded.Forbidden, sentence.GroupCannotBlock)
	}
	return changeRoom(ctx, s, f.ID, f.Conv, &logpb.ConversationChange{Kind: state.BlockUser})
}

func unblock(ctx context.Context, s *Session, f *wire.Unblock) (wire.ServerFrame, error) {
	return changeRoom(ctx, s, f.ID, f.Conv, &logpb.ConversationChange{Kind: state.UnblockUser})
}

// listBlocks returns whom the user blocks, including those whose direct conversation is hidden.
func listBlocks(ctx context.Context, s *Session, f *wire.ListBlocks) (wire.ServerFrame, error) {
	users, isComplete, err := s.Region.Directory.BlockedBy(ctx, s.User)
	if err != nil {
		return nil, err
	}
	return &wire.Blocks{Re: f.ID, Users: users, Incomplete: !isComplete}, nil
}
