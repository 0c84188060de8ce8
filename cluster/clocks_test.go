package cluster

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const year = 365 * 24 * time.Hour

// eventually waits until a condition holds. The limit is much longer than necessary.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	require.Eventually(t, holds, time.Minute, 5*time.Millisecond, what)
}

// leads returns the number of shards that a node leads.
func (r *nodes) leads(node string) (n int) {
	for _, s := range r.all[node].LocalShards() {
		if _, err := s.Leader(); err == nil {
			n++
		}
	}
	return n
}

func TestANodeWhoseClockIsFarFromTheMajoritysLeadsNothingUntilItIsRight(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a", "b", "c")
	eventually(t, "each node leads a shard", func() bool { return r.leads("a") == 1 && r.leads("b") == 1 && r.leads("c") == 1 })
	r.say("a", 1)
	r.clock["a"].Step(year)
	r.say("a", 20)
	eventually(t, "its clock is found wrong", func() bool { return r.all["a"].CheckHealth() != nil })
	require.Regexp(t, "^the clock on node a is 87[56][0-9]h.* ahead of the majority:", r.all["a"].CheckHealth().Error())
	eventually(t, "others lead", func() bool { return r.leads("a") == 0 && r.leads("b")+r.leads("c") == 3 })
	r.say("a", 1)
	require.NoError(t, r.all["b"].CheckHealth())
	require.NoError(t, r.all["c"].CheckHealth())
	offset, known := r.all["a"].ClockOffset()
	require.True(t, known)
	require.InDelta(t, year, offset, float64(time.Minute))

	r.clock["a"].Step(-year)
	eventually(t, "its clock is found right", func() bool { return r.all["a"].CheckHealth() == nil })
	eventually(t, "it leads again", func() bool { return r.leads("a") == 1 })
	r.say("a", 1)
	for _, room := range r.rooms {
		page, err := r.all["b"].Shards()[room.Shard(3)].Page(t.Context(), room, state.Query{Limit: 100})
		require.NoError(t, err)
		for _, e := range page.Events {
			require.Less(t, time.Until(time.UnixMilli(e.Stamp.TS)), time.Minute, "the wrong clock has stamped %s", e.Text)
		}
	}
}

// A clock whose offset is close to the limit does not alternate between right and wrong.
func TestAClockAtTheLimitDoesNotFlap(t *testing.T) {
	t.Parallel()
	var own clock.Settable
	c := startSoloRegion(t, own.Now)
	regions := func(context.Context) []clock.Offset {
		ahead := -own.Now().Round(0).Sub(time.Now().Round(0))
		return []clock.Offset{{Ahead: ahead}, {Ahead: ahead}}
	}
	c.UseRegionClocks(t.Context(), regions)
	own.Step(time.Second)
	eventually(t, "it is found wrong", func() bool { return c.CheckHealth() != nil })
	own.Step(-550 * time.Millisecond)
	c.UseRegionClocks(t.Context(), regions)
	require.Error(t, c.CheckHealth(), "450 ms are too near to the limit")
	own.Step(-200 * time.Millisecond)
	eventually(t, "it is found right", func() bool { return c.CheckHealth() == nil })
}

func TestAWrongClockIsFoundBeforeARegionOfOneNodeServesClients(t *testing.T) {
	t.Parallel()
	var own clock.Settable
	own.Step(year)
	c := startSoloRegion(t, own.Now)
	for range 10 {
		c.UseRegionClocks(t.Context(), func(context.Context) []clock.Offset { return []clock.Offset{{Ahead: -year}, {Ahead: -year}} })
		require.Error(t, c.ClockError())
		c.UseRegionClocks(t.Context(), func(context.Context) []clock.Offset { return []clock.Offset{{}, {}} })
		require.NoError(t, c.ClockError())
	}
}

// startSoloRegion starts a region with one node.
func startSoloRegion(t *testing.T, now func() time.Time) *Cluster {
	logger := slog.New(slog.DiscardHandler)
	port, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	c, err := Start(t.Context(), Config{
		Node: "a", Members: gossip.NewSolo(gossip.Node{Name: "a"}), Network: transport.TCP(), Listener: port, Server: rpc.NewServer(), Voters: []string{"a"},
		Log:            commitlog.Config{Region: "us-east", Dir: t.TempDir(), Shards: 1, SegmentBytes: 1 << 20, Now: now, Logger: logger},
		ManageInterval: 10 * time.Millisecond, Logger: logger,
	})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, c.Close()) })
	return c
}

func TestARegionOfOneNodeGoesByTheClocksOfTheOtherRegions(t *testing.T) {
	t.Parallel()
	var own clock.Settable
	c := startSoloRegion(t, own.Now)
	leads := func() bool {
		_, err := c.LocalShards()[0].Leader()
		return err == nil
	}
	regions := func(others int) RegionClocksFunc { // regions with the right time
		return func(context.Context) []clock.Offset {
			all := make([]clock.Offset, others)
			for i := range all {
				all[i].Ahead = time.Until(own.Now().Round(0)) * -1
			}
			return all
		}
	}
	stamped := func() time.Time {
		room := event.NewRoom()
		r, err := c.Shards()[0].AppendSync(t.Context(), &logpb.Command{CreateConversation: &logpb.ConversationChange{
			Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: logpb.FromMembers([]event.Member{{User: "ann", Home: "us-east", Role: event.RoleOwner}}),
		}})
		require.NoError(t, err)
		require.Nil(t, r.Refusal)
		return time.UnixMilli(r.Stamp.TS)
	}
	c.UseRegionClocks(t.Context(), regions(2))
	require.NoError(t, c.CheckHealth())
	own.Step(year)
	eventually(t, "it gives up leadership", func() bool { return c.CheckHealth() != nil && !leads() })
	c.UseRegionClocks(t.Context(), regions(0)) // no region can be reached
	require.Error(t, c.CheckHealth(), "the last verdict stands")
	own.Step(-year)
	eventually(t, "it leads again", func() bool { return c.CheckHealth() == nil && leads() })

	// One other region and this one are not a majority: it is unknown which one is right.
	c.UseRegionClocks(t.Context(), regions(1))
	own.Step(year)
	c.UseRegionClocks(t.Context(), regions(1))
	require.NoError(t, c.CheckHealth())
	require.Less(t, time.Until(stamped()), time.Minute, "it goes on with the time that it had")
}
