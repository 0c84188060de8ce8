package node

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/adminserver"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// stall sends the head of a request, and none of the body that it announces.
func stall(t *testing.T, network transport.Network, to net.Listener, request string, header ...string) net.Conn {
	t.Helper()
	conn, err := network.Dial(t.Context(), to.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	header = append(header, "Host: chat.example.net", "Content-Length: 100")
	_, err = fmt.Fprintf(conn, "%s HTTP/1.1\r\n%s\r\n\r\n", request, strings.Join(header, "\r\n"))
	require.NoError(t, err)
	return conn
}

// readUntilClosed returns all that the server sends. It fails if the server keeps the connection.
func readUntilClosed(t *testing.T, conn net.Conn) string {
	t.Helper()
	require.NoError(t, conn.SetReadDeadline(time.Now().Add(time.Minute)))
	all, err := io.ReadAll(conn)
	require.NoError(t, err)
	return string(all)
}

func serveForTest(t *testing.T, l net.Listener, handler http.Handler) {
	t.Helper()
	var servers httpServers
	servers.serve(l, handler, quiet.Logger)
	t.Cleanup(func() { require.NoError(t, servers.close()) })
}

func TestBurstOfStalledBodiesLocksNobodyOut(t *testing.T) {
	t.Parallel()
	tcp := transport.TCP()
	l, err := tcp.Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	limiter := &clientLimiter{limit: clientLimit(512), log: quiet.Logger}
	serveForTest(t, countedListener{l, limiter}, limiter.handler(http.HandlerFunc(serveLivez)))
	var conns []net.Conn
	for range 270 {
		conns = append(conns, stall(t, tcp, l, "POST /v1/conversations"))
	}
	for _, conn := range conns {
		require.Contains(t, readUntilClosed(t, conn), "Connection: close")
	}
	require.Eventually(t, func() bool { return limiter.open.Load() == 0 }, time.Minute, time.Millisecond)
	require.Contains(t, readUntilClosed(t, stall(t, tcp, l, "GET /livez", "Connection: close")), "alive")
}

func TestEveryListenerClosesAfterAnEarlyResponse(t *testing.T) {
	n, err := New(t.Context(), testConfig(t), quiet)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close()) }()
	require.NoError(t, n.Start(t.Context()))
	statuses := make(map[net.Conn]int)
	for _, c := range []struct {
		listener net.Listener
		request  string
		status   int
	}{
		{n.listeners.Edge, "POST /v1/conversations", http.StatusUnauthorized},
		{n.listeners.Edge, "POST /v1//conversations", http.StatusTemporaryRedirect},
		{n.listeners.Edge, "POST /v1/unknown", http.StatusNotFound},
		{n.listeners.Edge, "GET /", http.StatusOK},
		{n.listeners.Admin, "POST /v1/status", http.StatusForbidden},
		{n.listeners.Metrics, "GET /metrics", http.StatusOK},
		{n.listeners.Metrics, "POST /unknown", http.StatusNotFound},
	} {
		statuses[stall(t, transport.TCP(), c.listener, c.request)] = c.status
	}
	for conn, status := range statuses {
		head, _, _ := strings.Cut(readUntilClosed(t, conn), "\r\n\r\n")
		require.Contains(t, head, fmt.Sprint("HTTP/1.1 ", status))
		require.Contains(t, head, "Connection: close")
	}
}

// The HTTP server answers some requests without calling its handler.
func TestStalledBodyHasADeadlineWithoutAHandler(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		network := transporttest.NewMemory()
		l, err := network.Listen(t.Context(), "node:80")
		require.NoError(t, err)
		serveForTest(t, l, &lateHandler{})
		require.Contains(t, readUntilClosed(t, stall(t, network, l, "OPTIONS *")), "HTTP/1.1 200")
		require.Contains(t, readUntilClosed(t, stall(t, network, l, "POST /", "Expect: more")), "HTTP/1.1 417")

		began := time.Now() // virtual time
		require.Contains(t, readUntilClosed(t, stall(t, network, l, "POST /")), "the node is starting")
		// Go 1.27 lingers for half a second more, and this network has no half-close that would hide it.
		require.Contains(t, []time.Duration{time.Second, 1500 * time.Millisecond}, time.Since(began),
			"after a handler's response, it is short")
	})
}

// pipeListener accepts one connection that has no buffers.
type pipeListener struct {
	net.Listener
	conn net.Conn
}

func (l *pipeListener) Accept() (conn net.Conn, err error) {
	if conn, l.conn = l.conn, nil; conn == nil {
		return l.Listener.Accept()
	}
	return conn, nil
}

func TestUnreadResponseHasADeadline(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		l, err := transporttest.NewMemory().Listen(t.Context(), "node:80")
		require.NoError(t, err)
		client, server := net.Pipe()
		serveForTest(t, &pipeListener{l, server}, &lateHandler{})
		_, err = io.WriteString(client, "GET /livez HTTP/1.1\r\nHost: node\r\n\r\n")
		require.NoError(t, err)
		time.Sleep(time.Minute) // virtual time
		_, err = client.Read(make([]byte, 1))
		require.ErrorIs(t, err, io.EOF)
	})
}

func TestOperatorsCommandOutlastsTheDeadlines(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		network, cfg := transporttest.NewMemory(), testConfig(t)
		l, err := network.Listen(t.Context(), "node:80")
		require.NoError(t, err)
		slow := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			time.Sleep(time.Hour) // virtual time
			_, _ = fmt.Fprint(w, "canceled: ", r.Context().Err())
		})
		cfg.Admin.Listen, cfg.Admin.Insecure = ":9080", true
		authorizer := adminserver.NewAuthorizer(slow, adminserver.OwnCredential{}, adminserver.NewRules(cfg, adminserver.Credentials{}, quiet.Logger), quiet.Logger)
		serveForTest(t, l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.RemoteAddr, r.Host = "127.0.0.1:1", "localhost"
			authorizer.ServeHTTP(w, r)
		}))
		conn := stall(t, network, l, "POST /v1/status")
		_, err = conn.Write(make([]byte, 100))
		require.NoError(t, err)
		response, err := io.ReadAll(conn) // until the connection has been idle
		require.NoError(t, err)
		require.Contains(t, string(response), "canceled: <nil>")
		require.NotContains(t, string(response), "Connection: close", "its body was read")
	})
}
