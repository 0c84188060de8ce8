package cluster

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestNodeRefusesToStartBesideANodeThatIsTooOld(t *testing.T) {
	t.Parallel()
	logger := slog.New(slog.DiscardHandler)
	join := func(n gossip.Node, others ...string) *gossip.Members {
		n.Peer = "127.0.0.1:1"
		m, err := gossip.Start(gossip.Config{Region: "us-east", Listen: "127.0.0.1:0", Node: n, Join: others, Logger: logger})
		require.NoError(t, err)
		t.Cleanup(m.Close)
		return m
	}
	old := join(gossip.Node{Name: "a", Version: "v1.2.0", MaxEntryVersion: state.MinVersion - 1})
	port, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	dir := t.TempDir()

	_, err = Start(t.Context(), Config{
		Node:     "b",
		Members:  join(gossip.Node{Name: "b", MaxEntryVersion: state.Version}, old.Addr()),
		Network:  transport.TCP(),
		Listener: port,
		Server:   rpc.NewServer(),
		Voters:   []string{"a", "b"},
		Log:      commitlog.Config{Region: "us-east", Dir: dir, Shards: 1, Logger: logger},
		Logger:   logger,
	})
	require.ErrorIs(t, err, ErrTooOld)
	require.ErrorContains(t, err, "a is running an older release (v1.2.0)")
	require.False(t, commitlog.Exists(dir))
}

func TestLogIsConvertedOnlyBesideNodesAndRegionsThatCanFollow(t *testing.T) {
	for name, test := range map[string]struct {
		other   uint32 // the highest version that another node reads
		regions error
		want    string
	}{
		"all are upgraded":                    {state.Version, nil, ""},
		"the previous release, not finalized": {state.MinVersion, nil, "a is running an older release"},
		"another region":                      {state.Version, errors.New("region eu-west is too old"), "region eu-west"},
	} {
		t.Run(name, func(t *testing.T) {
			c := &Cluster{cfg: Config{
				Node:         "b",
				Members:      gossip.NewFixed(gossip.Node{Name: "a", MaxEntryVersion: test.other}),
				CheckRegions: func(context.Context) error { return test.regions },
			}}

			if err := c.checkConversion(t.Context()); test.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorIs(t, err, ErrTooOld)
				require.ErrorContains(t, err, test.want)
			}
		})
	}
}
