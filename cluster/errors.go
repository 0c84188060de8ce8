package cluster

import (
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/shard"
)

// A request to the leader of a shard can fail temporarily in three ways, each with its own error and gRPC code:
//
//	the node does not lead the shard     *commitlog.NotLeader         FAILED_PRECONDITION
//	the node cannot be reached           errUnreachable               UNAVAILABLE, which gRPC itself returns
//	the request cannot be done now       shard.ErrUnavailable alone   ABORTED
//
// All three wrap shard.ErrUnavailable. Only the first two lead to a search for another leader. A node that seems
// unreachable is first asked whether it still leads.
//
// For all other errors, see shard.ToStatus.

// errUnreachable means that a node did not answer. The outcome of the request is unknown.
var errUnreachable = fmt.Errorf("%w: the node is unreachable", shard.ErrUnavailable)

// isLeaderLost reports whether the request must be sent to another node.
func isLeaderLost(err error) bool {
	var notLeader *commitlog.NotLeader
	return errors.As(err, &notLeader) || errors.Is(err, errUnreachable)
}

// fromStatus is shard.FromStatus for requests to the leader of a shard.
func fromStatus(err error) error {
	switch s := status.Convert(err); s.Code() {
	case codes.FailedPrecondition:
		return &commitlog.NotLeader{Leader: s.Message()}
	case codes.Unavailable, codes.Unknown:
		return fmt.Errorf("%w: %s", errUnreachable, s.Message())
	default:
		return shard.FromStatus(err, "")
	}
}

// toStatus is shard.ToStatus for requests to the leader of a shard.
func toStatus(err error) error {
	if notLeader := (*commitlog.NotLeader)(nil); errors.As(err, &notLeader) {
		return status.Error(codes.FailedPrecondition, notLeader.Leader)
	}
	return shard.ToStatus(err)
}
