package placement

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// parse returns a table with three replicas. A voter is a letter, followed by an optional zone (a digit) and its
// condition: - down, ! lost, $ low on disk, > leaving. A shard lists its voters, with the leader in uppercase.
func parse(t *testing.T, voters, shards string) (*logpb.Placement, Observed) {
	t.Helper()
	table, observed := &logpb.Placement{Replicas: 3}, Observed{Voters: make(map[string]Health)}
	for text := range strings.FieldsSeq(voters) {
		v := &logpb.PoolVoter{Name: text[:1], Zone: strings.Trim(text[1:], "-!$>")}
		v.Leaving = strings.Contains(text, ">")
		table.Voters, observed.Voters[v.GetName()] = append(table.Voters, v), Up
		for sign, health := range map[string]Health{"-": Down, "!": Lost, "$": LowDisk} {
			if strings.Contains(text, sign) {
				observed.Voters[v.GetName()] = health
			}
		}
	}
	for text := range strings.FieldsSeq(shards) {
		table.Shards = append(table.Shards, &logpb.PlacedShard{
			Voters: strings.Split(strings.ToLower(text), ""),
			Leader: strings.ToLower(strings.Trim(text, "abcdefg")),
		})
	}
	require.NoError(t, table.Check(len(table.GetShards())))
	return table, observed
}

func TestNextChoosesTheMostUrgentSafeMove(t *testing.T) {
	for _, test := range []struct{ name, voters, shards, want string }{
		{"a balanced region", "a b c d", "abc bcd", ""},
		{"a new voter gets a follower's replica", "a b c d", "Abc Abc", "0: b>d"},
		{"a missing replica goes to the emptiest voter", "a b c d", "abc ab", "1: >d"},
		{"a missing replica goes to another zone", "a1 b2 c3 d1", "abc ab", "1: >c"},
		{"the shard with the fewest replicas comes first", "a b c", "ab a", "1: >c"},
		{"a lost voter is replaced", "a b c! d", "abc", "0: c>d"},
		{"a voter that is down is waited for", "a b c- d", "abc abc", ""},
		{"a voter that is down and empty holds nothing up", "a b c d- e", "abc abc", "0: a>e"},
		{"a leaving voter is drained", "a> b c d", "abc", "0: a>d"},
		{"a leaving voter is drained although it is down", "a>- b c d", "abc", "0: a>d"},
		{"a lost voter comes before a leaving one", "a> b c! d", "abd abc", "1: c>d"},
		{"no voter can take the replica", "a b c! d- e$ f>", "abc", ""},
		{"a shard without a majority stays", "a b! c! d e", "abc", ""},
		{"and does not hold up the others", "a b! c! d e", "abc abd", "1: b>e"},
		{"zones come before balance", "a1 b1 c2 d3 e3", "acd abc ace", "1: a>d"},
		{"balance never crowds a zone", "a1 b2 c3 d3 e3 f3", "abc abd abe", ""},
		{"a surplus replica leaves a crowded zone", "a1 b2 c3 d3", "abcd", "0: c>"},
		{"a surplus replica on a lost voter goes first", "a b c d e!", "abcde", "0: e>"},
		{"a surplus replica leaves a voter that is low on disk", "a b c d$", "Abcd abc", "0: d>"},
		{"even if that crowds a zone", "a1 b1 c2 d3$", "abcd", "0: d>"},
		{"a removal must leave a majority", "a> b c d- e-", "abcde", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := ""
			if m := Next(parse(t, test.voters, test.shards)); m != nil {
				got = fmt.Sprintf("%d: %s>%s", m.GetShard(), m.GetFrom(), m.GetTo())
			}
			require.Equal(t, test.want, got)
		})
	}
}

func TestStalledShardIsNotMoved(t *testing.T) {
	table, observed := parse(t, "a b c! d", "abc abc")
	observed.Stalled = []int{0}
	require.EqualValues(t, 1, Next(table, observed).GetShard())
}

func TestLeadersChangeOnlyWhereNecessary(t *testing.T) {
	for _, test := range []struct{ name, voters, shards, want string }{
		{"none yet", "a b c", "abc abc abc", "abc"},
		{"balanced", "a b c", "abC Abc aBc abC", "cabc"},
		{"one too many", "a b c", "aBc Abc aBc", "cab"},
		{"by way of a third voter", "a b c d! e!", "Abd Abe Bcd", "bac"},
		{"down", "a- b c", "Abc aBc abC", "abc"},
		{"lost and leaving", "a! b> c d", "Abc aBd", "cd"},
		{"no other voter", "a>", "A", "a"},
	} {
		t.Run(test.name, func(t *testing.T) {
			require.Equal(t, test.want, strings.Join(Leaders(parse(t, test.voters, test.shards)), ""))
		})
	}
}

func TestGrowingMovesOnlyWhatTheNewVotersGet(t *testing.T) {
	shards := strings.Join(slices.Repeat([]string{"abc"}, 12), " ")
	table, observed := parse(t, "a1 b2 c3 d1 e2 f3 g1 h2 i3", shards)
	require.Equal(t, 24, Remaining(table, observed))
	table.Move = Next(table, observed)
	require.Equal(t, 23, Remaining(table, observed))
}
