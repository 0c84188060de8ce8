package wan_test

import (
	"io"
	"net"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/nettest"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/wan"
)

// over lays a network of three regions over real sockets.
func over(t testing.TB, spec string) *wan.WAN {
	t.Helper()
	w := wan.New(transport.TCP(), load(t, spec), wan.Config{})
	t.Cleanup(func() { require.NoError(t, w.Close()) })
	return w
}

func TestConnPassesNettest(t *testing.T) {
	for _, spec := range []string{"false", "1ms"} {
		t.Run(spec, func(t *testing.T) {
			w := over(t, spec)
			nettest.TestConn(t, func() (c1, c2 net.Conn, stop func(), err error) {
				c1, c2 = connect(t, w, us, eu, "127.0.0.1:0")
				return c1, c2, func() { _ = c1.Close(); _ = c2.Close() }, nil
			})
		})
	}
}

func TestTheAcceptingSideEndsItsStreamAlone(t *testing.T) {
	here, there := connect(t, over(t, "1ms"), us, eu, "127.0.0.1:0")
	send(t, there, "all I had")
	require.NoError(t, there.(*net.TCPConn).CloseWrite())
	got, err := io.ReadAll(here)
	require.NoError(t, err)
	require.Equal(t, "all I had", string(got))
	send(t, here, "thanks")
	receive(t, there, "thanks")
	require.NoError(t, here.Close())
	require.NoError(t, there.Close())
}

func TestABrokenConnectionIsNoCleanEnd(t *testing.T) {
	here, there := connect(t, over(t, "1ms"), us, eu, "127.0.0.1:0")
	send(t, there, "half a sent")
	receive(t, here, "half a sent")
	require.NoError(t, there.(*net.TCPConn).SetLinger(0)) // Close resets
	require.NoError(t, there.Close())
	_, err := here.Read(make([]byte, 1))
	require.ErrorIs(t, err, syscall.ECONNRESET)
	require.NoError(t, here.Close())
}

// BenchmarkThroughput fills a line of 40 ms, in each direction.
func BenchmarkThroughput(b *testing.B) {
	for _, direction := range []string{"there", "back"} {
		b.Run(direction, func(b *testing.B) {
			from, to := connect(b, over(b, "40ms"), us, eu, "127.0.0.1:0")
			if direction == "back" {
				from, to = to, from
			}
			received := make(chan error)
			go func() {
				_, err := io.Copy(io.Discard, to)
				received <- err
			}()
			block := make([]byte, 64<<10)
			b.SetBytes(int64(len(block)))
			for b.Loop() {
				if _, err := from.Write(block); err != nil {
					b.Fatal(err)
				}
			}
			require.NoError(b, from.Close())
			require.NoError(b, <-received)
			require.NoError(b, to.Close())
		})
	}
}
