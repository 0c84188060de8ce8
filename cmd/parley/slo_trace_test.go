package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo/sloreport"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// adminWithTraces returns the URL of an admin listener with two traces in eu-west. ap-south does not respond.
func adminWithTraces(t *testing.T) string {
	start := time.Date(2026, 3, 14, 22, 0, 0, 0, time.UTC)
	minute := &logpb.Minute{Minute: start.Unix() / 60, Exemplars: []*logpb.Exemplar{{
		From: "us-east", To: "eu-west", Total: 300_000, Leader: "eu-west-1",
		Trace: &logpb.DeliveryTrace{
			AcceptedAt: start.Add(12 * time.Second).UnixMicro(), Commit: 20_000, Link: 160_000, Write: 2000, Skew: 400,
			AcceptedBy: "us-east-3", Leader: "us-east-1", Source: "us-east-2", Via: "ap-south",
		},
		Nodes: []*logpb.NodeDelivery{{Node: "eu-west-3", After: 300_000}, {Node: "eu-west-1", After: 183_000}},
	}, {
		From: "eu-west", To: "eu-west", Total: 12_000_000, Unfinished: true, WaitingNodes: []string{"eu-west-2"},
		Trace: &logpb.DeliveryTrace{AcceptedAt: start.Add(40 * time.Second).UnixMicro(), Commit: 1000},
	}}}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for _, p := range []*latencypb.RecordPart{
			{Region: "us-east"},
			{Region: "eu-west", Measured: &logpb.Measurements{Minutes: []*logpb.Minute{minute}}},
			{Region: "ap-south", Missing: "no node responds"},
		} {
			_, _ = protodelim.MarshalTo(w, p)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func TestSLOTraceListsAndDrawsSlowDeliveries(t *testing.T) {
	admin := adminWithTraces(t)
	trace := func(args ...string) parleytest.Result {
		return parley(t, append([]string{"slo", "trace", "--admin", admin}, args...)...)
	}
	list := func(args ...string) []sloreport.Trace {
		got := trace(append(args, "--since", "2026-03-14T22:00:00Z", "--json")...)
		var found sloreport.TraceList
		require.NoError(t, json.Unmarshal([]byte(got.Out), &found), got.Errors)
		return found.Traces
	}
	all := list()
	require.Len(t, all, 2)
	require.Equal(t, all[:1], list("--limit", "1"))
	require.Equal(t, all[1:], list("--from", "us-east", "--to", "eu-west"))
	require.Equal(t, all[1:], list("--until", "2026-03-14T22:00:30Z"))
	require.Empty(t, list("--to", "us-east"))

	got := trace("--since", "2026-03-14T22:00:30Z")
	require.Contains(t, got.Out, "2026-03-14 22:00:40   eu-west   eu-west   over 12 s   delivery (eu-west-2)\n")
	require.NotContains(t, got.Out, "us-east")
	require.Contains(t, got.Errors, "warning: traces of deliveries in ap-south are missing: no node responds\n")

	require.Equal(t, parleytest.Result{Out: `Trace 69b5da6c9a8ef475: us-east to eu-west in 300 ms (clock uncertainty: 0.4 ms)
Accepted at 2026-03-14 22:00:12.000 UTC by us-east-3

STAGE           NODE                                  START    DURATION   TIMELINE
commit          us-east-1                             0 ms     20 ms      ██····························
link            us-east-2 to eu-west-1 via ap-south   20 ms    160 ms     ··████████████████············
remote commit   eu-west-1                             180 ms   2 ms       ··················█···········
delivery        eu-west-1                             182 ms   1 ms       ··················█···········
delivery        eu-west-3                             182 ms   118 ms     ··················████████████
`}, trace("69b5da6c9a8ef475"))

	got = trace("69b5da6c00000000")
	require.Equal(t, exitFailed, got.Code)
	require.Contains(t, got.Errors, "not found")
	for _, wrong := range [][]string{
		{"69b5"}, {all[0].ID, "--to", "eu-west"}, {"--since", "yesterday"}, {"--until", "2d"}, {"--limit", "0"},
		{"--from", "mars"},
	} {
		got := trace(wrong...)
		require.Equal(t, exitUsage, got.Code, wrong)
		require.Contains(t, got.Errors, ": want ", wrong)
	}
}

func TestSLOCheckExplainsPrices(t *testing.T) {
	file := filepath.Join(t.TempDir(), "slo.yaml")
	prices := "    price_per_gb: { from: { ap-south: 0.086 }, pairs: { us-east: { eu-west: 0.01 } } }\n    one_way:\n"
	content := bytes.Replace(config.SLO(), []byte("    one_way:\n"), []byte(prices), 1)
	require.NoError(t, os.WriteFile(file, content, 0o600))
	require.Contains(t, strings.Join(strings.Fields(parley(t, "slo", "check", file).Out), " "),
		"us-east eu-west 0.01 USD ap-south any region 0.086 USD any region any region none")
}
