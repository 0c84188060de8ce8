package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog"
)

func TestAWrongClockIsShownAtItsNode(t *testing.T) {
	second := clock.Offset{Ahead: time.Second, Uncertainty: time.Millisecond}
	back := clock.Offset{Ahead: -time.Second, Uncertainty: time.Millisecond}
	for name, c := range map[string]struct {
		ahead map[string]clock.Offset // of the clock on node a
		want  [3]float64
	}{
		"of another node":        {map[string]clock.Offset{"a": {}, "b": {}, "c": second}, [3]float64{0, 0, 1000}},
		"of the node asked":      {map[string]clock.Offset{"a": {}, "b": back, "c": back}, [3]float64{999, -1, -1}},
		"of one of two: no more": {map[string]clock.Offset{"a": {}, "b": second}, [3]float64{0, 1000, 0}},
	} {
		nodes := []Node{{Name: "a"}, {Name: "b"}, {Name: "c"}}
		setClocks(nodes, c.ahead, "a")
		for i, n := range nodes {
			if _, known := c.ahead[n.Name]; !known {
				require.Nil(t, n.Clock, name)
				continue
			}
			require.InDelta(t, c.want[i], n.Clock.AheadMS, 0.001, "%s: %s", name, n.Name)
		}
	}
}

func TestTheMostCompleteLogHasTheGreatestLastEntry(t *testing.T) {
	told := make(map[string]*reportpb.Node)
	tell := func(name, leader string, term, index uint64) {
		told[name] = &reportpb.Node{Shards: []*reportpb.Shard{{Leader: leader, Applied: 7, LastTerm: term, LastIndex: index}}}
	}
	tell("a", "", 2, 90)
	tell("b", "", 3, 80)
	tell("c", "", 3, 79)
	require.Equal(t, []string{"b"}, shardsOf(told)[0].MostComplete)
	tell("c", "", 3, 80)
	require.Equal(t, []string{"b", "c"}, shardsOf(told)[0].MostComplete)
	for _, name := range []string{"a", "b", "c"} {
		tell(name, "", 0, 0)
	}
	require.Empty(t, shardsOf(told)[0].MostComplete, "earlier versions do not report it")
	for _, name := range []string{"a", "b", "c"} {
		tell(name, "a", 3, 80)
	}
	require.Empty(t, shardsOf(told)[0].MostComplete, "there is a leader")
}

func TestShardsKeepTheirNumbersWhenNodesHoldSome(t *testing.T) {
	log := regiontest.OpenLog(t, commitlog.Config{Node: "a", Shards: 3})
	sources := Sources{
		Self:         idleNode{},
		Shards:       func() []*commitlog.Shard { return log.Shards()[1:2] },
		SlowPercent:  func() int { return 0 },
		Certificates: func() map[string]transport.Validity { return nil },
	}
	told := sources.status(t.Context())
	require.NotNil(t, told.GetDisk())

	shards := shardsOf(map[string]*reportpb.Node{"a": told})
	require.Len(t, shards, 3)
	require.Equal(t, Shard{Number: 0, Voters: []Voter{}}, shards[0])
	require.Equal(t, "a", shards[1].Leader)
	require.Equal(t, Shard{Number: 2, Voters: []Voter{}}, shards[2])

	joining := &reportpb.Shard{Voters: []string{"a", "b"}, Format: &reportpb.Format{InUse: 4}}
	shards = shardsOf(map[string]*reportpb.Node{"a": told, "b": {Shards: []*reportpb.Shard{joining}}})
	require.Nil(t, shards[0].Voters[0].Behind, "a has no copy")
}

type idleNode struct{}

func (idleNode) Ready() error  { return nil }
func (idleNode) Sessions() int { return 0 }
