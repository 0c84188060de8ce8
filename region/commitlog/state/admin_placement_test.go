package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func placementCommand(revision uint64) *logpb.Command {
	return &logpb.Command{SetPlacement: &logpb.Placement{
		Revision: revision,
		Replicas: 3,
		Voters:   []*logpb.PoolVoter{{Name: "a"}, {Name: "b"}, {Name: "c"}},
		Shards:   []*logpb.PlacedShard{{Voters: []string{"a", "b"}, Leader: "a"}},
		Move:     &logpb.ReplicaMove{To: "c"},
	}}
}

func TestPlacementIsReplacedInOrderUntilTheNextBootstrap(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	set := func(revision uint64) *coded.Error {
		return aa.apply(&logpb.Entry{Commands: []*logpb.Command{placementCommand(revision)}})[0].Refusal
	}
	stored := func() *logpb.Placement {
		table, err := aa.Placement()
		require.NoError(t, err)
		return table
	}
	require.Nil(t, stored())
	require.Nil(t, set(1))
	require.Equal(t, coded.Conflict, set(1).Code)
	require.Equal(t, coded.Conflict, set(3).Code)
	require.Nil(t, set(2))
	require.EqualValues(t, 2, stored().GetRevision())

	aa.save()
	aa.lose(0)
	require.Nil(t, stored(), "a recovered log has other voters")
	require.Nil(t, set(1))
	require.Equal(t, "aa.2", stored().GetOrigin())

	aa.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: "aa.3", Shard: 1, Shards: 2}})
	require.ErrorContains(t, set(1), "want shard 0")
}

func TestInvalidPlacementIsRejected(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	for want, spoil := range map[string]func(*logpb.Placement){
		"replicas: 2":     func(p *logpb.Placement) { p.Replicas = 2 },
		"voters: 257":     func(p *logpb.Placement) { p.Voters = make([]*logpb.PoolVoter, 257) },
		"up to 63 bytes":  func(p *logpb.Placement) { p.Voters[0].Zone = string(make([]byte, 64)) },
		`voters: "a"`:     func(p *logpb.Placement) { p.Voters[1].Name = "a" },
		"shards: 0":       func(p *logpb.Placement) { p.Shards = nil },
		"voters: missing": func(p *logpb.Placement) { p.Shards[0].Voters = nil },
		`voters: "x"`:     func(p *logpb.Placement) { p.Shards[0].Voters[1] = "x" },
		`leader: "c"`:     func(p *logpb.Placement) { p.Shards[0].Leader = "c" },
		"move: shard 1":   func(p *logpb.Placement) { p.Move.Shard = 1 },
		`from "x"`:        func(p *logpb.Placement) { p.Move.From = "x" },
		`from "" to ""`:   func(p *logpb.Placement) { p.Move.To = "" },
	} {
		cmd := placementCommand(1)
		spoil(cmd.GetSetPlacement())
		refusal := rs.at("aa").apply(&logpb.Entry{Commands: []*logpb.Command{cmd}})[0].Refusal
		require.NotNil(t, refusal, want)
		require.ErrorContains(t, refusal, want)
	}
}
