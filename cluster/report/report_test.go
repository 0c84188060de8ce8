package report

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/commitlog"
)

// hangingNode is a node whose disk hangs until it is closed.
type hangingNode chan struct{}

func (b hangingNode) Ready() error {
	<-b
	return nil
}

func (hangingNode) Sessions() int { return 7 }

func TestTheReportDoesNotWaitForADiskThatHangs(t *testing.T) {
	ends := time.Now().Add(100*24*time.Hour + time.Hour).Truncate(time.Second).UTC()
	self := make(hangingNode)
	r := Register(grpc.NewServer(), "a", gossip.NewSolo(gossip.Node{Name: "a", Peer: "127.0.0.1:1"}))
	r.SetSources(Sources{
		Self: self, Shards: func() []*commitlog.Shard { return nil },
		Certificates: func() map[string]transport.Validity {
			return map[string]transport.Validity{"peer": {Start: ends.AddDate(-1, 0, 0), End: ends}}
		},
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	nodes := r.Region(ctx).Nodes
	require.Len(t, nodes, 1)
	require.False(t, nodes[0].Ready)
	require.Contains(t, nodes[0].Why, "timed out")

	close(self)
	nodes = r.Region(t.Context()).Nodes
	require.True(t, nodes[0].Ready, nodes[0].Why)
	require.Equal(t, 7, nodes[0].Sessions)
	require.Equal(t, []Certificate{{Setting: "peer.tls", Starts: ends.AddDate(-1, 0, 0), Ends: ends, Days: 100}}, nodes[0].Certificates)
}

// failingNode is a node that isn't ready.
type failingNode struct{ err error }

func (n failingNode) Ready() error { return n.err }

func (failingNode) Sessions() int { return 0 }

func TestStatusWithInvalidUTF8ReachesAnotherNode(t *testing.T) {
	const why = "open /data/caf\xe9: permission denied"
	listener, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	server := rpc.NewServer()
	defer server.Stop()
	members := gossip.NewSolo(gossip.Node{Name: "a", Peer: listener.Addr().String()})
	Register(server, "a", members).SetSources(Sources{
		Self: failingNode{errors.New(why)}, Shards: func() []*commitlog.Shard { return nil },
	})
	go func() { _ = server.Serve(listener) }() // ends with Stop
	conn, err := rpc.Dial(transport.TCP(), listener.Addr().String())
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close()) }()

	asker := Register(grpc.NewServer(), "b", members)
	asker.SetSources(Sources{Conn: func(string) (grpc.ClientConnInterface, error) { return conn, nil }})
	require.Equal(t, why, asker.Region(t.Context()).Nodes[0].Why)
}

func TestStrangerOnARetiredAddressIsNotListed(t *testing.T) {
	r := Register(grpc.NewServer(), "a", gossip.NewSolo(gossip.Node{Name: "a"}))
	shards := []Shard{{Voters: []Voter{{Name: "a"}, {Name: "b"}}}}
	nodes := r.addUnseen([]Node{{Name: "a"}}, shards, []string{"b", "retired"}, map[string]bool{})
	require.Len(t, nodes, 2)
	require.Equal(t, "b", nodes[1].Name)
	require.Contains(t, nodes[1].Why, "another deployment has its address: if it is still yours")
}
