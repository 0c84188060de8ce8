package h2

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

const timeout = 20 * time.Second

// link is a listener whose connections have no buffers.
type link struct {
	conns   chan net.Conn
	perByte time.Duration // toward the client
}

func (l *link) Addr() net.Addr { return &net.TCPAddr{} }

func (l *link) Close() error {
	close(l.conns)
	return nil
}

func (l *link) Accept() (net.Conn, error) {
	if conn := <-l.conns; conn != nil {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l *link) dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	l.conns <- server
	return slowConn{client, l.perByte}, nil
}

type slowConn struct {
	net.Conn
	perByte time.Duration
}

func (c slowConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	time.Sleep(time.Duration(n) * c.perByte) // virtual time
	return n, err
}

// connect returns one connection to a handler. The client buffers a frame of each response.
func connect(t *testing.T, perByte time.Duration, handler http.HandlerFunc) *http.Client {
	t.Helper()
	var protocols http.Protocols
	protocols.SetUnencryptedHTTP2(true)
	l := &link{conns: make(chan net.Conn), perByte: perByte}
	s := &http.Server{Handler: handler, Protocols: &protocols, ReadTimeout: timeout, WriteTimeout: timeout}
	Configure(s)
	go func() { _ = s.Serve(l) }()
	transport := &http.Transport{
		DialContext: l.dial,
		Protocols:   &protocols,
		HTTP2:       &http.HTTP2Config{MaxReceiveBufferPerStream: frameBytes},
	}
	conn, err := transport.NewClientConn(t.Context(), "http", "node:80")
	require.NoError(t, err)
	t.Cleanup(func() {
		_, _ = conn.Close(), s.Close()
		// Wait for the last read.
		time.Sleep(24 * time.Hour) // virtual time
	})
	// Wait for the settings.
	time.Sleep(time.Second) // virtual time
	return &http.Client{Transport: conn}
}

// exchange sends a request, and returns the size of the response.
func exchange(client *http.Client, body io.Reader) (int64, error) {
	response, err := client.Post("http://node/", "", body)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	return io.Copy(io.Discard, response.Body)
}

func TestResponsesThatShareASlowLinkAllArrive(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		client := connect(t, time.Second/2000, func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write(make([]byte, 3000))
		})
		began := time.Now()
		var requests sync.WaitGroup
		for range 120 {
			requests.Go(func() {
				n, err := exchange(client, nil)
				assert.EqualValues(t, 3000, n)
				assert.NoError(t, err)
			})
		}
		requests.Wait()
		require.Greater(t, time.Since(began), 3*timeout)
	})
}

func TestUnreadResponseEnds(t *testing.T) {
	for name, c := range map[string]struct {
		isBusy, isInterrupted bool
		want                  time.Duration
	}{
		"at its deadline":            {want: timeout},
		"later on a busy connection": {isBusy: true, want: timeout + maxPostponement},
		"when it is interrupted":     {isBusy: true, isInterrupted: true, want: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				ended := make(chan time.Duration, 1)
				client := connect(t, 0, func(w http.ResponseWriter, r *http.Request) {
					if c.isInterrupted { // for the other requests, this is after their handler has returned
						controller := http.NewResponseController(w)
						time.AfterFunc(time.Second, func() { _ = controller.SetWriteDeadline(time.Now()) })
					}
					began := time.Now()
					assert.Equal(t, r.Method == http.MethodPost, IsExtra(r))
					if _, err := w.Write(make([]byte, frameBytes+1)); err != nil {
						ended <- time.Since(began)
					}
				})
				unread, err := client.Get("http://node/")
				require.NoError(t, err)
				defer unread.Body.Close()
				for c.isBusy && len(ended) == 0 {
					_, err := exchange(client, nil)
					require.NoError(t, err)
					time.Sleep(7 * time.Second) // virtual time
				}
				require.Equal(t, c.want, <-ended)
			})
		})
	}
}

func TestUnreadConnectionIsClosed(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		ended := make(chan error)
		client := connect(t, 10*time.Second, func(w http.ResponseWriter, _ *http.Request) {
			_, err := w.Write(make([]byte, frameBytes))
			ended <- err
		})
		began := time.Now()
		go func() { _, _ = exchange(client, nil) }()
		require.Error(t, <-ended)
		require.LessOrEqual(t, time.Since(began), 2*writeGap)
	})
}

func TestBodyWaitsOnlyWhileOthersArrive(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		failed := make(chan error, 1)
		client := connect(t, 0, func(_ http.ResponseWriter, r *http.Request) {
			if _, err := io.Copy(io.Discard, r.Body); err != nil {
				failed <- err
			}
		})
		stalled, _ := io.Pipe()
		go func() { _, _ = exchange(client, stalled) }()
		for range 10 {
			time.Sleep(8 * time.Second) // virtual time
			_, err := exchange(client, bytes.NewReader(make([]byte, frameBytes)))
			require.NoError(t, err)
		}
		last := time.Now()
		require.ErrorIs(t, <-failed, os.ErrDeadlineExceeded)
		require.Equal(t, readGap, time.Since(last))
	})
}

func TestDeadlineThatPassesBetweenTransfersCanBeExtended(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		client := connect(t, 0, func(w http.ResponseWriter, r *http.Request) {
			time.Sleep(time.Hour) // virtual time
			controller, next := http.NewResponseController(w), time.Now().Add(timeout)
			_, _ = controller.SetReadDeadline(next), controller.SetWriteDeadline(next)
			all, _ := io.ReadAll(r.Body)
			_, _ = w.Write(all)
		})
		n, err := exchange(client, bytes.NewReader(make([]byte, streamWindow+1)))
		require.NoError(t, err)
		require.EqualValues(t, streamWindow+1, n)
	})
}
