package cluster

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/event"
)

func TestNodeWithoutALogChoosesItsSide(t *testing.T) {
	t.Parallel()
	const old, recovered = 1000, 2000
	origin := event.NewOrigin("us-east", time.UnixMilli(old))
	var (
		waiting = gossip.Node{Name: "a", FirstOrigin: origin, BootstrappedAt: old}
		serving = gossip.Node{Name: "a", FirstOrigin: origin, BootstrappedAt: old, Outlived: recovered}
		spare   = gossip.Node{Name: "spare", FirstOrigin: origin, BootstrappedAt: recovered}
		emptied = gossip.Node{Name: "spare", Follows: old}
	)
	before := savedSide{Log: old, ServedAt: recovered - 1, Voters: []string{"a"}}
	since := savedSide{Log: old, ServedAt: recovered + 1, Voters: []string{"a"}}
	met := savedSide{Log: old, Outlived: recovered, Voters: []string{"a"}}
	withSpare := savedSide{Log: recovered, ServedAt: recovered + 1, Voters: []string{"spare"}}
	for _, x := range []struct {
		name  string
		own   savedSide
		nodes []gossip.Node
		want  int64
	}{
		{"new, beside a log that will give way", savedSide{}, []gossip.Node{waiting, spare}, recovered},
		{"new, beside a log that has outlived the recovery", savedSide{}, []gossip.Node{serving, spare}, old},
		{"last served before the recovery", before, []gossip.Node{spare}, recovered},
		{"its voter has yet to decide", before, []gossip.Node{waiting, spare}, old},
		{"its voter is starting", before, []gossip.Node{{Name: "a", Voter: true}, spare}, old},
		{"has served since, and its voters are down", since, []gossip.Node{spare}, old},
		{"has met the recovery, and its voters are down", met, []gossip.Node{spare}, old},
		{"its voter is down", withSpare, []gossip.Node{serving}, recovered},
		{"its voter was emptied", withSpare, []gossip.Node{serving, emptied}, old},
		{"alone", since, nil, old},
	} {
		s := side{savedSide: x.own}
		s.follow(x.nodes)
		require.Equal(t, x.want, s.Log, x.name)
	}
}

// The edge node starts before any log exists, and finds the leaders long before its first check.
func TestNodeHasASideBeforeItServes(t *testing.T) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		r := newLinkedNodes(t, link, "a", "b", "c")
		r.configure = func(cfg *Config) {
			if cfg.Node == "edge" {
				cfg.ManageInterval = 10 * time.Second
			}
		}

		r.start("edge", "a", "b", "c")

		edge, _ := r.found["edge"].Find("edge")
		require.Equal(t, r.all["a"].logID().BootstrappedAt, edge.Side())
	})
}
