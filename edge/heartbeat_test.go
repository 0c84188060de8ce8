package edge

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// askForHeartbeats signs a user in with heartbeat_ms.
func (n *node) askForHeartbeats(user string, every time.Duration) *peer {
	p := n.dial()
	p.send(&wire.Hello{ID: 1, Token: token(n.t, user), HeartbeatMS: every.Milliseconds()})
	require.True(n.t, next[*wire.Welcome](p).Heartbeats)
	return p
}

// heartbeatGaps returns the time before each of the next heartbeats.
func (p *peer) heartbeatGaps(count int) (gaps []time.Duration) {
	for range count {
		start := time.Now()
		require.Equal(p.t, next[*wire.Heartbeat](p).Now, time.Now().UnixMilli())
		gaps = append(gaps, time.Since(start))
	}
	return gaps
}

func TestHeartbeatsComeAtLeastAsOftenAsAsked(t *testing.T) {
	for asked, want := range map[time.Duration]time.Duration{
		15 * time.Second: 15 * time.Second,
		29 * time.Second: 15 * time.Second,
		45 * time.Second: 30 * time.Second,
		time.Minute:      time.Minute,
	} {
		clocktest.Bubble(t, func(t *testing.T) {
			gaps := startPipes(t, nil).askForHeartbeats("ann", asked).heartbeatGaps(4)
			require.LessOrEqual(t, gaps[0], asked)
			require.Equal(t, []time.Duration{want, want, want}, gaps[1:], "asked for %v", asked)
		})
	}
}

func TestHeartbeatsOfAHiddenClientComeTogetherWithPings(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		ann := startPipes(t, nil).askForHeartbeats("ann", time.Minute)
		pings := make(map[int64]bool)
		answerPing := ann.ws.PingHandler()
		ann.ws.SetPingHandler(func(payload string) error {
			pings[time.Now().UnixMilli()] = true
			return answerPing(payload)
		})

		first := next[*wire.Heartbeat](ann)
		next[*wire.Heartbeat](ann) // the first one's ping may have followed it
		require.Contains(t, pings, first.Now)
	})
}

func TestPingChangesTheIntervalOfHeartbeats(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		ann := startPipes(t, nil).askForHeartbeats("ann", time.Minute)
		next[*wire.Heartbeat](ann)

		ann.send(&wire.Ping{ID: 2, HeartbeatMS: wire.MinHeartbeatMS})
		next[*wire.Pong](ann)
		ann.send(&wire.Ping{ID: 3})
		next[*wire.Pong](ann)
		require.Equal(t, []time.Duration{15 * time.Second, 15 * time.Second}, ann.heartbeatGaps(2))
	})
}

func TestOnlyOpenSessionsThatAskGetHeartbeats(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		n := startPipes(t, nil)
		ben, welcome := n.connect("ben")
		require.False(t, welcome.Heartbeats)

		ann := n.askForHeartbeats("ann", 15*time.Second)
		ann.heartbeatGaps(2)
		ben.send(&wire.Ping{ID: 2})
		next[*wire.Pong](ben)

		require.NoError(t, ann.ws.Close())
		require.Eventually(t, func() bool { return n.server.Sessions() == 1 }, time.Minute, time.Millisecond)
		n.server.mu.Lock()
		defer n.server.mu.Unlock()
		for _, part := range n.server.heartbeats {
			require.Empty(t, part)
		}
	})
}
