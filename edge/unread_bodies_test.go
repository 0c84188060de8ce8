package edge

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// beginRefusedUpload sends the head of a request, and checks that the whole refusal arrives without the body.
func beginRefusedUpload(t *testing.T, protocol string) net.Conn {
	t.Helper()
	network := transporttest.NewMemory()
	l, err := network.Listen(t.Context(), "node:80")
	require.NoError(t, err)
	refuse := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "no", http.StatusForbidden)
		_ = http.NewResponseController(w).Flush()
	})
	server := &http.Server{Handler: CloseUnread(refuse), ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(l) }()
	t.Cleanup(func() { _ = server.Close() })

	conn, err := network.Dial(t.Context(), "node:80")
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	began := time.Now()
	_, err = fmt.Fprintf(conn, "POST / %s\r\nHost: node\r\nConnection: close\r\nContent-Length: 1000000000\r\n\r\n", protocol)
	require.NoError(t, err)

	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	require.NoError(t, err)
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusForbidden, response.StatusCode)
	require.Equal(t, "no\n", string(text))
	require.Zero(t, time.Since(began))
	return conn
}

func TestRefusedBodyIsDiscardedWithinBounds(t *testing.T) {
	for name, c := range map[string]struct {
		protocol    string
		piece       int
		pause, want time.Duration
	}{
		"stalled":       {"HTTP/1.1", 1, time.Minute, time.Second},
		"stalled later": {"HTTP/1.1", 1 << 20, time.Minute, 10 * time.Second},
		"trickling":     {"HTTP/1.1", 1, 300 * time.Millisecond, time.Second},
		"slow":          {"HTTP/1.1", 16 << 10, 7 * time.Second, 5 * time.Minute},
		"endless":       {"HTTP/1.0", 1 << 20, 100 * time.Millisecond, 31*100*time.Millisecond + time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				conn, began := beginRefusedUpload(t, c.protocol), time.Now()
				closed := make(chan time.Duration, 1)
				go func() {
					_, _ = io.Copy(io.Discard, conn)
					closed <- time.Since(began)
				}()
				for piece := make([]byte, c.piece); len(closed) == 0; {
					_, _ = conn.Write(piece)
					time.Sleep(c.pause) // virtual time
				}
				// The HTTP server may linger for half a second more.
				require.Contains(t, []time.Duration{c.want, c.want + time.Second/2}, <-closed)
			})
		})
	}
}
