package cluster

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/placement"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestMoveIsGivenUp(t *testing.T) {
	const never = 3600
	for name, c := range map[string]struct {
		check func(second uint64) (moveProgress, error)
		want  uint64 // seconds
	}{
		"not while it copies": {func(s uint64) (moveProgress, error) { return moveProgress{copied: s}, nil }, never},
		"not while it indexes": {func(s uint64) (moveProgress, error) {
			return moveProgress{indexed: float64(s) / never}, nil
		}, never},
		"not after short failures": {func(s uint64) (moveProgress, error) {
			if s%100 > 50 {
				return moveProgress{}, errTarget
			}
			return moveProgress{applied: s}, nil
		}, never},
		"when it keeps failing": {func(uint64) (moveProgress, error) { return moveProgress{}, errTarget }, 60},
		"at once when its target is unfit": {func(uint64) (moveProgress, error) {
			return moveProgress{}, errTargetUnfit
		}, 0},
		"when it stalls": {func(s uint64) (moveProgress, error) {
			return moveProgress{copied: min(s, 100)}, nil
		}, 700},
		"when the copy keeps starting over": {func(s uint64) (moveProgress, error) {
			return moveProgress{copied: s % 11}, nil
		}, 610},
	} {
		var w moveWatch
		now, second := time.Unix(1, 0), uint64(0)
		for ; second < never; second++ {
			progress, err := c.check(second)
			if w.record(progress, err, now, time.Second) != nil {
				break
			}
			now = now.Add(time.Second)
		}
		require.Equal(t, c.want, second, name)
	}
}

func TestOnlyTheCopyOfAMoveIsPaced(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		c := &Cluster{}
		c.table.Store(&logpb.Placement{Move: &logpb.ReplicaMove{Shard: 1, To: "d"}})
		snapshot := make([]byte, copyBytesPerSecond/4)
		send := func(shard int, to string) time.Duration {
			start := time.Now()
			_, err := io.Copy(io.Discard, c.paceCopy(shard, to, bytes.NewReader(snapshot)))
			require.NoError(t, err)
			return time.Since(start)
		}
		require.Zero(t, send(1, "c"))
		require.Zero(t, send(2, "d"))
		require.InDelta(t, time.Second/4, send(1, "d"), float64(2*paceSlack))
		require.EqualValues(t, len(snapshot), c.copied.Load())
	})
}

func TestShardKeepsItsVotesWhileItShrinks(t *testing.T) {
	for letters, want := range map[string]bool{ // a capital letter votes
		"ABCDE": true, "ABCDe": true, "ABCde": false, "ABCd": false, "ABC": false,
		"aBCde": true, "aBCD": true, "aBC": false,
	} {
		var members []commitlog.Voter
		for letter := range strings.SplitSeq(letters, "") {
			name := strings.ToLower(letter)
			members = append(members, commitlog.Voter{Name: name, Votes: letter != name})
		}
		require.Equal(t, want, isSurplus("a", members, 3), letters)
	}
}

// tableOf returns a table without shards, whose voters have the letters as their names.
func tableOf(letters string) *logpb.Placement {
	table := &logpb.Placement{Replicas: 3}
	for name := range strings.SplitSeq(letters, "") {
		addToPool(table, name)
	}
	return table
}

func TestVoterIsLost(t *testing.T) {
	table := tableOf("abcdevwxyz") // the last five have never started
	table.Shards = []*logpb.PlacedShard{{Voters: []string{"a", "b", "c"}}, {Voters: []string{"c", "d", "e"}}}
	for name, c := range map[string]struct {
		present      []string // in each minute
		replaceAfter time.Duration
		want         bool
	}{
		"after the configured time":         {[]string{"abcd", "abcd", "abc"}, 2 * time.Minute, true},
		"not before":                        {[]string{"abcde", "abcd", "abcd"}, 2 * time.Minute, false},
		"not if it was back in between":     {[]string{"abcd", "abcde", "abcd"}, 2 * time.Minute, false},
		"not if replacement is off":         {[]string{"abcd", "abcd", "abcd"}, 0, false},
		"not while this node is cut off":    {[]string{"ab", "ab", "ab"}, 2 * time.Minute, false},
		"not right after this node is back": {[]string{"ab", "ab", "abcd"}, 2 * time.Minute, false},
	} {
		a := absences{replaceAfter: c.replaceAfter}
		now := time.Unix(0, 0)
		for _, letters := range c.present {
			var nodes []gossip.Node
			for name := range strings.SplitSeq(letters, "") {
				nodes = append(nodes, gossip.Node{Name: name, Placed: true})
			}
			now = now.Add(time.Minute)
			a.update(table, nodes, now)
		}
		health, _ := a.health("e")
		require.Equal(t, c.want, health == placement.Lost, name)
	}
}

func TestVoterThatKeepsRestartingIsLost(t *testing.T) {
	started := gossip.Node{Name: "c", Placed: true}
	for name, cycle := range map[string][]gossip.Node{
		"it never opens its log":  {{Name: "c"}},
		"it finds damage":         {{Name: "c", Placed: true, Damaged: true}},
		"it fails after a moment": {started, started, {}},
	} {
		a := absences{replaceAfter: 5 * time.Minute}
		now := time.Unix(0, 0)
		see := func(nodes ...gossip.Node) (placement.Health, bool) {
			for _, n := range nodes {
				now = now.Add(20 * time.Second)
				a.update(tableOf("abc"), []gossip.Node{{Name: "a", Placed: true}, {Name: "b", Placed: true}, n}, now)
			}
			return a.health("c")
		}

		health, _ := see(slices.Repeat(cycle, 16)...)
		require.Equal(t, placement.Lost, health, name)
		health, isOverdue := see(started, started)
		require.True(t, isOverdue && health == placement.Down, "%s: no shard moves during its probation", name)
		_, isOverdue = see(started)
		require.False(t, isOverdue, name)
	}
}

func TestReplicasChangeOnceAllVotersAgree(t *testing.T) {
	for name, c := range map[string]struct {
		pool string
		a, b int // their settings
		want uint32
	}{
		"all agree":              {"abcde", 5, 5, 5},
		"one has the old number": {"abcde", 5, 3, 3},
		"the setting is removed": {"abcde", 0, 0, 3},
		"too few voters":         {"abcd", 5, 5, 3},
	} {
		table := tableOf(c.pool)
		updatePool(table, []gossip.Node{{Name: "a", Replicas: c.a}, {Name: "b", Replicas: c.b}, {Name: "x"}})
		require.Equal(t, c.want, table.GetReplicas(), name)
	}
}

func TestNodeKeepsTheNewestTable(t *testing.T) {
	c := &Cluster{}
	c.cfg.Log.Dir = t.TempDir()
	learn := func(bootstrappedAt int64, revision uint64) uint64 {
		table := tableOf("abc")
		table.Origin, table.Revision = event.NewOrigin("us-east", time.UnixMilli(bootstrappedAt)), revision
		if revision == 0 {
			table = nil
		}
		require.NoError(t, c.learnTable(table, bootstrappedAt))
		restarted := &Cluster{cfg: c.cfg}
		restarted.loadTable()
		require.Equal(t, c.Placement().GetRevision(), restarted.Placement().GetRevision())
		return c.Placement().GetRevision()
	}
	require.EqualValues(t, 7, learn(1000, 7))
	require.EqualValues(t, 7, learn(1000, 6), "from a deposed leader")
	require.EqualValues(t, 7, learn(1000, 0), "from one that has missed its creation")
	require.EqualValues(t, 1, learn(2000, 1), "after a recovery")
	require.EqualValues(t, 1, learn(1000, 8), "from before the recovery")
	require.Zero(t, learn(3000, 0), "recovered, and not placed yet")
}
