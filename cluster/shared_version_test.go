package cluster

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// A node writes only versions that all voters can read.
func TestSharedVersionIsWhatAllVotersRead(t *testing.T) {
	there := func(n gossip.Node) *Cluster { return &Cluster{cfg: Config{Members: gossip.NewSolo(n)}} }
	a, b := commitlog.Voter{Name: "a", Votes: true}, commitlog.Voter{Name: "b", Votes: true}
	m := &voterManager{cluster: there(gossip.Node{Name: "a", MaxEntryVersion: state.Version}), maxEntryVersions: make(map[string]uint32)}
	require.Equal(t, uint32(state.MinVersion), m.sharedVersionOf(nil), "it was not told yet who votes")
	require.Equal(t, uint32(state.Version), m.sharedVersionOf([]commitlog.Voter{a}))
	require.Equal(t, uint32(state.MinVersion), m.sharedVersionOf([]commitlog.Voter{a, b}), "b was not heard of yet")
	m.cluster = there(gossip.Node{Name: "b", MaxEntryVersion: state.Version})
	require.Equal(t, uint32(state.Version), m.sharedVersionOf([]commitlog.Voter{a, b}), "a is away, and reads what it read")
	m.cluster = there(gossip.Node{Name: "a", MaxEntryVersion: state.MinVersion})
	require.Equal(t, uint32(state.MinVersion), m.sharedVersionOf([]commitlog.Voter{a, b}), "a is back with an older program")
}

// A new region would otherwise refuse the newest features to its first clients.
func TestNewRegionUsesTheNewestVersionBeforeItsFirstCheck(t *testing.T) {
	t.Parallel()
	r := newNodes(t, "a", "b", "c")
	r.configure = func(cfg *Config) { cfg.ManageInterval = 1_000 * time.Hour }
	r.start(r.first...)

	for name, c := range r.all {
		eventually(t, name+" knows the version of every voter", func() bool { return c.SharedVersion() == state.Version })
	}
}
