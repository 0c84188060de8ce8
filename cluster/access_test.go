package cluster

import (
	"bytes"
	"io"
	"log/slog"
	"path/filepath"
	"testing"

	hraft "github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/cluster/presence/presencepb"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
)

// startGuardedPort has the peer port of node us-east-1, which knows us-east-2 by gossip. Calls that pass the check
// fail as unimplemented.
type startGuardedPort struct {
	dir, address string
	raft         *raftLayer
}

func guard(t *testing.T) *startGuardedPort {
	t.Helper()
	g := &startGuardedPort{dir: t.TempDir()}
	require.NoError(t, certs.MakeFor(g.dir, "us-east", "", "us-east-1", "us-east-3"))
	require.NoError(t, certs.MakeFor(g.dir, "eu-west", "", "eu-west-1"))
	require.NoError(t, certs.Make(g.dir, "us-east-2", "eu-west-2")) // like certificates from before they named regions
	l, err := g.network(t, "us-east-1").Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	logger := slog.New(slog.DiscardHandler)
	access := Access{Region: "us-east", Members: gossip.NewSolo(gossip.Node{Name: "us-east-2"}), Logger: logger}
	calls, server := regioncall.NewServer(access.Check)
	calls.Complete()
	clusterpb.RegisterNodeServer(server, nodeServer{})
	linkpb.RegisterRegionServer(server, linkpb.UnimplementedRegionServer{})
	linkpb.RegisterDetourServer(server, detourServer{})
	presencepb.RegisterPeopleServer(server, peopleServer{})
	p := newPort(l, access, logger)
	g.address, g.raft = l.Addr().String(), &raftLayer{portListener: newPortListener(l.Addr()), bootstrappedAt: func() int64 { return 0 }}
	p.rafts[0] = g.raft
	go p.run() // ends with the listener
	served := make(chan error)
	go func() { served <- server.Serve(p.grpc) }()
	t.Cleanup(func() {
		server.Stop()
		<-served
		require.NoError(t, l.Close())
	})
	return g
}

// peopleServer receives the first message of a stream.
type peopleServer struct {
	presencepb.UnimplementedPeopleServer
}

// Tell implements the service.
func (peopleServer) Tell(s presencepb.People_TellServer) error {
	if _, err := s.Recv(); err != nil {
		return err
	}
	return status.Error(codes.Unimplemented, "")
}

// nodeServer receives the first commands of a stream.
type nodeServer struct {
	clusterpb.UnimplementedNodeServer
}

// Append implements the service.
func (nodeServer) Append(s clusterpb.Node_AppendServer) error {
	if _, err := s.Recv(); err != nil {
		return err
	}
	return status.Error(codes.Unimplemented, "")
}

func (g *startGuardedPort) network(t *testing.T, node string) transport.Network {
	t.Helper()
	at := func(name string) string { return filepath.Join(g.dir, name) }
	n, err := transport.TLS(transport.TCP(), transport.TLSConfig{CAFile: at("ca.pem"), CertFile: at(node + ".pem"), KeyFile: at(node + ".key")})
	require.NoError(t, err)
	return n
}

func TestPeersAreServedByTheirCertificates(t *testing.T) {
	g := guard(t)
	const ok = "" // the call was allowed
	for _, node := range []struct{ name, inside, reads, readsAsEast, speaks, admits string }{
		{"us-east-3", ok, "it identifies node us-east-3 in region us-east, want a node in region eu-west", ok, ok, ok},
		{"us-east-2", ok, ok, ok, "it identifies node us-east-2 with no region, want node us-east-3 in region us-east", "want node us-east-3"},
		{
			"eu-west-1", "it identifies node eu-west-1 in region eu-west, want a node in region us-east", ok,
			"want a node in region us-east", "want a node in region us-east", "want a node in region us-east",
		},
		{
			"eu-west-2", "it identifies node eu-west-2 with no region, want a region or a current member of region us-east", ok,
			"a current member of region us-east", "a current member of region us-east", "a current member of region us-east",
		},
	} {
		t.Run(node.name, func(t *testing.T) {
			network := g.network(t, node.name)
			conn, err := rpc.Dial(network, g.address)
			require.NoError(t, err)
			defer conn.Close()
			check := func(want string, err error) {
				t.Helper()
				if want == ok {
					require.Equal(t, codes.Unimplemented, status.Code(err), err)
					return
				}
				require.ErrorContains(t, err, "region us-east: certificate rejected: it identifies node "+node.name)
				require.ErrorContains(t, err, want)
			}
			_, err = clusterpb.NewNodeClient(conn).Ask(t.Context(), &querypb.AskRequest{})
			check(node.inside, err)
			_, err = clusterpb.NewNodeClient(conn).Admit(t.Context(), &clusterpb.AdmitRequest{Node: "us-east-3"})
			check(node.admits, err)
			for region, want := range map[string]string{"eu-west": node.reads, "us-east": node.readsAsEast} {
				stream, err := linkpb.NewRegionClient(conn).Read(t.Context(), &linkpb.ReadRequest{Region: region})
				require.NoError(t, err)
				_, err = stream.Recv()
				check(want, err)
				_, err = linkpb.NewDetourClient(conn).Probe(t.Context(), &linkpb.ProbeRequest{Region: region})
				check(want, err)
				_, err = linkpb.NewRegionClient(conn).Reached(t.Context(), &linkpb.ReachedRequest{Region: region})
				check(want, err)
				_, err = linkpb.NewRegionClient(conn).Heard(t.Context(), &linkpb.HeardRequest{Region: region})
				check(want, err)
				_, err = linkpb.NewRegionClient(conn).Greet(t.Context(), &linkpb.GreetRequest{Region: region})
				check(want, err)
				envelope := &querypb.CallRequest{Region: region}
				check(want, conn.Invoke(t.Context(), "/parley.admin.v1.Admin/Call", envelope, &querypb.CallReply{}))
				tunnel, err := linkpb.NewDetourClient(conn).Tunnel(t.Context())
				require.NoError(t, err)
				require.NoError(t, tunnel.Send(&linkpb.TunnelRequest{Region: region, To: "ap-south"}))
				_, err = tunnel.Recv()
				check(want, err)
			}
			told, err := presencepb.NewPeopleClient(conn).Tell(t.Context())
			require.NoError(t, err)
			require.NoError(t, told.Send(&presencepb.TellRequest{Region: "us-east", Node: "us-east-3"}))
			_, err = told.Recv()
			check(node.speaks, err)

			voter := &raftLayer{window: openWindow, network: network, region: "us-east", bootstrappedAt: func() int64 { return 0 }, find: func(string) (string, error) { return g.address, nil }}
			raft, err := voter.Dial("us-east-1", transport.DialTimeout)
			require.NoError(t, err)
			defer raft.Close()
			if node.inside == ok {
				accepted, err := g.raft.Accept()
				require.NoError(t, err)
				require.NoError(t, accepted.Close())
				return
			}
			_, err = io.Copy(new(bytes.Buffer), raft)
			require.NoError(t, err, "it was closed, and nobody accepted it")
		})
	}
}

// A node whose certificate has the role edge can use the voters' shards. It cannot take part in Raft, bootstrap a
// log, change voters, or write events of other regions. Certificates of voters, and those without a role, allow all
// of that.
func TestOnlyVotersTakePartInTheLog(t *testing.T) {
	g := guard(t)
	require.NoError(t, certs.MakeFor(g.dir, "us-east", transport.RoleVoter, "us-east-5"))
	require.NoError(t, certs.MakeFor(g.dir, "us-east", transport.RoleEdge, "us-east-6"))
	for _, node := range []struct {
		name  string
		votes bool
	}{{"us-east-3", true}, {"us-east-5", true}, {"us-east-6", false}} {
		t.Run(node.name, func(t *testing.T) {
			conn, err := rpc.Dial(g.network(t, node.name), g.address)
			require.NoError(t, err)
			defer conn.Close()
			client := clusterpb.NewNodeClient(conn)
			write := func(d *clusterpb.AppendRequest) error {
				stream, err := client.Append(t.Context())
				require.NoError(t, err)
				require.NoError(t, stream.Send(d))
				_, err = stream.Recv()
				return err
			}
			call := func(_ any, err error) error { return err }
			for what, err := range map[string]error{
				"ask":         call(client.Ask(t.Context(), &querypb.AskRequest{})),
				"found":       call(client.Found(t.Context(), &clusterpb.FoundRequest{})),
				"voters":      call(client.Voters(t.Context(), &clusterpb.VotersRequest{})),
				"write draft": write(&clusterpb.AppendRequest{Commands: []*logpb.Command{{}}}),
			} {
				require.Equal(t, codes.Unimplemented, status.Code(err), "%s: %s: %v", node.name, what, err)
			}
			for what, err := range map[string]error{
				"admit":              call(client.Admit(t.Context(), &clusterpb.AdmitRequest{Node: node.name})),
				"found a log":        call(client.Found(t.Context(), &clusterpb.FoundRequest{Begin: true})),
				"add":                call(client.Voters(t.Context(), &clusterpb.VotersRequest{Add: "us-east-7"})),
				"remove":             call(client.Voters(t.Context(), &clusterpb.VotersRequest{Remove: "us-east-1"})),
				"upgrade":            call(client.Voters(t.Context(), &clusterpb.VotersRequest{Upgrade: true})),
				"confirm voters":     call(client.Voters(t.Context(), &clusterpb.VotersRequest{Committed: true})),
				"step":               call(client.Step(t.Context(), &clusterpb.StepRequest{})),
				"progress":           call(client.Progress(t.Context(), &clusterpb.ProgressRequest{})),
				"take others' words": write(&clusterpb.AppendRequest{Replicated: &logpb.ReplicationBatch{}}),
			} {
				if node.votes {
					require.Equal(t, codes.Unimplemented, status.Code(err), "%s: %s: %v", node.name, what, err)
					continue
				}
				require.Equal(t, codes.PermissionDenied, status.Code(err), "%s: %v", what, err)
				require.ErrorContains(t, err, "it gives node us-east-6 in region us-east the role edge, want voter")
			}

			l := &raftLayer{window: openWindow, network: g.network(t, node.name), region: "us-east", bootstrappedAt: func() int64 { return 0 }, find: func(string) (string, error) { return g.address, nil }}
			raft, err := l.Dial("us-east-1", transport.DialTimeout)
			require.NoError(t, err)
			defer raft.Close()
			if node.votes {
				accepted, err := g.raft.Accept()
				require.NoError(t, err)
				require.NoError(t, accepted.Close())
				return
			}
			_, err = io.Copy(new(bytes.Buffer), raft)
			require.NoError(t, err, "it was closed, and nobody accepted it")

			// A voter does not send its log to such a node either.
			edge, err := g.network(t, node.name).Listen(t.Context(), "127.0.0.1:0")
			require.NoError(t, err)
			defer edge.Close()
			l.network, l.find = g.network(t, "us-east-5"), func(string) (string, error) { return edge.Addr().String(), nil }
			_, err = l.Dial(hraft.ServerAddress(node.name), transport.DialTimeout)
			require.ErrorContains(t, err, "the role edge, want voter")
		})
	}
}

// The service is above this package, so its methods appear by name.
func TestAdminCallsBetweenNodesStayInTheRegion(t *testing.T) {
	access := Access{Region: "us-east", Logger: slog.New(slog.DiscardHandler)}
	edge := transport.Identity{Region: "us-east", Nodes: []string{"us-east-6"}, Role: transport.RoleEdge}
	abroad := transport.Identity{Region: "eu-west", Nodes: []string{"eu-west-1"}, Role: transport.RoleVoter}
	require.NoError(t, access.Check(edge, "/parley.admin.v1.Node/Capture", nil))
	require.Equal(t, codes.PermissionDenied, status.Code(access.Check(abroad, "/parley.admin.v1.Node/Capture", nil)))

	voter := transport.Identity{Region: "us-east", Nodes: []string{"us-east-5"}, Role: transport.RoleVoter}
	require.NoError(t, access.Check(voter, restartCall, nil))
	require.ErrorContains(t, access.Check(edge, restartCall, nil), "the role edge, want voter")
}

// A node does not communicate with another one whose certificate has a different name.
func TestDialledPeerMustProveItsName(t *testing.T) {
	g := guard(t)
	network := g.network(t, "us-east-3")
	for want, to := range map[string][2]string{
		"it identifies node us-east-1 in region us-east, want node us-east-2 in region us-east": {"us-east", "us-east-2"},
		"it identifies node us-east-1 in region us-east, want a node in region eu-west":         {"eu-west", ""},
	} {
		_, err := transport.Expect(network, to[0], to[1]).Dial(t.Context(), g.address)
		require.ErrorIs(t, err, transport.ErrIdentity)
		require.ErrorContains(t, err, want)
	}
	conn, err := transport.Expect(network, "us-east", "us-east-1").Dial(t.Context(), g.address)
	require.NoError(t, err)
	require.NoError(t, conn.Close())
}

// detourServer reads the first message of a tunnel, which Access checks.
type detourServer struct {
	linkpb.UnimplementedDetourServer
}

func (s detourServer) Tunnel(stream linkpb.Detour_TunnelServer) error {
	if _, err := stream.Recv(); err != nil {
		return err
	}
	return s.UnimplementedDetourServer.Tunnel(stream)
}
