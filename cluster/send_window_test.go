package cluster

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestSendWindowFillsTheLinkButNotItsQueue(t *testing.T) {
	const target, duration = 150 * time.Millisecond, 10 * time.Second
	for _, speed := range []wan.Bandwidth{narrow, 1000 * wan.Mbit} {
		for _, roundTrip := range []time.Duration{time.Millisecond, 30 * time.Millisecond} {
			clocktest.Bubble(t, func(t *testing.T) {
				began := time.Now()
				var busyUntil atomic.Int64 // since began
				queued := func() time.Duration { return max(0, time.Duration(busyUntil.Load())-time.Since(began)) }
				w := newSendWindow(target, func() bool {
					time.Sleep(queued() + roundTrip) // virtual time
					return true
				})
				sent := 0
				for ; time.Since(began) < duration; sent += raftPieceBytes {
					w.reserve(raftPieceBytes)
					busyUntil.Store(int64(time.Since(began) + queued() + speed.TimeFor(raftPieceBytes)))
					require.Less(t, queued(), 2*target, "%d bit/s, %v", speed, roundTrip)
				}
				require.Greater(t, speed.TimeFor(sent), duration*3/4, "%d bit/s, %v", speed, roundTrip)
				time.Sleep(time.Second) // virtual time, for the last ping
			})
		}
	}
}

func TestSendWindowDoesNotWaitOutBackoff(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		c := shardAmongVoters(t, gossip.Node{Name: "b", Voter: true, Peer: "b:1"}).cluster
		c.cfg.Network, c.windows = transporttest.NewMemory(), make(map[string]*sendWindow)
		require.False(t, c.ping("b"))
		time.Sleep(time.Minute) // virtual time
		port, err := c.cfg.Network.Listen(t.Context(), "b:1")
		require.NoError(t, err)
		server := rpc.NewServer()
		go func() { _ = server.Serve(port) }() // until it is stopped
		defer server.Stop()

		began := time.Now()
		for range 100 {
			c.windowTo("b").reserve(raftPieceBytes)
		}
		require.Zero(t, time.Since(began))
	})
}

func TestSendWindowPacesAVoterThatHasLeftUntilTheNodeCloses(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		c := shardAmongVoters(t).cluster
		c.lifetime, c.cancel = context.WithCancel(t.Context())
		began := time.Now()
		require.False(t, c.ping("b"))
		require.Equal(t, c.cfg.Log.Lease()/4, time.Since(began))

		began = time.Now()
		c.cancel()
		require.False(t, c.ping("b"))
		require.Zero(t, time.Since(began))
	})
}

func TestSendWindowOpensOnHealthyLinkAndStaysOpenUnderLightLoad(t *testing.T) {
	for _, roundTrip := range []time.Duration{time.Millisecond, 200 * time.Millisecond} {
		clocktest.Bubble(t, func(t *testing.T) {
			defer time.Sleep(time.Second) // virtual time, for the last ping
			w := newSendWindow(150*time.Millisecond, func() bool {
				time.Sleep(roundTrip) // virtual time
				return true
			})
			for _, pause := range []time.Duration{0, time.Second} {
				for range 8 * maxRoundBytes / raftPieceBytes {
					w.reserve(raftPieceBytes)
					time.Sleep(pause) // virtual time
				}
				require.Equal(t, maxRoundBytes, w.size, "round trip %v, pause %v", roundTrip, pause)
			}
		})
	}
}

func TestSendWindowStartsSmallAfterAConnectionFails(t *testing.T) {
	for name, use := range map[string]func(net.Conn, []byte) (int, error){"read": net.Conn.Read, "write": net.Conn.Write} {
		clocktest.Bubble(t, func(t *testing.T) {
			w := newSendWindow(150*time.Millisecond, func() bool { return true })
			for w.size < maxRoundBytes {
				w.reserve(raftPieceBytes)
			}
			own, voter := net.Pipe()
			require.NoError(t, voter.Close())
			_, err := use(&outgoingRaftConn{Conn: own, window: w, timeout: raftTimeout}, make([]byte, 1))
			require.Error(t, err)
			w.reserve(raftPieceBytes)
			require.Equal(t, minRoundBytes, w.size, name)
		})
	}
}
