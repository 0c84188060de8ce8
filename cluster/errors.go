package cluster

import (
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// A request to the leader of a shard can fail temporarily in three ways, each with its own error and gRPC code:
//
//	the node does not lead the shard     *commitlog.NotLeader         FAILED_PRECONDITION
//	the node cannot be reached           errUnreachable               UNAVAILABLE, which gRPC itself returns
//	the request cannot be done now       shard.ErrUnavailable alone   ABORTED, or a command's refusal "unavailable"
//
// All three wrap shard.ErrUnavailable. Only the first two lead to a search for another leader. Older nodes return
// UNAVAILABLE in the third case too, so a node that seems unreachable is first asked whether it still leads.
//
// For all other errors, see shard.ToStatus.

// errUnreachable means that a node did not answer. The outcome of the request is unknown.
var errUnreachable = fmt.Errorf("%w: the node is unreachable", shard.ErrUnavailable)

// codeUnavailable is the code of a command that the leader cannot write now. It is part of the client protocol.
const codeUnavailable state.Code = "unavailable"

// isLeaderLost reports whether the request must be sent to another node.
func isLeaderLost(err error) bool {
	var notLeader *commitlog.NotLeader
	return errors.As(err, &notLeader) || errors.Is(err, errUnreachable)
}

// isRefusedForNow reports whether the leader cannot process the request now.
func isRefusedForNow(err error) bool {
	return errors.Is(err, shard.ErrUnavailable) && !isLeaderLost(err)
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

// toVoterCallStatus converts an error of a call about voters to a gRPC status. It differs from toStatus because older
// nodes repeat such a call only after UNAVAILABLE.
func toVoterCallStatus(err error) error {
	if isRefusedForNow(err) {
		return status.Error(codes.Unavailable, err.Error())
	}
	return toStatus(err)
}
