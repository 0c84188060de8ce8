package cluster

import (
	"bytes"
	"io"
	"log/slog"
	"net"
	"os"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/transport/wan"
)

// raftPair has the transports of two voters at the ends of a link.
type raftPair struct {
	leader, follower *raft.NetworkTransport
	received         chan error // the follower's result for each snapshot
}

func newRaftPair(t *testing.T, link *wan.WAN, speed wan.Bandwidth) *raftPair {
	require.NoError(t, link.SetBandwidth(near, far, speed))
	open := func(end string) *raft.NetworkTransport {
		listener, err := link.Region(end).Listen(t.Context(), end+":1")
		require.NoError(t, err)
		p := newPort(listener, Access{}, slog.New(slog.DiscardHandler))
		p.rafts[0] = &raftLayer{
			portListener:   newPortListener(nodeAddr(end)),
			network:        link.Region(end),
			bootstrappedAt: func() int64 { return 0 },
			find:           func(name string) (string, error) { return name + ":1", nil },
			window:         openWindow,
		}
		go p.run()
		transport := raft.NewNetworkTransport(p.rafts[0], 1, raftTimeout, io.Discard)
		t.Cleanup(func() { _, _ = transport.Close(), listener.Close() }) // they never fail
		return transport
	}
	p := &raftPair{leader: open(near), follower: open(far), received: make(chan error, 1)}
	go func() {
		for {
			select {
			case call := <-p.follower.Consumer():
				if call.Reader != nil {
					_, err := io.Copy(io.Discard, call.Reader)
					p.received <- err
				}
				call.Respond(struct{}{}, nil)
			case <-t.Context().Done():
				return
			}
		}
	}()
	return p
}

// openWindow returns a window that holds nothing back, as on a link that queues each connection separately.
func openWindow(string) *sendWindow { return newSendWindow(time.Second, func() bool { return true }) }

func (p *raftPair) sendEntry(size int) error {
	request := &raft.AppendEntriesRequest{Entries: []*raft.Log{{Data: make([]byte, size)}}}
	return p.leader.AppendEntries(far, far, request, &raft.AppendEntriesResponse{})
}

func (p *raftPair) sendSnapshot(size int) error {
	request, data := &raft.InstallSnapshotRequest{Size: int64(size)}, bytes.NewReader(make([]byte, size))
	return p.leader.InstallSnapshot(far, far, request, &raft.InstallSnapshotResponse{}, data)
}

func TestEntriesOfManyShardsShareNarrowLink(t *testing.T) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		p, began := newRaftPair(t, link, narrow), time.Now()
		var shards errgroup.Group
		for range 20 {
			shards.Go(func() error { return p.sendEntry(1 << 20) })
		}
		require.NoError(t, shards.Wait())
		require.Greater(t, time.Since(began), 3*raftTimeout)

		time.Sleep(3 * snapshotStall) // virtual time
		require.NoError(t, p.sendEntry(1), "an idle connection stays open")

		require.NoError(t, link.Cut(near, far))
		began = time.Now()
		require.Error(t, p.sendEntry(1<<20))
		require.Equal(t, raftTimeout, time.Since(began))
	})
}

func TestSnapshotOutlastsItsTimeouts(t *testing.T) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		p, began := newRaftPair(t, link, 128*wan.Kbit), time.Now()
		require.NoError(t, p.sendSnapshot(1<<20))
		require.NoError(t, <-p.received)
		require.Greater(t, time.Since(began), 3*snapshotStall)
	})
}

func TestStalledSnapshotEndsOnBothVoters(t *testing.T) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		p, began := newRaftPair(t, link, narrow), time.Now()
		time.AfterFunc(time.Second, func() { _ = link.Cut(near, far) }) // both ends exist
		require.ErrorIs(t, p.sendSnapshot(20<<20), os.ErrDeadlineExceeded)
		require.ErrorIs(t, <-p.received, os.ErrDeadlineExceeded)
		require.Less(t, time.Since(began), snapshotStall+2*time.Second)
	})
}

func TestSlowSnapshotDelaysNoShutdown(t *testing.T) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		p := newRaftPair(t, link, narrow)
		time.AfterFunc(time.Second, func() { _ = p.leader.Close() }) // never fails
		require.ErrorIs(t, p.sendSnapshot(20<<20), net.ErrClosed)
	})
	withLink(t, func(t *testing.T, link *wan.WAN) {
		p := newRaftPair(t, link, narrow)
		time.AfterFunc(time.Second, func() { _ = p.follower.Close() }) // never fails
		require.Error(t, p.sendSnapshot(20<<20))
		require.ErrorIs(t, <-p.received, net.ErrClosed)
	})
}
