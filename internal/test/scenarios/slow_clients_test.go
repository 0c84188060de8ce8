package scenarios

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/stall"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// accessLink is a client's own network. Like a kernel, it buffers what the client writes.
type accessLink struct {
	world         *worldtest.World
	kbits         int          // per second, for each connection and direction
	blocksSockets bool         // it closes a connection that asks for a WebSocket
	isMute        atomic.Bool  // WebSockets open, and then carry nothing
	losses        atomic.Int32 // connections that the client has reported as failed or lost
}

func (l *accessLink) dial(ctx context.Context, network, address string) (net.Conn, error) {
	far, err := l.world.Dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	own, near := net.Pipe()
	var isSocket atomic.Bool
	carry := func(from, to net.Conn, buffered int) {
		packets := make(chan []byte, buffered)
		go func() {
			defer to.Close()
			for p := range packets {
				time.Sleep(time.Duration(8*len(p)) * time.Millisecond / time.Duration(l.kbits)) // virtual time
				_, _ = to.Write(p)                                                              // the other direction ends the connection
			}
		}()
		defer close(packets)
		for isFirst := true; ; isFirst = false {
			p := make([]byte, 1400)
			n, err := from.Read(p)
			if bytes.HasPrefix(p, []byte("GET /v1/ws")) {
				isSocket.Store(true)
			}
			if err != nil || (isSocket.Load() && l.blocksSockets) {
				return
			}
			if isFirst || !isSocket.Load() || !l.isMute.Load() {
				packets <- p[:n]
			}
		}
	}
	go carry(near, far, 100)
	go carry(far, near, 0) // the World's connection has the buffer
	return own, nil
}

// connect connects a user through the link, and returns how long that took.
func (l *accessLink) connect(t *testing.T, name string, cfg client.Config) (*worldtest.User, time.Duration) {
	cfg.URLs, cfg.Token, cfg.Dial = l.world.Region("aa").URLs(), client.StaticToken(l.world.Token(name, "aa")), l.dial
	cfg.Handlers.State = func(s client.State) {
		if s.Err != nil {
			l.losses.Add(1)
		}
	}
	start, u := time.Now(), l.world.Connect(name, cfg)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	_, err := u.Connected(ctx)
	require.NoError(t, err)
	return u, time.Since(start)
}

// withSlowClients runs a test in one region that compresses, with a user on a fast network.
func withSlowClients(t *testing.T, test func(t *testing.T, w *worldtest.World, ann *worldtest.User)) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		// Packets may still be on the links.
		t.Cleanup(func() { time.Sleep(time.Hour) }) // virtual time
		compress := func(c *config.Config) { c.Edge.Compression = true }
		w := worldtest.New(t, worldtest.Config{Regions: []string{"aa"}, Shards: 1, Configure: compress})
		test(t, w, w.Region("aa").SignIn("ann"))
	})
}

func TestSlowClientsWithManyConversationsGetOnline(t *testing.T) {
	license, err := os.ReadFile("../../../LICENSE")
	require.NoError(t, err)
	words, random := strings.Fields(string(license)), rand.New(rand.NewPCG(1, 1))
	withSlowClients(t, func(t *testing.T, w *worldtest.World, ann *worldtest.User) {
		var rooms []event.Conv
		for i := range 200 {
			random.Shuffle(len(words), func(i, j int) { words[i], words[j] = words[j], words[i] })
			rooms = append(rooms, ann.CreateRoom(fmt.Sprint("room ", i)))
			ann.Say(rooms[i], strings.Join(words, " ")[:150])
		}
		for _, test := range []struct {
			compresses, blocksSockets bool
			within                    time.Duration
		}{
			{compresses: true, within: 10 * time.Second},
			{within: 25 * time.Second},
			{blocksSockets: true, within: 25 * time.Second},
		} {
			link := &accessLink{world: w, kbits: 64, blocksSockets: test.blocksSockets}
			u, took := link.connect(t, "ann", client.Config{Compression: test.compresses})
			u.Close()
			t.Logf("compression: %t, event stream: %t: online after %s", test.compresses, test.blocksSockets, took)
			require.Less(t, took, test.within)
		}

		// A hello with all cursors takes longer than the server waits.
		state := ann.ResumeState()
		for _, room := range rooms[:100] {
			ann.Say(room, "missed")
		}
		u, _ := (&accessLink{world: w, kbits: 16}).connect(t, "ann", client.Config{Compression: true, Resume: state})
		for _, room := range rooms[:100] {
			u.WaitFor(room, "missed")
		}
	})
}

// longestText is the text of a message of 16 KB. In JSON, escapedText has six times that size.
var longestText, escapedText = strings.Repeat("x", 16_000), strings.Repeat("\x01", 16_000)

func TestSlowClientsSendAndReceiveLargeFrames(t *testing.T) {
	for name, blocksSockets := range map[string]bool{"WebSocket": false, "event stream": true} {
		t.Run(name, func(t *testing.T) {
			withSlowClients(t, func(t *testing.T, w *worldtest.World, ann *worldtest.User) {
				room := ann.CreateRoom("tea")
				for range 14 {
					ann.Say(room, longestText)
				}
				ann.Say(room, "the end")
				link := &accessLink{world: w, kbits: 16, blocksSockets: blocksSockets}
				u, _ := link.connect(t, "ann", client.Config{})
				ctx, cancel := stall.WithTimeout(t.Context(), u, 30*time.Second) // as in the terminal
				defer cancel()
				page, err := u.History(ctx, wire.History{Conv: room, Limit: 15})
				require.NoError(t, err)
				require.Len(t, page.Events, 15)
				_, err = u.Send(ctx, wire.Send{Conv: room, Text: escapedText})
				require.NoError(t, err)

				// This frame takes longer than two heartbeats, and than a request's deadline.
				padded := `{"t":"ping","id":1` + strings.Repeat(" ", 200_000) + "}"
				require.NoError(t, u.SendFrame([]byte(padded)))
				_, err = u.Ping(t.Context(), wire.Ping{})
				require.NoError(t, err)
				require.Zero(t, link.losses.Load())
				require.ErrorIs(t, ctx.Err(), context.DeadlineExceeded, "heartbeats are no progress")
			})
		})
	}
}

func TestClientsStayOnTheEventStreamWhileWebSocketsCarryNothing(t *testing.T) {
	withSlowClients(t, func(t *testing.T, w *worldtest.World, ann *worldtest.User) {
		link := &accessLink{world: w, kbits: 1000}
		link.isMute.Store(true)
		u, took := link.connect(t, "ann", client.Config{})
		require.Less(t, took, 11*time.Second)
		u.Say(ann.CreateRoom("tea"), "hello")
		session := func() string {
			welcome, err := u.Connected(t.Context())
			require.NoError(t, err)
			return welcome.Session
		}
		first := session()
		time.Sleep(90 * time.Second) // virtual time
		require.Equal(t, first, session())
		link.isMute.Store(false)
		time.Sleep(2 * time.Minute) // virtual time
		require.NotEqual(t, first, session())
		require.EqualValues(t, 1, link.losses.Load())
	})
}
