package commitlog

import (
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// n1 has voted for n2 before. In term 1000 it crashes between the two writes of its vote for n3, which leaves the same
// files in every release. n2 then campaigns in that term, with an empty log.
func TestCrashBetweenTheWritesOfAVoteElectsNobody(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(5)
	for _, name := range []string{"n1", "n2", "n3"} {
		v.stop(name)
	}
	cfg := Config{SegmentBytes: segmentBytes, Logger: slog.New(slog.DiscardHandler)}
	store, err := cfg.openRaft(filepath.Join(v.dir, "n1", "shard-0"))
	require.NoError(t, err)
	require.NoError(t, store.Set(lastCandidate, []byte("n2")))
	require.NoError(t, store.SetUint64(currentTerm, 1000))
	require.NoError(t, store.SetUint64(lastVoteTerm, 1000))
	require.NoError(t, store.Close())

	v.start("n1") // alone, so it stays in that term
	_, candidate := raft.NewInmemTransportWithTimeout("n2", time.Minute)
	candidate.Connect("n1", v.links["n1"])
	isGranted := func(term, lastLogTerm uint64) bool {
		header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, Addr: []byte("n2")}
		request := &raft.RequestVoteRequest{RPCHeader: header, Term: term, LastLogTerm: lastLogTerm}
		var vote raft.RequestVoteResponse
		require.NoError(t, candidate.RequestVote("n1", "n1", request, &vote))
		require.Equal(t, term, vote.Term)
		return vote.Granted
	}
	require.False(t, isGranted(1000, 0))
	require.True(t, isGranted(1001, 999), "the next election is as usual")
}
