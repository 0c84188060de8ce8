package cluster

import (
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/region/clock"
)

// raftTransport is Raft's transport. It also closes pipelines that Raft has abandoned: if a leader loses its
// leadership while it sends entries, Raft would block there forever, and the log could not be closed.
type raftTransport struct {
	*raft.NetworkTransport // must be embedded as it is: otherwise Raft does not use pre-votes

	pace      func(to string, snapshot io.Reader) io.Reader // see Cluster.paceCopy
	closeOnce sync.Once
	closed    chan struct{}

	mu        sync.Mutex
	pipelines map[*pipeline]struct{}
}

func newRaftTransport(pace func(string, io.Reader) io.Reader, t *raft.NetworkTransport) *raftTransport {
	return &raftTransport{NetworkTransport: t, pace: pace, closed: make(chan struct{}), pipelines: make(map[*pipeline]struct{})}
}

// pipelineTimeout is how long a follower may take to accept entries before its pipeline is replaced.
const pipelineTimeout = 5 * time.Second

// pipeline sends entries to one follower.
type pipeline struct {
	raft.AppendPipeline

	t *raftTransport
}

// AppendEntries implements raft.Transport.
func (t *raftTransport) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) error {
	if len(q.Entries) == 0 && q.PrevLogEntry == 0 && q.LeaderCommitIndex == 0 { // only heartbeats have none of these
		t.awaitHeartbeats()
	}
	return t.NetworkTransport.AppendEntries(id, to, q, r)
}

// InstallSnapshot implements raft.Transport.
func (t *raftTransport) InstallSnapshot(
	id raft.ServerID, to raft.ServerAddress, q *raft.InstallSnapshotRequest, r *raft.InstallSnapshotResponse, data io.Reader,
) error {
	return t.NetworkTransport.InstallSnapshot(id, to, q, r, t.pace(string(id), data))
}

// heartbeatTick is the time between heartbeats. It is the longest that Raft itself waits between two, rounded up.
const heartbeatTick = 125 * time.Millisecond

// awaitHeartbeats delays a heartbeat until those of the other shards and followers are due, so that a node sends all at
// once. A heartbeat that has just missed the others is not delayed, because it would be late.
func (t *raftTransport) awaitHeartbeats() {
	wait := clock.UntilTick(heartbeatTick)
	if wait > heartbeatTick*2/3 {
		return
	}
	select {
	case <-time.After(wait):
	case <-t.closed:
	}
}

// AppendEntriesPipeline implements raft.Transport.
func (t *raftTransport) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.NetworkTransport.AppendEntriesPipeline(id, to)
	if err != nil {
		return nil, err
	}
	p := &pipeline{inner, t}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pipelines[p] = struct{}{}
	return p, nil
}

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(q *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	defer time.AfterFunc(pipelineTimeout, func() { _ = p.Close() }).Stop()
	return p.AppendPipeline.AppendEntries(q, r)
}

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.t.mu.Lock()
	delete(p.t.pipelines, p)
	p.t.mu.Unlock()
	return p.AppendPipeline.Close()
}

// Close implements raft.WithClose.
func (t *raftTransport) Close() error {
	t.closeOnce.Do(func() { close(t.closed) })
	t.mu.Lock()
	open := t.pipelines
	t.pipelines = make(map[*pipeline]struct{})
	t.mu.Unlock()
	for p := range open {
		_ = p.Close() // the connection may be closed already
	}
	return t.NetworkTransport.Close()
}
