package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Roster returns what the shard knows about the existence of regions. Only the first shard has their records.
func (s Shard) Roster(ctx context.Context) (*logpb.Roster, error) {
	return rosterQuery.ask(ctx, s, noArgs{})
}

var rosterQuery = register(query[noArgs, *logpb.Roster]{
	encodeRequest: func(noArgs) *request { return &request{Of: &querypb.AskRequest_Roster{Roster: true}} },
	decodeRequest: decodeNoArgs,
	read: func(l leader, _ noArgs) (*logpb.Roster, error) {
		roster, err := l.Roster()
		if err != nil {
			return nil, err
		}
		roster.Reading = l.ReadingRegions()
		roster.Version = l.Version()
		return roster, nil
	},
	encodeReply: func(roster *logpb.Roster) *reply { return &reply{Roster: roster} },
	decodeReply: field((*reply).GetRoster),
})

// NodeLists returns the nodes of each region that hasn't been removed. Only the first shard has them.
func (s Shard) NodeLists(ctx context.Context) ([]*logpb.NodeList, error) {
	return nodeListsQuery.ask(ctx, s, noArgs{})
}

var nodeListsQuery = register(query[noArgs, []*logpb.NodeList]{
	encodeRequest: func(noArgs) *request { return &request{Of: &querypb.AskRequest_NodeLists{NodeLists: true}} },
	decodeRequest: decodeNoArgs,
	read:          func(l leader, _ noArgs) ([]*logpb.NodeList, error) { return l.NodeLists() },
	encodeReply:   func(lists []*logpb.NodeList) *reply { return &reply{Roster: &logpb.Roster{Nodes: lists}} },
	decodeReply:   field(func(r *reply) []*logpb.NodeList { return r.GetRoster().GetNodes() }),
})
