package connection

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

// streamOn is a StreamReceiver that receives no frames.
type streamOn struct {
	Receiver
	conn net.Conn
}

func (s streamOn) NetConn() net.Conn { return s.conn }

func TestStreamReachesACheckpointWhenItsBytesAreAcknowledged(t *testing.T) {
	t.Parallel()
	conns := make(chan net.Conn, 1)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		conns <- NetConnOf(r.Context())
		<-t.Context().Done()
	}))
	ExposeConns(server.Config)
	server.Start()
	t.Cleanup(server.Close)
	client, err := net.Dial("tcp", server.Listener.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	_, err = io.WriteString(client, "GET / HTTP/1.1\r\nHost: test\r\n\r\n")
	require.NoError(t, err)

	pipe, written := NewPipe(streamOn{conn: receiveSoon(t, conns)}, nil), int64(0)
	require.NoError(t, pipe.acks.socket.Control(func(fd uintptr) {
		chunk := make([]byte, writeChunk)
		for n := sendNow(fd, chunk); n > 0; n = sendNow(fd, chunk) {
			written += int64(n)
		}
	}))
	reached := make(chan struct{}, 1)
	require.NoError(t, pipe.Checkpoint(func() { reached <- struct{}{} }))
	onReached, _ := pipe.acks.takeReached()
	require.Nil(t, onReached)
	require.Empty(t, reached, "the socket is full")
	_, err = io.CopyN(io.Discard, client, written)
	require.NoError(t, err)
	receiveSoon(t, reached)
}
