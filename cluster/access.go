package cluster

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/cluster/presence/presencepb"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/regioncall"
)

// Access decides which calls another node may make on the peer port, based on its certificate:
//
//   - Calls between the nodes of a region, including Raft, are only for nodes of that region.
//   - Raft, voter changes and restarts also require a certificate that allows the node to be a voter.
//   - A caller that names itself or its region needs a certificate with that name.
//
// If a certificate names no region, its node is considered part of this region when gossip or Voters lists it, unless
// another region's certificate authority signed the certificate. Without TLS all calls are allowed.
type Access struct {
	Region  string
	Members *gossip.Members
	Voters  []string // nodes of the region even while gossip does not list them
	Logger  *slog.Logger
	Refused *transport.Refusals // limits how often a refusal is logged; nil to log each one
}

// regionOnly lists the services and calls for nodes of the same region.
var regionOnly = []string{
	"/parley.cluster.v1.Node/", "/parley.report.v1.Report/", "/parley.tally.v1.Tally/Tell", "/parley.admin.v1.Node/",
}

// raftCall is the method name for a Raft connection, which is not a gRPC call.
const raftCall = "/parley.cluster.v1.Node/Raft"

// restartCall asks a node to restart. The admin service's package is in a higher layer, so it can't be imported.
const restartCall = "/parley.admin.v1.Node/Restart"

// isForVoters reports whether only nodes that may be voters can make a call: Raft, the bootstrap of a log, changes of
// its voters, restarts, and writes of events from other regions, which come from the leader of a shard. first is the
// first message of the call.
func isForVoters(method string, first any) bool {
	switch m := first.(type) {
	case *clusterpb.AdmitRequest, *clusterpb.StepRequest, *clusterpb.ProgressRequest:
		return true
	case *clusterpb.FoundRequest:
		return m.GetBegin()
	case *clusterpb.VotersRequest:
		return m.GetAdd() != "" || m.GetRemove() != "" || m.GetUpgrade() || m.GetCommitted()
	case *clusterpb.AppendRequest:
		return m.GetReplicated() != nil
	}
	return method == raftCall || method == restartCall
}

// Check implements rpc.Check.
func (a Access) Check(from transport.Identity, method string, first any) error {
	if len(from.Nodes) == 0 {
		return nil
	}

	region, node := claimedSender(method, first)
	if region == a.Region ||
		slices.ContainsFunc(regionOnly, func(prefix string) bool { return strings.HasPrefix(method, prefix) }) {
		if err := from.Check(a.Region, ""); err != nil {
			return a.refuse(codes.PermissionDenied, method, err)
		}
		if !a.isOfRegion(from) {
			return a.refuse(codes.Unavailable, method, fmt.Errorf(
				"%w: it identifies %s, want a region or a current member of region %s",
				transport.ErrIdentity, from, a.Region))
		}
	}

	err := from.Check(region, node)
	if err == nil && isForVoters(method, first) {
		err = from.CheckVoter()
	}
	if err != nil {
		return a.refuse(codes.PermissionDenied, method, err)
	}
	return nil
}

var _ rpc.Check = Access{}.Check

// isOfRegion reports whether a node belongs to this region: by its certificate or, if that names no region, by its
// name.
func (a Access) isOfRegion(from transport.Identity) bool {
	return len(from.Nodes) == 0 || from.Region != "" || slices.ContainsFunc(from.Nodes, func(node string) bool {
		_, found := a.Members.Find(node)
		return found || slices.Contains(a.Voters, node)
	})
}

// refuse logs a refused request, and returns the error for the caller.
func (a Access) refuse(code codes.Code, method string, err error) error {
	if a.Refused == nil || a.Refused.IsNew(method+err.Error()) {
		a.Logger.Warn("rejected a request from another node", "request", method, "err", err)
	}
	return status.Errorf(code, "region %s: %v", a.Region, err)
}

// claimedSender returns the region and the node that the first message of a call names as its sender, or "".
func claimedSender(method string, m any) (region, node string) {
	switch m := m.(type) {
	case *clusterpb.AdmitRequest:
		return "", m.GetNode()
	case *latencypb.TellRequest:
		return "", m.GetNode()
	case *presencepb.TellRequest:
		return m.GetRegion(), m.GetNode()
	case *linkpb.ReadRequest:
		return m.GetRegion(), ""
	case *linkpb.CompareRequest:
		return m.GetRegion(), ""
	case *linkpb.ReachedRequest:
		return m.GetRegion(), ""
	case *linkpb.HeardRequest:
		return m.GetRegion(), ""
	case *linkpb.GreetRequest:
		return m.GetRegion(), ""
	case *linkpb.ProbeRequest:
		return m.GetRegion(), ""
	case *linkpb.TunnelRequest:
		return m.GetRegion(), ""
	case *linkpb.IntroduceRequest:
		return m.GetRegion(), ""
	case *linkpb.RelayedFrames:
		return m.GetEntryPoint().GetRegion(), m.GetEntryPoint().GetNode()
	}
	return regioncall.Sender(method, m), ""
}
