package request

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/cluster/presence"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/transport/rpc"
)

func TestSessionsOfOneUserDoNotConfirmEachOthersWaits(t *testing.T) {
	registry := prometheus.NewRegistry()
	node := &Node{Latency: latency.New(rpc.NewServer(), latency.Config{Region: "us-east", Metrics: registry})}
	report := func(user string) (counted uint64) {
		s := &Session{Node: node, Recipient: sendqueue.Recipient{User: user}}
		s.Status = new(presence.Tracker).NewObserver(nil)
		_, err := ping(t.Context(), s, &wire.Ping{ID: 1, Waits: []wire.Wait{{MS: 40_000}}})
		require.NoError(t, err)
		families, err := registry.Gather()
		require.NoError(t, err)
		for _, f := range families {
			if f.GetName() == "parley_client_wait_seconds" {
				counted = f.GetMetric()[0].GetHistogram().GetSampleCount()
			}
		}
		return counted
	}
	require.Equal(t, []uint64{0, 0, 2}, []uint64{report("ann"), report("ann"), report("ben")})
}
