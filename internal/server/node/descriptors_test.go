package node

import (
	"bytes"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Clients above the limit are refused with 503 and a retry delay, the log reports that once, and earlier clients stay
// connected.
func TestClientsLeaveDescriptorsToTheLog(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var logged bytes.Buffer
	c := &clientLimiter{limit: 40, log: slog.New(slog.NewTextHandler(&logged, nil))}
	s := newHTTPServer(c.handler(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "served") })), slog.New(slog.DiscardHandler))
	served := make(chan error, 1)
	go func() { served <- s.Serve(countedListener{l, c}) }()
	var clients []*http.Client
	ask := func(client *http.Client) (int, string) {
		r, err := client.Get("http://" + l.Addr().String())
		if err != nil {
			return 0, ""
		}
		defer r.Body.Close()
		_, err = io.Copy(io.Discard, r.Body)
		require.NoError(t, err)
		return r.StatusCode, r.Header.Get("Retry-After")
	}
	for range 40 {
		clients = append(clients, &http.Client{Transport: &http.Transport{}})
		status, _ := ask(clients[len(clients)-1])
		require.Equal(t, http.StatusOK, status)
	}
	for range 20 {
		status, again := ask(&http.Client{Transport: &http.Transport{}})
		if status != 0 {
			require.Equal(t, http.StatusServiceUnavailable, status)
			require.Equal(t, "5", again)
		}
	}
	require.Equal(t, 1, strings.Count(logged.String(), "\n"), logged.String())
	for _, client := range clients {
		client.CloseIdleConnections()
	}
	require.Eventually(t, func() bool { // the server has noticed the closed connections
		status, _ := ask(clients[0])
		return status == http.StatusOK
	}, time.Minute, 50*time.Millisecond)
	require.NoError(t, s.Close())
	require.ErrorIs(t, <-served, http.ErrServerClosed)
}

// However few file descriptors there are, half of them are reserved.
func TestClientsGetHalfOfFewDescriptors(t *testing.T) {
	for _, want := range []struct{ descriptors, clients, files int }{
		{1024, 512, 74}, {20_000, 11_808, 1000}, {1 << 20, 1<<20 - 8192, 1000},
	} {
		require.Equal(t, want.clients, clientLimit(want.descriptors))
		require.Equal(t, want.files, stateFileLimit(want.descriptors, 4))
	}
}
