package transport

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSegmentsAreCountedOnceUntilTheConnectionCloses(t *testing.T) {
	l, err := TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	var segments Segments
	client, err := segments.Count(TCP()).Dial(t.Context(), l.Addr().String())
	require.NoError(t, err)
	server, err := l.Accept()
	require.NoError(t, err)
	defer server.Close()
	// The response acknowledges the request.
	for _, ends := range [][2]io.ReadWriter{{client, server}, {server, client}} {
		_, err = ends[0].Write([]byte{1})
		require.NoError(t, err)
		_, err = ends[1].Read(make([]byte, 1))
		require.NoError(t, err)
	}
	sent, retransmitted := segments.Take()
	require.Equal(t, uint64(1), sent-retransmitted)
	sent, _ = segments.Take()
	require.Zero(t, sent)
	require.NoError(t, client.Close())
	segments.Take()
	require.Empty(t, segments.conns)
}
