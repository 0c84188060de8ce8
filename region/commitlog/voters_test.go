package commitlog

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// led calls do with the leader, and repeats that if the leadership changes.
func (v *voters) led(do func(*Leader) error) error {
	for {
		if err := do(v.leader()); !errors.Is(err, ErrUnavailable) {
			return err
		}
	}
}

// remove removes a voter other than n1. It may be the leader, or win an election meanwhile.
func (v *voters) remove(name string) {
	v.t.Helper()
	require.NoError(v.t, v.led(func(l *Leader) error {
		if l.shard.name == name {
			l = v.lead("n1")
		}
		return l.RemoveVoter(name)
	}))
}

// admit asks for a voter's vote until it has one.
func (v *voters) admit(name string) {
	v.t.Helper()
	for votes := false; !votes; {
		require.NoError(v.t, v.led(func(l *Leader) error {
			a, err := l.AdmitVoter(name, false, v.logs[name].Shards()[0].LastEntry())
			votes = a.Votes
			return err
		}))
	}
}

// A voter that has lost its disk is admitted again in its place. After that it forms a majority with one other voter.
func TestVoterWithoutDiskRejoinsSafely(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(20)
	v.stop("n3")
	require.NoError(t, os.RemoveAll(filepath.Join(v.dir, "n3")))
	v.say(20)
	s := v.start("n3")
	now, err := v.leader().shard.Voters()
	require.NoError(t, err)
	require.Equal(t, []Voter{{"n1", true}, {"n2", true}, {"n3", false}}, now)
	v.admit("n3")
	v.stop(v.leader().shard.name)
	v.say(5)
	v.holds(v.lead("n3").Reader)
	require.NotZero(t, s.LastEntry())
}

// The leader fails when only it and the promoted voter have the promotion. The third voter must vote for a node that it
// knows as a non-voter.
func TestLeaderIsElectedAfterAPromotionThatOneVoterLacks(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(5)
	v.stop("n3")
	require.NoError(t, os.RemoveAll(filepath.Join(v.dir, "n3")))
	v.start("n3")
	v.say(1)
	v.promotionOnlyFor.Store("n3")
	v.admit("n3")
	var informed []string
	for _, name := range []string{"n1", "n2"} {
		known, err := v.logs[name].Shards()[0].Voters()
		require.NoError(t, err)
		if slices.Contains(known, Voter{"n3", true}) {
			informed = append(informed, name)
		}
	}
	require.Len(t, informed, 1, "only the leader")
	v.links[informed[0]].DisconnectAll() // so that it cannot hand over
	v.stop(informed[0])
	require.Eventually(t, func() bool { return v.logs["n3"].Shards()[0].raft.State() == raft.Leader }, time.Minute, time.Millisecond)
	v.promotionOnlyFor.Store("")
	v.say(5)
	v.holds(v.leader().Reader)
}

// campaign asks a voter for its pre-vote and its vote, as a candidate with the longest log and a much later term would.
func (v *voters) campaign(from, to string, isTransfer bool) (pre raft.RequestPreVoteResponse, vote raft.RequestVoteResponse) {
	v.t.Helper()
	t := v.logs[from].Shards()[0].transport.(*batchingTransport)
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from), Addr: []byte(from)}
	id, address := raft.ServerID(to), raft.ServerAddress(to)
	require.Eventually(v.t, func() bool { // a busy machine can exceed the timeout of the transport
		return t.RequestPreVote(id, address, &raft.RequestPreVoteRequest{RPCHeader: header, Term: 1000, LastLogTerm: 999}, &pre) == nil &&
			t.RequestVote(id, address, &raft.RequestVoteRequest{RPCHeader: header, Term: 1000, LastLogTerm: 999, LeadershipTransfer: isTransfer}, &vote) == nil
	}, time.Minute, time.Millisecond)
	return pre, vote
}

// A node campaigns whenever it reads a request to take over. If it hangs, it may read that after its removal.
func TestRemovedVoterCannotTakeOver(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.lead("n1")
	for _, name := range []string{"n1", "n2"} {
		v.links[name].Disconnect("n3") // so that it does not learn of its removal
	}
	v.remove("n3")
	_, vote := v.campaign("n3", v.leader().shard.name, true)
	require.False(t, vote.Granted)
	require.Less(t, vote.Term, uint64(1000), "the leader has stepped down")
}

func TestNodeWithoutAVoteIsNotElected(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(1)
	require.NoError(t, v.led(func(l *Leader) error { return l.AddVoter("n4") }))
	v.start("n4")
	require.Eventually(t, func() bool {
		own, _ := v.logs["n4"].Shards()[0].Voters()
		other, _ := v.logs["n1"].Shards()[0].Voters()
		return len(own) == 4 && len(other) == 4
	}, time.Minute, time.Millisecond)
	v.stop("n2")
	v.stop("n3")
	require.Eventually(t, func() bool { return v.logs["n1"].Shards()[0].raft.State() == raft.Candidate }, time.Minute, time.Millisecond)
	pre, vote := v.campaign("n4", "n1", false)
	require.False(t, pre.Granted)
	require.False(t, vote.Granted)
}

func TestNewReplicaVotesOnlyOnceItHasCaughtUp(t *testing.T) {
	t.Parallel()
	for admittedAt, want := range map[uint64]bool{2: true, 1 << 30: false} {
		v := newVoters(t)
		v.say(1)
		require.NoError(t, v.led(func(l *Leader) error { return l.AddVoter("n4") }))
		v.admittedAt = admittedAt
		v.start("n4")
		v.stop("n4")
		s := v.start("n4") // the restriction outlasts a restart
		require.Eventually(t, func() bool { return s.LastEntry() >= 2 }, time.Minute, time.Millisecond)
		_, vote := v.campaign("n1", "n4", true)
		require.Equal(t, want, vote.Granted)
	}
}

// Operators can add and remove voters, including the leader.
func TestVotersAreAddedAndRemoved(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(5)
	require.ErrorIs(t, v.led(func(l *Leader) error {
		_, err := l.AdmitVoter("n4", true, 0)
		return err
	}), ErrNoVoter)
	require.NoError(t, v.led(func(l *Leader) error { return l.AddVoter("n4") }))
	v.start("n4")
	v.admit("n4")
	v.lead("n1")
	require.NoError(t, v.led(func(l *Leader) error {
		if l.shard.name != "n1" {
			return l.RemoveVoter("n1")
		}
		if err := l.RemoveVoter("n1"); !errors.Is(err, ErrUnavailable) {
			require.ErrorContains(t, err, "transfer its leadership first")
		}
		_ = l.TransferTo("n4")
		return ErrUnavailable
	}))
	aside, err := v.logs["n1"].Retire("removed")
	require.NoError(t, err)
	delete(v.logs, "n1")
	require.False(t, Exists(filepath.Join(v.dir, "n1")))
	require.True(t, Exists(filepath.Join(v.dir, "n1", aside)))
	v.say(5)
	v.holds(v.lead("n2").Reader)
	now, err := v.leader().shard.Voters()
	require.NoError(t, err)
	require.Equal(t, []Voter{{"n2", true}, {"n3", true}, {"n4", true}}, now)
}

// A voter whose transfer of the leadership fails continues to lead.
func TestFailedTransferKeepsTheLeader(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	l := v.leader()
	require.Error(t, l.TransferTo("n9"))
	v.say(5)
	v.holds(v.leader().Reader)
}

// A voter whose state has failed, for example on a full disk, does not lead for long, even if Raft elects it.
func TestFailedVoterResigns(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	l := v.leader()
	to := "n1"
	if l.shard.name == to {
		to = "n2"
	}
	v.logs[to].Shards()[0].tail.fail(errors.New("disk full"))
	_ = l.TransferTo(to) // the transfer may fail
	v.say(5)
	v.holds(v.leader().Reader)
	require.NotEqual(t, to, v.leader().shard.name)
}

func TestElectionTimeoutSetsRaftsTimeoutsAndTheWaitForALeader(t *testing.T) {
	for timeout, want := range map[time.Duration][2]time.Duration{
		0:               {600 * time.Millisecond, 5 * time.Second},
		2 * time.Second: {2 * time.Second, 12 * time.Second},
	} {
		cfg := Config{ElectionTimeout: timeout, Peers: voter{}}
		c := raftConfig(cfg)
		require.Equal(t, []time.Duration{want[0], want[0], want[0]}, []time.Duration{c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout})
		require.Equal(t, want[1], cfg.LeaderTimeout())
	}
}
