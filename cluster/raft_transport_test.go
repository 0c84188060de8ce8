package cluster

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// An entry with the index and term of another leader's would never be replaced, so the voters would diverge.
func TestDeposedLeaderStoresNothingUnderTheNewTerm(t *testing.T) {
	t.Parallel()
	listen := func() *raftTransport {
		tcp, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, time.Minute, io.Discard)
		require.NoError(t, err)
		transport := newRaftTransport(nil, tcp)
		t.Cleanup(func() { require.NoError(t, transport.Close()) })
		return transport
	}
	old, next, store := listen(), listen(), raft.NewInmemStore()
	cfg, snapshots := raft.DefaultConfig(), raft.NewInmemSnapshotStore()
	cfg.LocalID, cfg.LogOutput = "old", io.Discard
	voters := raft.Configuration{Servers: []raft.Server{{ID: cfg.LocalID, Address: old.LocalAddr()}}}
	require.NoError(t, raft.BootstrapCluster(cfg, store, store, snapshots, old, voters))
	r, err := raft.NewRaft(cfg, &raft.MockFSM{}, store, store, snapshots, old)
	require.NoError(t, err)
	defer func() { require.NoError(t, r.Shutdown().Error()) }()
	<-r.LeaderCh()
	require.NoError(t, r.Barrier(0).Error())

	heartbeat := &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, Addr: []byte(next.LocalAddr())},
		Term:      r.CurrentTerm() + 1,
	}
	require.NoError(t, next.AppendEntries(cfg.LocalID, old.LocalAddr(), heartbeat, &raft.AppendEntriesResponse{}))
	index := r.LastIndex() + 1
	_ = r.Apply([]byte("stale"), 0).Error() // succeeds if it has been elected again
	var entry raft.Log
	if store.GetLog(index, &entry) == nil {
		require.Greater(t, entry.Term, heartbeat.Term)
	}
}
