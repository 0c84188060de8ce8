package connection

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/workers"
	"github.com/parley-chat/parley/edge/wire"
)

// readPatience bounds each wait for an event.
const readPatience = 30 * time.Second

// readServer upgrades connections on loopback.
type readServer struct {
	*httptest.Server
	upgrader *Upgrader
	sockets  chan *Socket
	isPolled bool
}

// opaqueListener hides the descriptors of its connections.
type opaqueListener struct{ net.Listener }

func (l opaqueListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return struct{ net.Conn }{c}, err
}

// onEachReadPath runs a test with and without the poller, and with and without TLS.
func onEachReadPath(t *testing.T, test func(*testing.T, *readServer)) {
	t.Helper()
	for _, path := range []string{"poller", "poller with TLS", "goroutine", "goroutine with TLS"} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			test(t, startReadServer(t, strings.HasPrefix(path, "poller"), strings.HasSuffix(path, "TLS")))
		})
	}
}

func startReadServer(t testing.TB, hasDescriptors, isTLS bool) *readServer {
	t.Helper()
	counter := prometheus.NewCounter(prometheus.CounterOpts{Name: "bytes"})
	s := &readServer{sockets: make(chan *Socket, 1), isPolled: hasDescriptors && runtime.GOOS == "linux"}
	s.upgrader = &Upgrader{
		StalledTimeout: readPatience,
		Now:            time.Now,
		Workers:        workers.New(t.Context().Done()),
		Metrics:        &Metrics{BytesRead: counter, BytesWritten: counter, OnClose: func(int) {}},
	}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if socket, err := s.upgrader.Upgrade(w, r, 1<<20); err == nil {
			s.sockets <- socket
		}
	}))
	if !hasDescriptors {
		s.Listener = opaqueListener{s.Listener}
	}
	if isTLS {
		s.Listener = BelowTLS(s.Listener)
		s.StartTLS()
	} else {
		s.Start()
	}
	t.Cleanup(s.upgrader.Close)
	t.Cleanup(s.Close)
	return s
}

// corkedConn can join several writes, and so several TLS records, in one packet.
type corkedConn struct {
	*net.TCPConn
	held *bytes.Buffer // nil unless writes are held
}

func (c *corkedConn) Write(p []byte) (int, error) {
	if c.held != nil {
		return c.held.Write(p)
	}
	return c.TCPConn.Write(p)
}

// readPair is both ends of a connection.
type readPair struct {
	t        testing.TB
	tcp      *corkedConn
	client   net.Conn // tcp, or TLS over it
	replies  *bufio.Reader
	socket   *Socket
	isPolled bool
	messages chan string // the handler blocks until the test receives
	ended    chan error
}

// dial returns a connection from which the server does not read yet.
func (s *readServer) dial(t testing.TB) *readPair {
	t.Helper()
	conn, err := net.Dial("tcp", s.Listener.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	require.NoError(t, conn.SetDeadline(time.Now().Add(readPatience)))
	p := &readPair{t: t, isPolled: s.isPolled, messages: make(chan string), ended: make(chan error, 1)}
	p.tcp = &corkedConn{TCPConn: conn.(*net.TCPConn)}
	p.client = p.tcp
	if s.TLS != nil {
		config := s.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
		config.ServerName, config.CurvePreferences = "127.0.0.1", []tls.CurveID{tls.X25519}
		secure := tls.Client(p.tcp, config)
		require.NoError(t, secure.Handshake())
		p.client = secure
	}
	p.send([]byte("GET / HTTP/1.1\r\nHost: test\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n" +
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"))
	p.replies = bufio.NewReader(p.client)
	response, err := http.ReadResponse(p.replies, nil)
	require.NoError(t, err)
	require.Equal(t, http.StatusSwitchingProtocols, response.StatusCode)
	p.socket = receiveSoon(t, s.sockets)
	t.Cleanup(func() { p.socket.CloseWith(0, "") })
	return p
}

// connect returns an idle connection.
func (s *readServer) connect(t testing.TB) *readPair {
	t.Helper()
	p := s.dial(t)
	p.serve()
	return p
}

func (p *readPair) serve() {
	p.socket.ServeReads(func(frame []byte) error {
		select {
		case p.messages <- string(frame):
			return nil
		case <-p.t.Context().Done():
			return net.ErrClosed
		}
	}, func(err error) { p.ended <- err })
}

// packet returns the bytes that the client would send for some writes.
func (p *readPair) packet(writes ...[]byte) []byte {
	p.t.Helper()
	held := new(bytes.Buffer)
	p.tcp.held = held
	for _, w := range writes {
		_, err := p.client.Write(w)
		require.NoError(p.t, err)
	}
	p.tcp.held = nil
	return held.Bytes()
}

func (p *readPair) sendPacket(packet []byte) {
	p.t.Helper()
	_, err := p.tcp.Write(packet)
	require.NoError(p.t, err)
}

// send sends some writes in one packet.
func (p *readPair) send(writes ...[]byte) {
	p.t.Helper()
	p.sendPacket(p.packet(writes...))
}

func (p *readPair) expect(messages ...string) {
	p.t.Helper()
	for _, m := range messages {
		require.Equal(p.t, m, receiveSoon(p.t, p.messages))
	}
}

func (p *readPair) expectReply(want string) {
	p.t.Helper()
	got := make([]byte, len(want))
	_, err := io.ReadFull(p.replies, got)
	require.NoError(p.t, err)
	require.Equal(p.t, want, string(got))
}

// expectIdle waits until no goroutine reads from a polled socket.
func (p *readPair) expectIdle() {
	p.t.Helper()
	if p.isPolled {
		require.Eventually(p.t, func() bool { return p.socket.signals.Load() == idle }, readPatience, time.Millisecond)
	}
}

func receiveSoon[T any](t testing.TB, c <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-c:
	case <-time.After(readPatience):
		require.FailNow(t, "timed out")
	}
	return v
}

// clientFrame returns a masked frame that begins with the byte first. The payload is shorter than 64 KiB.
func clientFrame(first byte, payload string) []byte {
	frame := []byte{first, 0x80 | byte(len(payload))}
	if len(payload) > 125 {
		frame = []byte{first, 0x80 | 126, byte(len(payload) >> 8), byte(len(payload))}
	}
	mask := []byte{1, 2, 3, 4}
	frame = append(frame, mask...)
	for i := range len(payload) {
		frame = append(frame, payload[i]^mask[i%4])
	}
	return frame
}

func textFrame(text string) []byte { return clientFrame(0x80|websocket.TextMessage, text) }

func TestMessagesOfOnePacketAreAllRead(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		p := s.connect(t)
		// With its header, one of these fills the read buffer exactly, and leaves the rest in the kernel or in TLS.
		for _, size := range []int{0, 1, bufferBytes - 9, bufferBytes - 8, bufferBytes - 7, 4000, 40_000} {
			first := strings.Repeat("x", size)
			p.send(textFrame(first), textFrame("second"), textFrame("third"))
			p.expect(first, "second", "third")
		}
	})
}

func TestMessagesThatArriveWithTheHelloAreRead(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		p := s.dial(t)
		long := strings.Repeat("x", 3*bufferBytes)
		p.send(append(textFrame("hello"), textFrame("buffered")...), textFrame(long), textFrame("last"))
		require.ErrorIs(t, p.socket.Read(func([]byte) error { return io.ErrNoProgress }), io.ErrNoProgress)
		go p.serve()
		p.expect("buffered", long, "last")
	})
}

func TestHalfAFrameDelaysNobody(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		slow, other := s.connect(t), s.connect(t)
		packet := slow.packet(textFrame("whole"), textFrame("in pieces"), clientFrame(0x80|websocket.PingMessage, "?"))
		go func() { // so that the handler does not block
			slow.ended <- fmt.Errorf("%s, %s", <-slow.messages, <-slow.messages)
		}()
		for i := range packet {
			slow.sendPacket(packet[i : i+1])
			other.send(textFrame("other"))
			other.expect("other")
		}
		require.EqualError(t, receiveSoon(t, slow.ended), "whole, in pieces")
		slow.expectReply("\x8a\x01?")
	})
}

func TestBlockedHandlerStopsOnlyItsOwnClient(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		blocked, other := s.connect(t), s.connect(t)
		tcp := blocked.socket.source.conn
		if secure, ok := tcp.(*tls.Conn); ok {
			tcp = secure.NetConn().(*outlet).NetConn()
		}
		if opaque, ok := tcp.(struct{ net.Conn }); ok {
			tcp = opaque.Conn
		}
		require.NoError(t, tcp.(*net.TCPConn).SetReadBuffer(64<<10))
		require.NoError(t, blocked.tcp.SetWriteBuffer(64<<10))
		var texts []string
		var frames [][]byte
		for i := range 100 {
			texts = append(texts, strconv.Itoa(i)+strings.Repeat("x", 8000))
			frames = append(frames, textFrame(texts[i]))
		}
		packet := blocked.packet(frames...)
		require.NoError(t, blocked.tcp.SetWriteDeadline(time.Now().Add(100*time.Millisecond)))
		n, err := blocked.tcp.Write(packet)
		require.True(t, IsTimeout(err), "the server read on while its handler was blocked")

		other.send(textFrame("other"))
		other.expect("other")

		require.NoError(t, blocked.tcp.SetWriteDeadline(time.Time{}))
		go blocked.tcp.Write(packet[n:])
		blocked.expect(texts...)
	})
}

func TestFloodDelaysNobody(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		flooder, other := s.connect(t), s.connect(t)
		pongs := bytes.Repeat(clientFrame(0x80|websocket.PongMessage, ""), 1000)
		flooder.send(pongs)
		var flooding sync.WaitGroup
		flooding.Go(func() {
			for err := error(nil); err == nil; {
				_, err = flooder.client.Write(pongs)
			}
		})
		for range 3 {
			other.send(textFrame("other"))
			other.expect("other")
		}
		flooder.socket.CloseWith(0, "")
		require.Error(t, receiveSoon(t, flooder.ended))
		_ = flooder.tcp.Close()
		flooding.Wait()
	})
}

// Each message arrives just as the reader of the previous one goes idle.
func TestNoWakeupIsLost(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		p := s.connect(t)
		for i := range 300 {
			p.send(textFrame(strconv.Itoa(i)))
			p.expect(strconv.Itoa(i))
		}
	})
}

func TestControlFramesLeaveASocketIdle(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		p := s.connect(t)
		p.expectIdle()
		p.send(clientFrame(0x80|websocket.PingMessage, "anyone?"))
		p.expectReply("\x8a\x07anyone?")
		p.expectIdle()

		before := p.socket.lastReceivedAt.Load()
		p.send(clientFrame(0x80|websocket.PongMessage, "here"))
		isCounted := func() bool { return p.socket.lastReceivedAt.Load().After(before) }
		require.Eventually(t, isCounted, readPatience, time.Millisecond)
		p.expectIdle()

		p.send(clientFrame(websocket.TextMessage, "frag"), clientFrame(0x80|websocket.PingMessage, ""))
		p.expectReply("\x8a\x00")
		p.send(clientFrame(0x80, "ments"))
		p.expect("fragments")
	})
}

func TestReadingEndsWithTheConnection(t *testing.T) {
	t.Parallel()
	ends := map[string]func(*readPair){
		"the client closes": func(p *readPair) { _ = p.client.Close() },
		"the client resets": func(p *readPair) {
			_ = p.tcp.SetLinger(0)
			_ = p.tcp.Close()
		},
		"a close frame": func(p *readPair) {
			p.send(clientFrame(0x80|websocket.CloseMessage, "\x03\xe8"))
			p.expectReply("\x88\x02\x03\xe8")
		},
		"an unmasked ping":  func(p *readPair) { p.send([]byte{0x80 | websocket.PingMessage, 0}) },
		"the server closes": func(p *readPair) { p.socket.CloseWith(0, "") },
		"the server closes within a frame": func(p *readPair) {
			p.send(textFrame("first"), textFrame("second")[:4])
			p.expect("first")
			p.socket.CloseWith(0, "")
		},
		"the node drains":      func(p *readPair) { p.socket.GoAway(&wire.Goaway{Reason: "draining"}) },
		"the client is silent": func(p *readPair) { p.socket.Heartbeat(time.Now().Add(time.Hour), time.Minute) },
	}
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		for name, end := range ends {
			t.Run(name, func(t *testing.T) {
				p := s.connect(t)
				end(p)
				require.Error(t, receiveSoon(t, p.ended))
				require.Zero(t, p.socket.pollID, "the poller still has the socket")
			})
		}
	})
}

func TestEndOfStreamIsReadAfterTheLastMessage(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		p := s.dial(t)
		p.send(textFrame("last"))
		require.NoError(t, p.tcp.CloseWrite()) // the poller gets one event for both
		go p.serve()
		p.expect("last")
		require.Error(t, receiveSoon(t, p.ended))
	})
}

func TestSocketThatIsAlreadyClosedEnds(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		p := s.dial(t)
		p.socket.CloseWith(0, "")
		p.serve()
		require.ErrorIs(t, receiveSoon(t, p.ended), net.ErrClosed)
	})
}

// The kernel gives a new connection the lowest free descriptor, while the reader of the previous one is still busy.
func TestReusedDescriptorBelongsToTheNewSocket(t *testing.T) { // not parallel, or other tests would take it
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		for range 5 {
			old := s.connect(t)
			old.send(append(textFrame("first"), textFrame("old")...))
			old.expect("first")
			old.socket.CloseWith(0, "")
			_ = old.tcp.Close()
			next := s.connect(t)
			old.expect("old")
			require.Error(t, receiveSoon(t, old.ended))
			next.send(textFrame("new"))
			next.expect("new")
		}
	})
}

func TestReadTimeoutEndsWhenItIsCanceled(t *testing.T) {
	t.Parallel()
	onEachReadPath(t, func(t *testing.T, s *readServer) {
		silent := s.dial(t)
		silent.socket.SetReadTimeout(time.Millisecond)
		require.True(t, IsTimeout(silent.socket.Read(nil)))

		p := s.dial(t)
		p.socket.SetReadTimeout(-time.Second)()
		p.serve()
		p.send(textFrame("in time"))
		p.expect("in time")
	})
}

func TestSocketIsServedWhenThePollerCannotRun(t *testing.T) {
	t.Parallel()
	s := startReadServer(t, true, false)
	s.upgrader.Close()
	p := s.connect(t)
	p.send(textFrame("served"))
	p.expect("served")
}

// BenchmarkWake measures a message from an idle client, including the client's write.
func BenchmarkWake(b *testing.B) {
	for _, path := range []string{"poller", "goroutine"} {
		b.Run(path, func(b *testing.B) {
			p := startReadServer(b, path == "poller", false).connect(b)
			frame := textFrame(strings.Repeat("x", 350))
			b.ReportAllocs()
			for b.Loop() {
				_, _ = p.tcp.Write(frame)
				<-p.messages
			}
		})
	}
}
