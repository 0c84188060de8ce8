package shard

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/region/event"
)

// RegionRequest is another region's request for the shard that corresponds to one of its own.
type RegionRequest interface {
	GetRegion() string
	GetShard() uint32
	GetShards() uint32
}

// Requested returns the shard in a request to the region own, or a gRPC status. Both regions must have the same number
// of shards.
func (s Set) Requested(own string, q RegionRequest) (Shard, error) {
	if int(q.GetShards()) != len(s) || int(q.GetShard()) >= len(s) {
		return Shard{}, status.Errorf(codes.FailedPrecondition,
			"the commit log of %s has %d shards, but %s has %d: want the same number",
			own, len(s), q.GetRegion(), q.GetShards())
	}
	if err := event.CheckRegion(q.GetRegion()); err != nil {
		return Shard{}, status.Error(codes.InvalidArgument, err.Error())
	}
	return s[q.GetShard()], nil
}
