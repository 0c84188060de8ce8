package report

import (
	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/region/history"
)

// Backfill is the older history that a shard has yet to copy from other regions.
type Backfill struct {
	Conversations uint64 `json:"conversations"`
	Scanning      bool   `json:"scanning,omitempty"` // the leader may find more
	Why           string `json:"why,omitempty"`      // why one of them is waiting
}

// encodeBackfill returns nil if there is nothing to do.
func encodeBackfill(s history.Backfills) *reportpb.Backfill {
	if s.Pending() == 0 {
		return nil
	}

	x := &reportpb.Backfill{Conversations: uint64(s.Conversations), IsSweeping: s.IsSweeping}
	if s.Err != nil {
		x.Error = s.Err.Error()
	}
	return x
}

// backfillOf returns what the leader of a shard has reported, or nil.
func backfillOf(leader *reportpb.Node, number int) *Backfill {
	shards := leader.GetShards()
	if number >= len(shards) || shards[number].GetBackfill() == nil {
		return nil
	}

	x := shards[number].GetBackfill()
	return &Backfill{Conversations: x.GetConversations(), Scanning: x.GetIsSweeping(), Why: x.GetError()}
}
