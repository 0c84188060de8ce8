package wan_test

import (
	"context"
	"io"
	"net"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

const (
	us   = "us-east"
	eu   = "eu-west"
	asia = "ap-south"
)

// runVirtual runs a network of three regions in virtual time.
func runVirtual(t *testing.T, spec string, cfg wan.Config, run func(t *testing.T, w *wan.WAN)) {
	t.Helper()
	clocktest.Bubble(t, func(t *testing.T) {
		w := wan.New(transporttest.NewMemory(), load(t, spec), cfg)
		defer func() { require.NoError(t, w.Close()) }()
		run(t, w)
	})
}

func load(t testing.TB, spec string) *wan.Table {
	t.Helper()
	table, err := wan.Load(spec, []string{us, eu, asia})
	require.NoError(t, err)
	return table
}

// connect returns both ends of a connection from one region to another.
func connect(t testing.TB, w *wan.WAN, from, to, addr string) (dialled, accepted net.Conn) {
	t.Helper()
	l, err := w.Region(to).Listen(context.Background(), addr)
	require.NoError(t, err)
	defer l.Close()
	got := make(chan net.Conn, 1)
	go func() {
		defer close(got)
		if c, err := l.Accept(); err == nil {
			got <- c
		}
	}()
	dialled, err = w.Region(from).Dial(context.Background(), l.Addr().String())
	require.NoError(t, err)
	accepted = <-got
	require.NotNil(t, accepted)
	return dialled, accepted
}

// echo connects two regions; what one sends comes back.
func echo(t testing.TB, w *wan.WAN, from, to string) net.Conn {
	t.Helper()
	c, s := connect(t, w, from, to, "127.0.0.1:7000")
	go func() {
		_, _ = io.Copy(s, s) // ends with the connection
		_ = s.Close()
	}()
	return c
}

func send(t testing.TB, c net.Conn, text string) {
	t.Helper()
	_, err := c.Write([]byte(text))
	require.NoError(t, err)
}

func receive(t testing.TB, c net.Conn, text string) {
	t.Helper()
	got := make([]byte, len(text))
	_, err := io.ReadFull(c, got)
	require.NoError(t, err)
	require.Equal(t, text, string(got))
}

// took returns how long do takes.
func took(do func()) time.Duration {
	start := time.Now()
	do()
	return time.Since(start)
}

func roundTrip(t testing.TB, c net.Conn) time.Duration {
	t.Helper()
	return took(func() {
		send(t, c, "x")
		receive(t, c, "x")
	})
}

func TestRoundTripsAreTheTables(t *testing.T) {
	runVirtual(t, "true", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		table := load(t, "true")
		for _, from := range []string{us, eu, asia} {
			for _, to := range []string{us, eu, asia} {
				want := table.OneWay(from, to) + table.OneWay(to, from)
				var c net.Conn
				require.Equal(t, want, took(func() { c = echo(t, w, from, to) }), "set-up from %s to %s", from, to)
				for range 3 {
					require.Equal(t, want, roundTrip(t, c), "from %s to %s", from, to)
				}
				require.NoError(t, c.Close())
			}
		}
		require.Equal(t, 35*time.Millisecond, table.OneWay(us, eu))
	})
}

func TestTheDelayAddsToNothing(t *testing.T) {
	runVirtual(t, "1s", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		for _, dialler := range []string{us, eu} { // the way there, and the way back
			from, to := connect(t, w, us, eu, "127.0.0.1:7000")
			if dialler == eu {
				from, to = to, from
			}
			start := time.Now()
			go func() {
				for range 10 {
					_, _ = from.Write([]byte("x"))     // what does not arrive is noticed below
					time.Sleep(100 * time.Millisecond) // virtual time
				}
				_ = from.Close()
			}()
			for i := range 10 {
				receive(t, to, "x")
				require.Equal(t, time.Second+time.Duration(i)*100*time.Millisecond, time.Since(start))
			}
			_, err := to.Read(make([]byte, 1))
			require.Equal(t, io.EOF, err)
			require.Equal(t, 2*time.Second, time.Since(start), "an end travels as bytes do")
			require.NoError(t, to.Close())
		}
	})
}

func TestDelaysChangeOneWay(t *testing.T) {
	runVirtual(t, "50ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		c := echo(t, w, us, eu)
		require.NoError(t, w.SetDelay(us, eu, 200*time.Millisecond))
		require.Equal(t, 250*time.Millisecond, roundTrip(t, c))
		require.NoError(t, w.SetDelay(eu, us, 0))
		require.Equal(t, 200*time.Millisecond, roundTrip(t, c))

		send(t, c, "x")
		require.NoError(t, w.SetDelay(us, eu, 10*time.Millisecond))
		require.Equal(t, 10*time.Millisecond, took(func() { receive(t, c, "x") }), "what is on its way follows")

		require.NoError(t, w.Reset(eu, us))
		require.Equal(t, 100*time.Millisecond, roundTrip(t, c))
		require.NoError(t, c.Close())
	})
}

func TestACutIsAPartition(t *testing.T) {
	runVirtual(t, "50ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		c, other := echo(t, w, us, eu), echo(t, w, us, asia)
		send(t, c, "on its way, ")
		time.Sleep(49 * time.Millisecond) // virtual time
		require.NoError(t, w.Cut(eu, us))
		send(t, c, "sent meanwhile")
		require.NoError(t, c.SetReadDeadline(time.Now().Add(time.Hour)))
		_, err := c.Read(make([]byte, 1))
		var timeout net.Error
		require.ErrorAs(t, err, &timeout)
		require.True(t, timeout.Timeout())
		require.Equal(t, 100*time.Millisecond, roundTrip(t, other), "others are not concerned")

		l, err := w.Region(eu).Listen(t.Context(), "127.0.0.1:7001")
		require.NoError(t, err)
		require.Equal(t, transport.DialTimeout, took(func() {
			_, err = w.Region(us).Dial(t.Context(), "127.0.0.1:7001")
		}))
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NoError(t, l.Close())

		require.NoError(t, c.SetReadDeadline(time.Time{}))
		require.NoError(t, w.Reset(us, eu))
		require.Equal(t, 100*time.Millisecond, took(func() { receive(t, c, "on its way, sent meanwhile") }), "sent again, and answered")
		require.Equal(t, 100*time.Millisecond, roundTrip(t, c))
		require.NoError(t, c.Close())
		require.NoError(t, other.Close())
	})
}

func TestAOneWayCutHoldsBackOnlyItsDirection(t *testing.T) {
	runVirtual(t, "50ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		c := echo(t, w, us, eu)
		require.NoError(t, w.CutOneWay(eu, us))
		send(t, c, "echo")
		require.NoError(t, c.SetReadDeadline(time.Now().Add(time.Hour)))
		_, err := c.Read(make([]byte, 1))
		require.Error(t, err)

		require.NoError(t, c.SetReadDeadline(time.Time{}))
		require.NoError(t, w.Reset(us, eu))
		require.Equal(t, 50*time.Millisecond, took(func() { receive(t, c, "echo") }), "only the answer was held back")
		require.NoError(t, c.Close())
	})
}

func TestCloseReturnsAtOnceAndLosesNothing(t *testing.T) {
	runVirtual(t, "50ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		here, there := connect(t, w, us, eu, "127.0.0.1:7000")
		start := time.Now()
		_, err := here.Write(make([]byte, 1<<20))
		require.NoError(t, err)
		require.NoError(t, here.Close())
		require.Zero(t, time.Since(start))
		for _, use := range []func([]byte) (int, error){here.Read, here.Write} {
			_, err := use(make([]byte, 1))
			require.ErrorIs(t, err, net.ErrClosed)
		}
		require.ErrorIs(t, here.SetDeadline(time.Now()), net.ErrClosed)
		got, err := io.ReadAll(there)
		require.NoError(t, err)
		require.Len(t, got, 1<<20)
		require.Equal(t, 50*time.Millisecond, time.Since(start))
		require.NoError(t, there.Close())
	})
}

func TestWritingToAClosedEndFailsARoundTripLater(t *testing.T) {
	runVirtual(t, "50ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		here, there := connect(t, w, us, eu, "127.0.0.1:7000")
		send(t, there, "bye")
		require.NoError(t, there.Close())
		send(t, here, "x")
		time.Sleep(99 * time.Millisecond) // virtual time
		send(t, here, "x")
		time.Sleep(time.Millisecond) // virtual time
		synctest.Wait()
		_, err := here.Write([]byte("x"))
		require.ErrorIs(t, err, syscall.EPIPE)
		require.NoError(t, here.SetDeadline(time.Now().Add(time.Second)))
		got, err := io.ReadAll(here)
		require.NoError(t, err)
		require.Equal(t, "bye", string(got))
		require.NoError(t, here.Close())
	})
}

func TestAFullLineMakesTheWriterWait(t *testing.T) {
	runVirtual(t, "1s", wan.Config{BufferBytes: 1 << 20}, func(t *testing.T, w *wan.WAN) {
		here, there := connect(t, w, us, eu, "127.0.0.1:7000")
		go func() { _, _ = io.Copy(io.Discard, there) }() // ends with the connection
		require.NoError(t, here.SetWriteDeadline(time.Now().Add(3500*time.Millisecond)))
		n, err := here.Write(make([]byte, 100<<20))
		var timeout net.Error
		require.ErrorAs(t, err, &timeout)
		require.True(t, timeout.Timeout())
		require.InDelta(t, 4<<20, n, 1<<19, "1 MiB at once, and 1 MiB a second")
		require.NoError(t, here.Close())
	})
}

func TestDialToNobodyTakesARoundTrip(t *testing.T) {
	runVirtual(t, "50ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		l, err := w.Region(eu).Listen(t.Context(), "127.0.0.1:7000")
		require.NoError(t, err)
		require.NoError(t, l.Close())
		dial := func(from, addr string) time.Duration {
			return took(func() {
				_, err := w.Region(from).Dial(t.Context(), addr)
				require.ErrorIs(t, err, syscall.ECONNREFUSED)
			})
		}
		require.Equal(t, 100*time.Millisecond, dial(us, "127.0.0.1:7000"))
		require.Equal(t, 100*time.Millisecond, dial(us, "localhost:7000"))
		require.Zero(t, dial(eu, "127.0.0.1:7000"))
		require.Zero(t, dial(us, "127.0.0.1:1"), "where no region listens, nothing is far away")
		require.Zero(t, dial(us, "no address"))

		l, err = w.Region(eu).Listen(t.Context(), "[::]:7001")
		require.NoError(t, err)
		require.NoError(t, l.Close())
		require.Equal(t, 100*time.Millisecond, dial(us, "127.0.0.1:7001"), "one who listens on all addresses")
	})
}

func TestCloseEndsEverything(t *testing.T) {
	runVirtual(t, "50ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		here, there := connect(t, w, us, eu, "127.0.0.1:7000")
		require.NoError(t, w.Cut(us, eu))
		send(t, here, "never arrives")
		dialled := make(chan error)
		go func() {
			_, err := w.Region(us).Dial(t.Context(), "127.0.0.1:7000")
			dialled <- err
		}()
		synctest.Wait()
		require.NoError(t, w.Close())
		require.ErrorIs(t, <-dialled, net.ErrClosed)
		_, err := here.Read(make([]byte, 1))
		require.ErrorIs(t, err, net.ErrClosed)
		got, err := io.ReadAll(there)
		require.NoError(t, err)
		require.Empty(t, got)
		_, err = w.Region(us).Dial(t.Context(), "127.0.0.1:7000")
		require.ErrorIs(t, err, net.ErrClosed)
	})
}

func TestErrorsSayWhatIsThere(t *testing.T) {
	runVirtual(t, "50ms", wan.Config{}, func(t *testing.T, w *wan.WAN) {
		unknown := `unknown region "mars": want one of us-east, eu-west, ap-south`
		require.EqualError(t, w.SetDelay(us, "mars", 0), unknown)
		require.EqualError(t, w.Cut("mars", us), unknown)
		require.EqualError(t, w.Reset(us, "mars"), unknown)
		_, err := w.Region("mars").Dial(t.Context(), "127.0.0.1:1")
		require.EqualError(t, err, unknown)
		_, err = w.Region("mars").Listen(t.Context(), "127.0.0.1:1")
		require.EqualError(t, err, unknown)
		require.EqualError(t, w.Cut(us, us), "region us-east is given twice: want two different regions")
		require.EqualError(t, w.SetDelay(us, eu, time.Minute), "one-way delay 1m0s: want 0 to 4s")
		require.EqualError(t, w.SetDelay(us, eu, -1), "one-way delay -1ns: want 0 to 4s")
	})
}

// hookedNetwork is a network on which something happens just before each dial.
type hookedNetwork struct {
	transport.Network

	beforeDial func()
}

func (n hookedNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	n.beforeDial()
	return n.Network.Dial(ctx, addr)
}

func TestARegionThatStartsDuringADialIsStillFarAway(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const addr = "127.0.0.1:7000"
		var w *wan.WAN
		var l net.Listener
		w = wan.New(hookedNetwork{transporttest.NewMemory(), sync.OnceFunc(func() {
			var err error
			l, err = w.Region(eu).Listen(t.Context(), addr)
			require.NoError(t, err)
			go echoAll(l)
		})}, load(t, "50ms"), wan.Config{})
		defer func() { require.NoError(t, w.Close()) }()

		c, err := w.Region(us).Dial(t.Context(), addr)
		require.NoError(t, err)
		defer c.Close()
		defer l.Close()
		require.Equal(t, 100*time.Millisecond, roundTrip(t, c))
	})
}

// echoAll sends back what each connection of a listener sends, until the listener is closed.
func echoAll(l net.Listener) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			_, _ = io.Copy(c, c) // ends with the connection
			_ = c.Close()
		}()
	}
}
