package edge

import (
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// closing reads until the connection ends, answers pings, and returns the close code.
func (p *peer) closing() <-chan int {
	code := make(chan int, 1)
	go func() { // ends with the connection
		for {
			if _, _, err := p.ws.ReadMessage(); err != nil {
				var e *websocket.CloseError
				if !errors.As(err, &e) {
					code <- 0
					return
				}
				code <- e.Code
				return
			}
		}
	}()
	return code
}

func TestAClientThatAnswersStaysConnectedWhenTheWallClockIsSetForward(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var wall clock.Settable
		n := startPipes(t, func(c *Config) { c.Now = wall.Now })
		ann, _ := n.connect("ann")
		closed := ann.closing()
		wall.Step(2 * time.Minute)
		time.Sleep(5 * time.Minute) // virtual time
		synctest.Wait()
		select {
		case code := <-closed:
			t.Fatalf("closed with %d", code)
		default:
		}
		require.Equal(t, 1, n.server.connections())
	})
}

// A clock that is set to another year for a moment ends no session, and refuses no token.
func TestTokensStayValidWhenTheWallClockJumps(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var wall clock.Settable
		n := startPipes(t, func(c *Config) { c.Now, c.TokenClock = wall.Now, clock.NewSteady(wall.Now).Now })
		ann, _ := n.connect("ann")
		closed := ann.closing()
		wall.Step(365 * 24 * time.Hour)
		n.connect("ben")
		time.Sleep(2 * n.server.cfg.Heartbeat) // virtual time
		synctest.Wait()
		require.Empty(t, closed)
		wall.Step(-365 * 24 * time.Hour) // the tokens are good for an hour
		time.Sleep(61 * time.Minute)     // virtual time
		require.Equal(t, wire.CloseNoHello, <-closed)
	})
}

func TestASilentClientIsClosedWhenTheWallClockIsSetBack(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var wall clock.Settable
		n := startPipes(t, func(c *Config) { c.Now = wall.Now })
		ann, _ := n.connect("ann")
		ann.ws.SetPingHandler(func(string) error { return nil })
		closed := ann.closing()
		start := time.Now()
		wall.Step(-time.Hour)
		require.Equal(t, wire.CloseSilent, <-closed)
		require.LessOrEqual(t, time.Since(start), 3*n.server.cfg.Heartbeat+time.Second)
	})
}

func TestANodeThatMustNotServeSaysWhyItIsNotReady(t *testing.T) {
	t.Parallel()
	var wrong atomic.Bool
	n := start(t, func(c *Config) {
		c.CheckHealth = func() error {
			if wrong.Load() {
				return errors.New("its clock is a year ahead")
			}
			return nil
		}
	})
	ask := func() (int, string) {
		answer, err := n.http.Client().Get(n.http.URL + "/readyz")
		require.NoError(t, err)
		defer func() { require.NoError(t, answer.Body.Close()) }()
		body, err := io.ReadAll(answer.Body)
		require.NoError(t, err)
		return answer.StatusCode, string(body)
	}
	wrong.Store(true)
	status, body := ask()
	require.Equal(t, http.StatusServiceUnavailable, status)
	require.Equal(t, "its clock is a year ahead\n", body)
	wrong.Store(false)
	require.Eventually(t, func() bool { status, _ := ask(); return status == http.StatusOK }, time.Minute, time.Millisecond)
}
