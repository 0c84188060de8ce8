package scenarios

import (
	"context"
	"errors"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

// slowConn delays each write, as if the node were far from the client.
type slowConn struct{ net.Conn }

// Write implements net.Conn.
func (c slowConn) Write(p []byte) (int, error) {
	time.Sleep(90 * time.Millisecond) // virtual time
	return c.Conn.Write(p)
}

// Clients near bb, whom GeoDNS sends to aa, measure the distances and move. aa then recommends bb to further clients of
// their network, and parley status shows how many there were.
func TestMisroutedClientsMoveToTheNearestRegion(t *testing.T) {
	run(t, worldtest.Config{Delay: 20 * time.Millisecond}, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		dial := func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := w.Dial(ctx, network, address)
			if err != nil || "http://"+address == bb.nodes.URL() {
				return conn, err
			}
			return slowConn{conn}, nil
		}
		requireMoves := func(users ...string) {
			var clients []*worldtest.User
			for _, user := range users {
				token := client.StaticToken(w.Token(user, "aa"))
				cfg := client.Config{URLs: aa.nodes.URLs(), Token: token, Roam: true, Dial: dial}
				clients = append(clients, w.Connect(user, cfg))
			}
			for _, u := range clients {
				w.Eventually(u.Name+" is connected to bb", func() bool {
					welcome, err := u.Connected(w.ctx)
					return err == nil && welcome.Region == "bb"
				})
			}
		}
		requireMoves("ann", "amy", "abe")

		welcome, err := aa.user("ben").Connected(w.ctx) // relayed to bb
		require.NoError(t, err)
		require.Equal(t, "aa", welcome.Region)
		require.Equal(t, &wire.Place{Name: "bb", URL: bb.nodes.URL()}, welcome.Better)
		requireMoves("ada")

		networks := []report.MisroutedNetwork{{Network: "127.0.0.0/16", Nearest: "bb", Clients: 4}}
		require.Equal(t, &report.Misrouted{Clients: 4, Networks: networks}, aa.status().Misrouted)
		require.Regexp(t, `(?m)^127\.0\.0\.0/16 +bb +4$`, aa.statusTable())
		require.Nil(t, bb.status().Misrouted)
		require.Nil(t, w.cc.status().Misrouted)
	})
}

// As in parley dev, all regions are equally near the client, but far from each other.
func TestClientReturnsHomeAfterAnOutage(t *testing.T) {
	run(t, worldtest.Config{Delay: 60 * time.Millisecond}, func(t *testing.T, w *world) {
		var (
			mu     sync.Mutex
			isDown bool
			conns  []net.Conn
		)
		setDown := func(down bool) {
			mu.Lock()
			defer mu.Unlock()
			isDown = down
			for _, conn := range conns {
				_ = conn.Close()
			}
		}
		dial := func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := w.Dial(ctx, network, address)
			if err != nil || "http://"+address != w.aa.nodes.URL() {
				return conn, err
			}
			mu.Lock()
			defer mu.Unlock()
			if isDown {
				return nil, errors.Join(errors.New("aa is down"), conn.Close())
			}
			conns = append(conns, conn)
			return conn, nil
		}
		token := client.StaticToken(w.Token("ann", "aa"))
		ann := w.Connect("ann", client.Config{URLs: []string{w.aa.nodes.URL()}, Token: token, Roam: true, Dial: dial})
		isHome := func() bool {
			welcome, err := ann.Connected(w.ctx)
			require.NoError(t, err)
			return welcome.Region == "aa"
		}
		time.Sleep(time.Second) // virtual time, in which the client learns the other regions
		setDown(true)
		w.Eventually("ann is in another region", func() bool { return !isHome() })
		setDown(false)
		w.Eventually("ann is back in aa", isHome)
	})
}
