package link

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// versionedRegion is eu-west with an entry version. Its log is new to each reader.
type versionedRegion struct {
	linkpb.UnimplementedRegionServer

	version  atomic.Uint32
	compared atomic.Bool // a reader has begun to copy its state
}

func (r *versionedRegion) Greet(context.Context, *linkpb.GreetRequest) (*linkpb.GreetReply, error) {
	return &linkpb.GreetReply{Region: eu, Version: r.version.Load()}, nil
}

func (*versionedRegion) Read(_ *linkpb.ReadRequest, stream grpc.ServerStreamingServer[linkpb.Rows]) error {
	return stream.Send(&linkpb.Rows{Origin: eu + ".1"})
}

func (r *versionedRegion) Compare(*linkpb.CompareRequest, grpc.ServerStreamingServer[linkpb.ReconcileBatch]) error {
	r.compared.Store(true)
	return nil
}

// startVersionedRegion returns the region, and a configuration that links it and ap-south, which is down.
func startVersionedRegion(t *testing.T, version uint32) (*versionedRegion, Config) {
	r, network := &versionedRegion{}, transporttest.NewMemory()
	r.version.Store(version)
	listener, err := network.Listen(t.Context(), eu+":1")
	require.NoError(t, err)

	server := rpc.NewServer()
	linkpb.RegisterRegionServer(server, r)
	go func() { _ = server.Serve(listener) }() // ends with Stop
	t.Cleanup(server.Stop)

	addresses := map[string][]string{eu: {eu + ":1"}, ap: {ap + ":1"}}
	return r, Config{Peers: addresses, Network: network, Logger: slog.New(slog.DiscardHandler)}
}

func TestCheckVersionsFindsOnlyARegionThatAnswersAndIsTooOld(t *testing.T) {
	for version, isTooOld := range map[uint32]bool{0: true, state.MinVersion - 1: true, state.MinVersion: false} {
		clocktest.Bubble(t, func(t *testing.T) {
			_, cfg := startVersionedRegion(t, version)
			if err := CheckVersions(t.Context(), cfg); isTooOld {
				require.ErrorContains(t, err, "region eu-west is too old")
			} else {
				require.NoError(t, err)
			}
		})
	}
}

func TestTooOldRegionIsOnlyGreetedUntilItIsUpgraded(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		old, cfg := startVersionedRegion(t, state.MinVersion-1)
		log := regiontest.OpenLog(t, commitlog.Config{Region: us, Shards: 1})
		links, err := New(cfg)
		require.NoError(t, err)
		defer func() { require.NoError(t, links.Close()) }()
		links.Follow(region.New(us, log.Set, links), log.Leads)

		time.Sleep(time.Minute) // virtual time
		conn, err := links.Conn(eu)
		require.NoError(t, err)
		_, err = linkpb.NewRegionClient(conn).Greet(t.Context(), &linkpb.GreetRequest{})
		require.ErrorIs(t, err, shard.ErrUnavailable)
		require.False(t, old.compared.Load())
		require.ErrorContains(t, links.Statuses(t.Context())[1].Err, "region eu-west is too old")
		require.ErrorContains(t, links.Unreachable(t.Context())[eu], "is too old")
		require.Zero(t, links.Info(eu).SilentSince, "its standby would take over")

		old.version.Store(state.MinVersion)
		time.Sleep(time.Minute) // virtual time
		_, err = linkpb.NewRegionClient(conn).Greet(t.Context(), &linkpb.GreetRequest{})
		require.NoError(t, err)
		require.True(t, old.compared.Load())
	})
}
