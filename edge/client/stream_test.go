package client

import (
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/region/event"
)

// startProxy starts a proxy that does not let WebSockets pass. It returns its URL, and a function that cuts all
// connections.
func startProxy(t *testing.T, to string) (at string, cut func()) {
	t.Helper()
	target, err := url.Parse(to)
	require.NoError(t, err)
	pass := httputil.NewSingleHostReverseProxy(target)
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Upgrade")
		r.Header.Del("Connection")
		pass.ServeHTTP(w, r)
	}))
	t.Cleanup(h.Close)
	return h.URL, h.CloseClientConnections
}

// startNginx does the same with nginx, whose default configuration passes no WebSockets.
func startNginx(t *testing.T, to string) (at string, cut func()) {
	t.Helper()
	nginx := programtest.Path(t, "nginx")
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	address := l.Addr().String()
	require.NoError(t, l.Close())
	dir := t.TempDir()
	config := "daemon off; master_process off; pid " + dir + "/pid; error_log stderr crit; events {}\nhttp { access_log off; server { listen " + address + "; location / { proxy_pass " + to + "; } }\n"
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		config += kind + "_temp_path " + dir + "/" + kind + ";\n"
	}
	file := filepath.Join(dir, "nginx.conf")
	require.NoError(t, os.WriteFile(file, []byte(config+"}\n"), 0o600))
	start := func() *exec.Cmd {
		c := exec.CommandContext(t.Context(), nginx, "-e", "stderr", "-c", file)
		c.Stderr = t.Output()
		require.NoError(t, c.Start())
		return c
	}
	c := start()
	stop := func() {
		_ = c.Process.Kill() // may have ended with the test's context
		_ = c.Wait()
	}
	t.Cleanup(func() { stop() })
	return "http://" + address, func() {
		stop()
		c = start()
	}
}

// Where a proxy blocks WebSockets, a client can do the same as elsewhere, and gets each event once and in order, also
// after its connections were cut.
func TestClientWorksWhereWebSocketsAreBlocked(t *testing.T) {
	for name, start := range map[string]func(*testing.T, string) (string, func()){"proxy": startProxy, "nginx": startNginx} {
		t.Run(name, func(t *testing.T) { talkThroughProxy(t, start) })
	}
}

func talkThroughProxy(t *testing.T, start func(*testing.T, string) (string, func())) {
	t.Helper()
	node := startNode(t)
	proxy, cut := start(t, node)
	seen := make(chan *wire.Presence, 10)
	ann := enter(t, proxy, "ann", func(c *Config) {
		notice := c.Handlers.Notice
		c.Handlers.Notice = func(f wire.ServerFrame) {
			if is, ok := f.(*wire.Presence); ok {
				seen <- is
			}
			notice(f)
		}
	})
	ben := enter(t, node, "ben", nil)
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Members: []string{"ben"}})
	require.NoError(t, err)
	const messages = 60
	for i := range messages {
		_, err := ann.Send(t.Context(), wire.Send{Conv: room.ID, Text: "from ann"})
		require.NoError(t, err)
		_, err = ben.Send(t.Context(), wire.Send{Conv: room.ID, Text: "from ben"})
		require.NoError(t, err)
		if i%20 == 10 {
			cut()
		}
	}
	ann.until(func() bool { return ann.count == 1+2*messages })
	ben.until(func() bool { return ben.count == 1+2*messages })
	require.Equal(t, ben.heard, ann.heard)
	require.Empty(t, ann.violations)
	require.NoError(t, ann.Watch(t.Context(), "ben"))
	require.Equal(t, wire.Online, (<-seen).Status)
}

func TestClientLeavesAnEventStreamOnceAWebSocketCanBeOpened(t *testing.T) {
	node := startNode(t)
	target, err := url.Parse(node)
	require.NoError(t, err)
	pass := httputil.NewSingleHostReverseProxy(target)
	var isOpen atomic.Bool
	streams, sockets := make(chan struct{}, 10), make(chan struct{}, 10)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/v1/stream":
			streams <- struct{}{}
		case r.Header.Get("Upgrade") == "" || isOpen.Load():
		default:
			http.Error(w, "no WebSockets here", http.StatusForbidden)
			sockets <- struct{}{}
			return
		}
		pass.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	states := make(chan State, 10)
	ann := enter(t, proxy.URL, "ann", func(c *Config) {
		c.socketDelay = 10 * time.Millisecond
		c.Handlers.State = func(s State) { states <- s }
	})
	defer ann.Close() // before the proxy, which waits for it
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom})
	require.NoError(t, err)
	<-streams
	<-sockets
	<-sockets // the attempts go on
	first := <-states
	require.NotNil(t, first.Welcome)
	isOpen.Store(true)
	for i := range 100 {
		_, err := ann.Send(t.Context(), wire.Send{Conv: room.ID, Text: "from ann"})
		require.NoError(t, err, i)
	}
	second := <-states
	require.NotNil(t, second.Welcome, "%v", second.Err)
	require.NotEqual(t, first.Welcome.Session, second.Welcome.Session)
	ann.until(func() bool { return ann.count == 1+100 })
	require.Empty(t, ann.violations)
	require.Empty(t, streams)
}
