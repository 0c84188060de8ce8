package node

import (
	"bytes"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestRegionsProbeEachOtherAndSayWhyNot(t *testing.T) {
	t.Parallel()
	nodes, opts := make(map[string]*Node), quiet
	opts.Dev.MeasureInterval, opts.Dev.SegmentBytes = 200*time.Millisecond, 256<<10
	for name, secret := range map[string]string{"prober": "s", "target": "s", "stranger": "x"} {
		cfg := testConfig(t)
		cfg.Region, cfg.Search, cfg.Links, cfg.Probes.Every = name, false, make(map[string][]string), 0
		require.NoError(t, os.WriteFile(cfg.Auth.Keys[0].SecretFile, bytes.Repeat([]byte(secret), 32), 0o600))
		n, err := New(t.Context(), cfg, opts)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, n.Close()) })
		nodes[name] = n
	}
	prober, target := nodes["prober"], nodes["target"]
	prober.cfg.Probes.Every = 200 * time.Millisecond
	for _, n := range nodes {
		for name, other := range nodes {
			if other != n {
				n.cfg.Links[name] = []string{other.listeners.Peer.Addr().String()}
			}
		}
	}
	api := admin.Client{URL: "http://" + prober.listeners.Admin.Addr().String()}
	for _, n := range nodes {
		require.NoError(t, n.Start(t.Context()))
	}
	stored := func(n *Node) (all []slo.Aggregate) {
		sum := slo.NewSum()
		err := n.latency.ReadMeasurements(t.Context(), nil, 0, func(part *logpb.Measurements) error {
			for _, m := range part.GetMinutes() {
				assert.NoError(t, sum.Add(m))
			}
			return nil
		})
		if err != nil {
			t.Error(err) // not require: Eventually calls this on another goroutine
		}
		return sum.Aggregates()
	}
	waitFor := func(what string, matches func(slo.Aggregate) bool) {
		require.Eventually(t, func() bool {
			for _, a := range stored(prober) {
				if a.From == "target" && a.What == slo.Probe && matches(a) {
					return true
				}
			}
			return false
		}, time.Minute, 100*time.Millisecond, what)
	}

	waitFor("a successful probe", func(a slo.Aggregate) bool { return a.Times.GetCount() > 1 })
	for _, a := range stored(prober) {
		require.Equal(t, "prober", a.To, "the database has no column that tells others apart")
	}
	for _, a := range stored(target) {
		require.NotContains(t, []string{slo.Connect, slo.Send, slo.Delivery}, a.What, "probes are not traffic")
	}
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		s, err := api.Status(t.Context())
		require.NoError(c, err)
		want := status.Problem{Where: "stranger", What: "not probed: " + slo.SkipReason(slo.ProbeRejected)}
		require.Contains(c, status.Problems(&s), want)
	}, time.Minute, 100*time.Millisecond)

	if slowtest.Enabled("check-slo") { // a probe retries for 5 s before it fails
		target.http.stopAcceptingClients() // its commit log and its links still work
		waitFor("a failed probe", func(a slo.Aggregate) bool { return a.Bad > 0 })
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			s, err := api.Status(t.Context())
			require.NoError(c, err)
			require.Contains(c, s.Nodes[0].FailingProbes, "target")
		}, time.Minute, 100*time.Millisecond)
	}
}
