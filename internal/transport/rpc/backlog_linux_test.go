package rpc

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestUnacknowledgedDataCountsAsLoadWhileTheServerIsAlive(t *testing.T) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	client, err := new(net.Dialer).DialContext(t.Context(), "tcp", listener.Addr().String())
	require.NoError(t, err)
	defer client.Close()
	queue := &backlog{conn: newMonitoredConn(client, newObservedCalls())}
	isLoaded := func(hasHeartbeat bool) bool {
		queue.conn.hasRead.Store(hasHeartbeat)
		queue.update(t.Context())
		return queue.isLoaded()
	}
	require.False(t, isLoaded(true), "nothing was sent")

	// The server never reads, so its kernel soon stops acknowledging.
	go func() { _, _ = client.Write(make([]byte, 64<<20)) }() // until the connection is closed
	require.Eventually(t, func() bool { return isLoaded(true) }, time.Minute, time.Millisecond)
	require.False(t, isLoaded(false), "a silent server may be cut off")
}
