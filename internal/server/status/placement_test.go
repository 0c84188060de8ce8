package status

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

// placed returns the status that node a reports for a region of the voters a to f. Each argument lists a shard's
// voters, each with an optional sign: ? is down, + has no vote, < is far behind.
func placed(shards ...string) *admin.Status {
	s := &admin.Status{Asked: "a", Region: report.Region{Placement: &report.Placement{Replicas: 3}}}
	for _, name := range strings.Split("abcdef", "") {
		noVote := strings.Contains(strings.Join(shards, " "), name+"+")
		s.Nodes = append(s.Nodes, report.Node{Name: name, Ready: true, NoVote: noVote})
		s.Placement.Voters = append(s.Placement.Voters, report.PoolVoter{Name: name})
	}
	for number, voters := range shards {
		shard := report.Shard{Number: number, Leader: voters[:1]}
		for text := range strings.FieldsSeq(voters) {
			behind := map[string]*uint64{"": new(uint64), "+": new(uint64(5000)), "<": new(uint64(maxLag + 1))}
			shard.Voters = append(shard.Voters,
				report.Voter{Name: text[:1], Behind: behind[text[1:]], NoVote: text[1:] == "+"})
		}
		s.Shards = append(s.Shards, shard)
	}
	return s
}

func TestGatePassesOnlyIfAnyVoterMayStop(t *testing.T) {
	moving := placed("b c d a+", "b e f")
	moving.Placement.Move = &report.Move{From: "d", To: "a"}
	leaderless := placed("a b c", "d e f")
	leaderless.Shards[1].Leader = ""
	for name, test := range map[string]struct {
		status     *admin.Status
		isCaughtUp bool
		want       string
	}{
		"healthy":                    {placed("a b c", "d e f"), true, ""},
		"no shards on this node":     {placed("d e f"), true, ""},
		"the only voter":             {placed("a"), true, ""},
		"another is the only voter":  {placed("b"), true, "it has 1 of 3 replicas"},
		"receiving a shard":          {moving, true, ""},
		"five replicas, one down":    {placed("a b c d e?"), true, ""},
		"another shard's voter down": {placed("a b c", "d e f?"), true, "shard 1 would lose its majority"},
		"another voter behind":       {placed("a b c<"), true, "waiting for c"},
		"another voter lost its log": {placed("a b c+"), true, "waiting for c"},
		"a replica is missing":       {placed("a b"), true, "it has 2 of 3 replicas"},
		"no leader":                  {leaderless, true, "shard 1 has no leader"},
		"this node behind":           {placed("a< b c d e"), false, "a is 101 entries behind on shard 0"},
		"this node lost its log":     {placed("b c d e a+"), false, "a cannot vote on shard 0"},
	} {
		require.Equal(t, test.isCaughtUp, CheckCaughtUp(test.status) == nil, name)
		if err := CheckGate(test.status); test.want == "" {
			require.NoError(t, err, name)
		} else {
			require.ErrorContains(t, err, test.want, name)
		}
	}
}

func TestGateClosesWithoutPlacementToo(t *testing.T) {
	for voters, want := range map[string]string{
		"a":           "",
		"b":           "",
		"a b c":       "",
		"a b c d e?":  "",
		"a b c?":      "waiting for c",
		"a b c<":      "waiting for c",
		"a b c+":      "waiting for c",
		"a b c d? e?": "waiting for d, e",
		"a b":         "it has only 2 voters",
	} {
		s := placed(voters)
		s.Placement = nil
		require.NoError(t, CheckAvailable(s), "the startup probe, with %s", voters)
		if want == "" {
			require.NoError(t, CheckGate(s), voters)
		} else {
			require.ErrorContains(t, CheckGate(s), want, voters)
		}
	}
}

func TestGateClosesOnlyOnTheNodeThatCannotStoreFiles(t *testing.T) {
	s := placed("a b c")
	s.Nodes[1].FilesProblem = "read-only file system"
	require.NoError(t, CheckGate(s))
	require.Equal(t, []Problem{{"b", "cannot store files: read-only file system"}}, Problems(s))
	s.Asked = "b"
	require.EqualError(t, CheckGate(s), "b cannot store files: read-only file system")
	require.NoError(t, CheckRestartable(s))
	s.Placement, s.Nodes[2].Ready = nil, false
	require.ErrorContains(t, CheckGate(s), "waiting for c", "no restart is advised now")
}

func TestPlacedRegionReportsOnlyMissingReplicas(t *testing.T) {
	require.Empty(t, Problems(placed("a b c", "d e f", "a b d c+")))

	s := placed("a b c?", "d e f", "a c? d", "a b e+", "a")
	s.Placement.Voters[5] = report.PoolVoter{Name: "f", Leaving: true, Shards: 1}
	require.Equal(t, []Problem{
		{"shard 4", "under-replicated: 1 of 3 replicas is up. " +
			"Start a voter that is down, or add one with parley admin voters --add"},
		{"shards", "0, 2 are under-replicated: 2 of 3 replicas are up. Start c. " +
			"A voter that stays down is replaced after log.replace_after, or by parley admin voters --remove"},
		{"shard 3", "under-replicated: 2 of 3 replicas are up. Wait for e to catch up"},
		{"f", "cannot leave: each of its shards needs a majority, and another voter that is up and has disk space. " +
			"Start or add a voter"},
	}, Problems(s))
}

func TestSearchIndexMayWaitForAShardThatIsBeingCopied(t *testing.T) {
	s := placed("a b c d+")
	s.Nodes[3].Search = &report.Search{Why: "this voter is waiting for its copy of the commit log"}
	s.Placement.Move = &report.Move{From: "a", To: "d", Stage: "copy"}
	require.Empty(t, Problems(s))
	s.Placement.Move.Stage = "index"
	require.Len(t, Problems(s), 1)
}

func TestStatusShowsThePlacement(t *testing.T) {
	s := placed("a b c d+")
	s.Placement = &report.Placement{
		Replicas: 3,
		Voters: []report.PoolVoter{
			{Name: "a", AvailabilityZone: "us-east-1a", Shards: 1, Leaders: 1, Leaving: true},
			{Name: "d"},
		},
		Move:           &report.Move{From: "a", To: "d", Stage: "copy", Since: time.Now().Add(time.Hour)},
		RemainingMoves: 4,
	}
	var text strings.Builder
	require.NoError(t, Print(&text, s))
	require.Contains(t, text.String(), `a, b, c, d (catching up)

VOTER   AVAILABILITY ZONE   SHARDS   LEADS   STATE
a       us-east-1a          1        1       leaving
d       -                   0        0       active

REPLICAS   MOVES LEFT   CURRENT MOVE
3          4            shard 0 from a to d (copy, 0s)
`)
}
