package edge

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

// Clients that do not read do not delay others, and continue where they have stopped.
func TestSlowClientDelaysNobody(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const devices, messages = 60, 100 // more than a session queues and writes at a time
		n := startPipes(t, func(c *Config) { c.MaxQueuedEvents, c.Limits.ConnectionsPerUser = 16, devices })
		ben, _ := n.connect("ben")
		cyd, _ := n.connect("cyd")
		ann, _ := n.connect("ann")
		conv := ann.room(ben, cyd)
		slow, quick := []*peer{ben}, []*peer{cyd}
		for range devices - 1 {
			ben, _ = n.connect("ben")
			cyd, _ = n.connect("cyd")
			slow, quick = append(slow, ben), append(quick, cyd)
		}
		start := time.Now()
		go func() {
			for i := range messages {
				ann.say(conv, fmt.Sprint(i))
			}
		}()
		texts(ann, messages)
		inOrder(t, quick, 2, messages)
		require.Zero(t, time.Since(start).Truncate(time.Second), "nobody has waited for a client")
		require.Equal(t, devices, n.behind())

		inOrder(t, slow, 2, messages)
		go ann.say(conv, "live")
		texts(ann, 1)
		inOrder(t, append(slow, quick...), messages+2, 1)
		require.Zero(t, n.behind())
	})
}

// The same holds for real sockets, which the hub writes to inline and the poller watches. The slow client's socket
// fills up within a frame, and another client stops within one of its own.
func TestFullSocketDelaysNobody(t *testing.T) {
	for name, start := range map[string]func(testing.TB, func(*Config)) *node{"plain": start, "TLS": startTLS} {
		t.Run(name, func(t *testing.T) {
			n := start(t, func(c *Config) { c.MaxQueuedEvents, c.Limits.SendBurst = 4, 1000 })
			n.dialer.TLSClientConfig = &tls.Config{InsecureSkipVerify: true} //nolint:gosec // it is the test's server
			ann, _ := n.connect("ann")
			slow, _ := n.connect("ben")
			halting, _ := n.connect("cyd")
			conv := ann.room(slow, halting)
			halting.ws.SetPingHandler(func(string) error { return nil }) // a pong would continue its frame
			_, err := halting.ws.NetConn().Write([]byte{0x80 | websocket.TextMessage})
			require.NoError(t, err)

			messages := 0
			for ; n.behind() == 0; messages++ {
				ann.say(conv, strings.Repeat("x", event.MaxText))
				require.ElementsMatch(t, []string{"sent", "event"}, []string{ann.read().Type(), ann.read().Type()})
				require.EqualValues(t, 2+messages, next[*wire.Event](halting).Event.Seq)
			}
			for i := range messages {
				require.EqualValues(t, 2+i, next[*wire.Event](slow).Event.Seq)
			}
			id := slow.say(conv, "caught up")
			require.EqualValues(t, 2+messages, answer[*wire.Sent](slow, id).ID.Seq)
		})
	}
}

// behind returns the number of sessions with a replay position.
func (n *node) behind() int {
	behind := 0
	for _, s := range n.server.allSessions() {
		if s.Subscriber.HasPositions() {
			behind++
		}
	}
	return behind
}

// inOrder makes all clients read count events of one origin, starting with a given number.
func inOrder(t *testing.T, peers []*peer, first, count int) {
	t.Helper()
	var reading errgroup.Group
	for i, p := range peers {
		reading.Go(func() error {
			for seq := first; seq < first+count; seq++ {
				_, msg, err := p.ws.ReadMessage()
				if err != nil {
					return fmt.Errorf("client %d at %d: %w", i, seq, err)
				}
				if !bytes.Contains(msg, fmt.Appendf(nil, `"seq":%d,`, seq)) {
					return fmt.Errorf("client %d: want event %d, got %s", i, seq, msg)
				}
			}
			return nil
		})
	}
	require.NoError(t, reading.Wait())
}

// A client that reads nothing for 5 minutes is disconnected.
func TestStalledClientIsClosed(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		n := startPipes(t, nil)
		p, _ := n.connect("ann")
		start := time.Now()
		p.send(&wire.Ping{ID: 7})
		synctest.Wait()
		for n.server.Sessions() > 0 {
			time.Sleep(time.Second) // virtual time
		}
		require.Equal(t, 5*time.Minute, time.Since(start).Truncate(time.Minute))
		_, _, err := p.ws.ReadMessage()
		require.Error(t, err)
		require.InDelta(t, 1, testutil.ToFloat64(n.server.metrics.closes.WithLabelValues("4002")), 0)
	})
}

// An idle client stays connected as long as it answers pings.
func TestIdleClientStaysConnected(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		n := startPipes(t, nil)
		p, _ := n.connect("ann")
		go func() {
			time.Sleep(20 * time.Minute) // virtual time
			_ = p.ws.WriteMessage(websocket.TextMessage, wire.AppendClient(nil, &wire.Ping{ID: 7}))
		}()
		require.Equal(t, uint64(7), next[*wire.Pong](p).Re)
	})
}

// Messages are decoded however the network splits them, and with pongs between them.
func TestFragmentedFramesAreRead(t *testing.T) {
	t.Parallel()
	n := startPipes(t, nil)
	p, _ := n.connect("ann")
	p.ws.SetPingHandler(func(string) error { return nil }) // an answer to a heartbeat could land inside a split frame
	const masked = 0x80
	frame := func(kind byte, text string) []byte {
		return append([]byte{kind, masked | byte(len(text)), 0, 0, 0, 0}, text...) // a mask of zeros changes nothing
	}
	pong, last := frame(0x80|websocket.PongMessage, "beat"), byte(0x80)
	said := slices.Concat(
		pong, pong, frame(last|websocket.TextMessage, `{"t":"ping","id":1}`), pong,
		frame(websocket.TextMessage, `{"t":"ping",`), pong, frame(last, `"id":2}`), frame(last|websocket.TextMessage, `{"t":"ping","id":3}`),
	)
	for cut := range said {
		go func() {
			_, _ = p.ws.NetConn().Write(said[:cut])
			_, _ = p.ws.NetConn().Write(said[cut:])
		}()
		for id := range uint64(3) {
			require.Equal(t, id+1, next[*wire.Pong](p).Re, "cut at %d", cut)
		}
	}
}
