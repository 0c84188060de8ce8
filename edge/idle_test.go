package edge

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/programtest"
)

// idleClients is the environment variable with the URL for a child process.
const idleClients = "PARLEY_TEST_IDLE_CLIENTS"

// TestMain runs the tests, or the child process of the benchmark.
func TestMain(m *testing.M) {
	if url := os.Getenv(idleClients); url != "" {
		if err := beIdle(url); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// idle is the number of clients in BenchmarkIdle.
const idle = 10_000

// BenchmarkIdle measures the cost of an idle connection: 10,000 users from another process have signed in, and have
// been pinged since. It divides the memory of the whole process by the number of clients, in bytes.
func BenchmarkIdle(b *testing.B) {
	b.Run("plain", func(b *testing.B) { benchmarkIdle(b, start) })
	b.Run("TLS", func(b *testing.B) { benchmarkIdle(b, startTLS) })
	b.Run("compression", func(b *testing.B) {
		benchmarkIdle(b, func(t testing.TB, change func(*Config)) *node {
			return start(t, func(c *Config) {
				change(c)
				c.Compression = true
			})
		})
	})
}

func benchmarkIdle(b *testing.B, start func(testing.TB, func(*Config)) *node) {
	n := start(b, func(c *Config) {
		c.Heartbeat, c.Logger = 10*time.Second, slog.New(slog.NewTextHandler(io.Discard, nil))
	})
	for b.Loop() {
		before := resident(b)
		clients := exec.CommandContext(b.Context(), os.Args[0])
		clients.Env = append(os.Environ(), idleClients+"=ws"+strings.TrimPrefix(n.http.URL, "http")+"/v1/ws") // or wss
		clients.Stderr = os.Stderr
		in, err := clients.StdinPipe()
		require.NoError(b, err)
		out, err := clients.StdoutPipe()
		require.NoError(b, err)
		require.NoError(b, clients.Start())
		_, err = bufio.NewReader(out).ReadString('\n') // all clients have been pinged
		require.NoError(b, err)
		b.ReportMetric(float64(resident(b)-before)/idle, "RSS-B/conn")
		runtime.GC()
		debug.FreeOSMemory()
		b.ReportMetric(float64(resident(b)-before)/idle, "RSS-B/conn-after-GC")
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		b.ReportMetric(float64(m.HeapInuse)/idle, "heap-B/conn")
		b.ReportMetric(float64(m.StackInuse)/idle, "stack-B/conn")
		b.ReportMetric(float64(runtime.NumGoroutine())/idle, "goroutines/conn")
		require.NoError(b, in.Close())
		require.NoError(b, clients.Wait())
	}
}

// resident returns the resident memory of the process, in bytes.
func resident(t testing.TB) int {
	t.Helper()
	programtest.Need(t, "Linux")
	data, err := os.ReadFile("/proc/self/statm")
	require.NoError(t, err)
	pages, err := strconv.Atoi(strings.Fields(string(data))[1])
	require.NoError(t, err)
	return pages * os.Getpagesize()
}

// beIdle connects clients that only answer pings. It prints a line when all have been pinged, and ends with its
// input.
func beIdle(url string) error {
	var connecting errgroup.Group
	connecting.SetLimit(64)
	pinged := make(chan struct{}, 100*idle)
	for i := range idle {
		connecting.Go(func() error {
			token, err := auth.Issue(auth.Key{Secret: secret}, fmt.Sprint("user-", i), "", time.Now().Add(time.Hour))
			if err != nil {
				return err
			}
			d := websocket.Dialer{
				EnableCompression: true,
				ReadBufferSize:    512, WriteBufferSize: 512,
				TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // it is the test's server
			}
			ws, r, err := d.DialContext(context.Background(), url, nil)
			if err != nil {
				return err
			}
			_ = r.Body.Close()
			if err := ws.WriteMessage(websocket.TextMessage, wire.AppendClient(nil, &wire.Hello{ID: 1, Token: token})); err != nil {
				return err
			}
			if _, _, err := ws.ReadMessage(); err != nil {
				return err
			}
			answer, first := ws.PingHandler(), true
			ws.SetPingHandler(func(data string) error {
				if first {
					first = false
					pinged <- struct{}{}
				}
				return answer(data)
			})
			go func() { _, _, _ = ws.ReadMessage() }()
			return nil
		})
	}
	if err := connecting.Wait(); err != nil {
		return err
	}
	for range idle {
		<-pinged
	}
	fmt.Fprintln(os.Stdout, "ready")
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}
