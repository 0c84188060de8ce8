package linechat

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestTimeoutEndsTheFirstAttemptsWithTheirCause(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		token := func(context.Context) (string, error) { return "", syscall.EACCES }
		start := time.Now()
		c, err := New(Config{
			URL: "http://127.0.0.1", Token: token, In: strings.NewReader(""), Out: io.Discard, Timeout: time.Minute,
		})
		require.NoError(t, err)
		err = c.Run(t.Context())
		require.ErrorContains(t, err, "no connection for 1m0s")
		require.ErrorIs(t, err, syscall.EACCES)
		require.Equal(t, time.Minute, time.Since(start))
	})
}

func TestTimeoutAlsoAppliesAfterALostConnection(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer conn.Close()
		_ = server.Listener.Close()
		_, _, _ = conn.ReadMessage()
		welcome := &wire.Welcome{Re: 1, User: "ann", Session: "s", Region: "aa", Home: "aa", HeartbeatMS: 60_000}
		welcome.Node = "aa-1"
		_ = conn.WriteMessage(websocket.TextMessage, wire.AppendServer(nil, welcome))
	})
	server.Start()
	defer server.Close()
	in, _ := io.Pipe()
	defer in.Close()
	c, err := New(Config{
		URL: server.URL, Token: client.StaticToken("t"), In: in, Out: io.Discard, Timeout: 200 * time.Millisecond,
	})
	require.NoError(t, err)
	require.ErrorContains(t, c.Run(t.Context()), "no connection for 200ms")
}
