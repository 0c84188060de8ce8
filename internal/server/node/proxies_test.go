package node

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/transport"
)

// Only a trusted load balancer can set the address of a client.
func TestOnlyTrustedProxiesNameTheClient(t *testing.T) {
	t.Parallel()
	programtest.Need(t, "Linux")
	l, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprint(w, r.RemoteAddr)
	}))
	_ = server.Listener.Close()
	var log bytes.Buffer // read after the server has stopped
	server.Listener, err = behindProxies(l, []string{"127.0.0.0/30"}, slog.New(slog.NewTextHandler(&log, nil)))
	require.NoError(t, err)
	server.Start()
	t.Cleanup(server.Close)
	const header = "PROXY TCP4 203.0.113.7 203.0.113.1 5000 443\r\n"
	for _, c := range []struct {
		from, header, want string
	}{
		{"127.0.0.3", header, "200 203.0.113.7:5000"},
		{"127.0.0.3", "", ""},
		{"127.0.0.4", "", "200 127.0.0.4:"},
		{"127.0.0.4", header, "400 "},
	} {
		from := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(c.from)}}
		conn, err := from.DialContext(t.Context(), "tcp", l.Addr().String())
		require.NoError(t, err)
		_, err = io.WriteString(conn, c.header+"GET / HTTP/1.1\r\nHost: one\r\nConnection: close\r\n\r\n")
		require.NoError(t, err)
		said := ""
		if answer, err := http.ReadResponse(bufio.NewReader(conn), nil); err == nil {
			body, err := io.ReadAll(answer.Body)
			require.NoError(t, err)
			said = fmt.Sprint(answer.StatusCode, " ", string(body))
		}
		_ = conn.Close()
		require.Equal(t, c.want == "", said == "", said)
		require.True(t, strings.HasPrefix(said, c.want), "from %s with %q: %s", c.from, c.header, said)
	}
	server.Close()
	lines := strings.Split(strings.TrimSpace(log.String()), "\n")
	require.Len(t, lines, 2, log.String())
	require.Contains(t, lines[0], "from=127.0.0.3:")
	require.Regexp(t, `not in edge\.proxies.* from=127\.0\.0\.4:`, lines[1])
}

// The server limits the send buffer of each TCP connection, for clients that read nothing.
func TestServerReachesTheTCPConnectionOfEachClient(t *testing.T) {
	for name, from := range map[string][]string{"direct": nil, "through a proxy": {"127.0.0.1"}} {
		t.Run(name, func(t *testing.T) {
			tcp, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			l, err := behindProxies(countedListener{tcp, &clientLimiter{limit: 10, log: slog.New(slog.DiscardHandler)}}, from, slog.New(slog.DiscardHandler))
			require.NoError(t, err)
			defer l.Close()
			client, err := net.Dial("tcp", tcp.Addr().String())
			require.NoError(t, err)
			defer client.Close()
			conn, err := l.Accept()
			require.NoError(t, err)
			defer conn.Close()
			for isWrapped := true; isWrapped; {
				var wrapper interface{ NetConn() net.Conn }
				if wrapper, isWrapped = conn.(interface{ NetConn() net.Conn }); isWrapped {
					conn = wrapper.NetConn()
				}
			}
			require.IsType(t, &net.TCPConn{}, conn)
		})
	}
}
