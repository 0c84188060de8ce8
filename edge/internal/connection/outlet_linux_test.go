package connection

import (
	"crypto/tls"
	"encoding/hex"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/internal/workers"
	"github.com/parley-chat/parley/edge/wire"
)

// writeSetup is a kind of connection.
type writeSetup struct {
	hasTLS, compresses bool
	stalledTimeout     time.Duration
	subprotocols       []string
}

// forEachWriteSetup runs a test with and without TLS.
func forEachWriteSetup(t *testing.T, test func(*testing.T, writeSetup)) {
	for name, setup := range map[string]writeSetup{
		"plain": {stalledTimeout: time.Minute},
		"TLS":   {stalledTimeout: time.Minute, hasTLS: true},
	} {
		t.Run(name, func(t *testing.T) { test(t, setup) })
	}
}

// connect returns both ends of a WebSocket.
func (w writeSetup) connect(t testing.TB) (*Socket, *websocket.Conn) {
	counter := prometheus.NewCounter(prometheus.CounterOpts{Name: "bytes"})
	u := &Upgrader{
		Compression:    w.compresses,
		StalledTimeout: w.stalledTimeout,
		Now:            time.Now,
		Workers:        new(workers.Pool),
		Metrics:        &Metrics{BytesRead: counter, BytesWritten: counter, OnClose: func(int) {}},
	}
	sockets := make(chan *Socket, 1)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s, err := u.Upgrade(w, r, wire.FrameBytes)
		assert.NoError(t, err)
		sockets <- s
	}))
	dialer := websocket.Dialer{EnableCompression: true, Subprotocols: w.subprotocols}
	if w.hasTLS {
		server.Listener = BelowTLS(server.Listener)
		server.StartTLS()
		dialer.TLSClientConfig = &tls.Config{InsecureSkipVerify: true} //nolint:gosec // it is the test's server
	} else {
		server.Start()
	}
	t.Cleanup(server.Close)
	client, _, err := dialer.DialContext(t.Context(), "ws"+strings.TrimPrefix(server.URL, "http"), nil)
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	s := <-sockets
	t.Cleanup(func() { s.CloseWith(0, "") })
	return s, client
}

// randomMessage returns the nth of a series of messages that compress little.
func randomMessage(n, size int) *sendqueue.Message {
	random := make([]byte, size/2)
	_, _ = rand.NewChaCha8([32]byte{byte(n), byte(n >> 8)}).Read(random)
	return sendqueue.Encoded(hex.AppendEncode([]byte(`{"t":"event"`), random)[:size])
}

// fillSocket writes inline until a write is partial, and returns the messages.
func fillSocket(t *testing.T, s *Socket) (written []*sendqueue.Message) {
	for {
		m := randomMessage(len(written), 40_000)
		rest, isDone := s.TryWrite([]*sendqueue.Message{m})
		require.Empty(t, rest)
		if written = append(written, m); !isDone {
			require.Greater(t, len(written), 1, "a ready socket takes a message at once")
			return written
		}
	}
}

func expectMessages(t *testing.T, client *websocket.Conn, want []*sendqueue.Message) {
	for i, m := range want {
		_, got, err := client.ReadMessage()
		require.NoError(t, err)
		require.Equal(t, m.Text(), got, "message %d", i)
	}
}

// What follows a partial write, be it a ping or a message of any length, arrives intact and in order.
func TestPartialWriteIsCompleted(t *testing.T) {
	t.Parallel()
	test := func(t *testing.T, setup writeSetup) {
		s, client := setup.connect(t)
		written := fillSocket(t, s)
		later := []*sendqueue.Message{randomMessage(1, 124), randomMessage(2, 126), randomMessage(3, 140_000)}
		go func() { _ = s.ws.WriteControl(websocket.PingMessage, nil, time.Time{}) }()
		failed := make(chan error)
		go func() { failed <- s.Write(later) }()
		expectMessages(t, client, append(written, later...))
		require.NoError(t, <-failed)
	}
	forEachWriteSetup(t, test)
	t.Run("compressed", func(t *testing.T) { test(t, writeSetup{stalledTimeout: time.Minute, compresses: true}) })
}

// A shared message is compressed in the form that each client has chosen.
func TestFramesAreCompressedByForm(t *testing.T) {
	t.Parallel()
	m := &sendqueue.Message{Frame: &wire.Welcome{Re: 1, Session: strings.Repeat("x", 1000)}}
	s, client := writeSetup{stalledTimeout: time.Minute, compresses: true}.connect(t)
	for wantKind, want := range map[int][]byte{websocket.TextMessage: m.Text(), websocket.BinaryMessage: m.Binary()} {
		s.binary = wantKind == websocket.BinaryMessage
		require.Less(t, len(s.appendFrame(nil, m)), len(want)/2)
		_, isDone := s.TryWrite([]*sendqueue.Message{m})
		require.True(t, isDone)
		kind, got, err := client.ReadMessage()
		require.NoError(t, err)
		require.Equal(t, wantKind, kind)
		require.Equal(t, want, got)
	}
}

func TestInlineWriteDoesNotWaitForAnotherWriter(t *testing.T) {
	t.Parallel()
	s, _ := writeSetup{stalledTimeout: time.Minute}.connect(t)
	batch := []*sendqueue.Message{randomMessage(0, 10)}
	s.conn.writeTurn.Lock() // as by a pong to a client that does not read
	defer s.conn.writeTurn.Unlock()
	rest, isDone := s.TryWrite(batch)
	require.False(t, isDone)
	require.Equal(t, batch, rest)
}

// The close frame follows the whole of a partial write, and no message follows the close frame.
func TestCloseDuringAPartialWrite(t *testing.T) {
	t.Parallel()
	forEachWriteSetup(t, func(t *testing.T, setup writeSetup) {
		s, client := setup.connect(t)
		written := fillSocket(t, s)
		go s.CloseWith(wire.CloseRevoked, "revoked")
		expectMessages(t, client, written)
		_, _, err := client.ReadMessage()
		require.True(t, websocket.IsCloseError(err, wire.CloseRevoked), "%v", err)
		rest, isDone := s.TryWrite(written[:1])
		require.False(t, isDone)
		require.ErrorIs(t, s.Write(rest), websocket.ErrCloseSent)
	})
}

func TestPartialWriteEndsWithTheConnection(t *testing.T) {
	t.Parallel()
	forEachWriteSetup(t, func(t *testing.T, setup writeSetup) {
		s, client := setup.connect(t)
		fillSocket(t, s)
		require.NoError(t, client.Close())
		require.Error(t, s.Write(nil))
		<-s.Done()

		setup.stalledTimeout = 10 * time.Millisecond
		s, _ = setup.connect(t)
		fillSocket(t, s)
		require.True(t, IsTimeout(s.Write([]*sendqueue.Message{randomMessage(0, 1<<20)})))
		<-s.Done()
	})
}

// TLS writes on its own when a client updates its keys, and nobody drains that.
func TestBacklogIsBounded(t *testing.T) {
	t.Parallel()
	s, _ := writeSetup{stalledTimeout: time.Minute}.connect(t)
	var err error
	for piece := make([]byte, writePiece); err == nil; {
		_, err = s.conn.outlet.Write(piece)
	}
	require.ErrorIs(t, err, errBacklog)
	require.LessOrEqual(t, len(s.conn.outlet.backlog), maxBacklog+writePiece)
}

func TestTLSWithoutAnOutletIsNotBypassed(t *testing.T) {
	t.Parallel()
	secure := tls.Server(&net.TCPConn{}, nil)
	o, out := openOutlet(secure)
	require.Nil(t, o)
	require.Same(t, secure, out)
}

func TestCompressionNeedsTheExactOffer(t *testing.T) {
	t.Parallel()
	for offer, want := range map[string]bool{
		"": false,
		"permessage-deflate; client_max_window_bits": true,
		"other, permessage-deflate":                  true,
		"x-permessage-deflate":                       false,

		"permessage-deflate; server_no_context_takeover; client_no_context_takeover": true,
		"permessage-deflate; server_max_window_bits=10, permessage-deflate":          true,
		"permessage-deflate; server_max_window_bits=10":                              false,
		"permessage-deflate; server_max_window_bits=15":                              false,
		"permessage-deflate; client_max_window_bits=8":                               true,
		`permessage-deflate ; client_max_window_bits = "15"`:                         true,
		"permessage-deflate; client_max_window_bits=16":                              false,
		"permessage-deflate; client_max_window_bits=08":                              false,
		"permessage-deflate; client_max_window_bits=":                                false,
		"permessage-deflate; client_max_window_bits; client_max_window_bits=9":       false,
		"permessage-deflate; server_no_context_takeover=1":                           false,
		"permessage-deflate; unknown":                                                false,
	} {
		h := make(http.Header)
		h.Set(extensionsHeader, offer)
		require.Equal(t, want, offersCompression(h), offer)
	}
}
