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
	var meter LossMeter
	client, err := meter.Watching(TCP(), "peer").Dial(t.Context(), l.Addr().String())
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
	meter.Watch(client, "peer") // as each relay on a connection does
	meter.Sample()
	meter.Sample()
	require.Positive(t, meter.peers["peer"].samples[0].sent)
	require.Zero(t, meter.peers["peer"].samples[1].sent)
	require.NoError(t, client.Close())
	meter.Sample()
	require.Empty(t, meter.conns)
	require.Empty(t, meter.peers)
}
