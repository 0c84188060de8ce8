package h2

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"

	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

const headerTimeout = 5 * time.Second

// serveTLS starts a server whose responses name the request's protocol and whether it had TLS. dial connects without
// TLS.
func serveTLS(t *testing.T) (_ *http.Server, dial func() net.Conn) {
	t.Helper()
	dir, network := t.TempDir(), transporttest.NewMemory()
	require.NoError(t, certs.Make(dir, "one"))
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, "one.pem"), filepath.Join(dir, "one.key"))
	require.NoError(t, err)
	below, err := network.Listen(t.Context(), "node:443")
	require.NoError(t, err)
	s := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = fmt.Fprint(w, r.ProtoMajor, r.TLS != nil)
		}),
		ReadTimeout:  timeout,
		WriteTimeout: timeout,
		IdleTimeout:  time.Minute,
	}
	Configure(s)
	config := &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}
	go func() { _ = s.Serve(NewListener(below, config, headerTimeout)) }()
	t.Cleanup(func() { _ = s.Close() })
	return s, func() net.Conn {
		conn, err := network.Dial(t.Context(), "node:443")
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
}

// negotiate adds TLS to a connection, with a protocol that the server must accept.
func negotiate(t *testing.T, conn net.Conn, protocol string) net.Conn {
	t.Helper()
	config := &tls.Config{InsecureSkipVerify: true, NextProtos: []string{protocol}} //nolint:gosec // the test's server
	secured := tls.Client(conn, config)
	require.NoError(t, secured.HandshakeContext(t.Context()))
	require.Equal(t, protocol, secured.ConnectionState().NegotiatedProtocol)
	return secured
}

// getHTTP1 sends a request with HTTP/1.1, and returns the body of the response.
func getHTTP1(t *testing.T, conn net.Conn) string {
	t.Helper()
	_, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: node\r\n\r\n")
	require.NoError(t, err)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return string(body)
}

func TestClientMaySpeakHTTP1AfterNegotiatingEitherProtocol(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		_, dial := serveTLS(t)
		for _, protocol := range []string{"http/1.1", "h2"} {
			conn := negotiate(t, dial(), protocol)
			require.Equal(t, "1 true", getHTTP1(t, conn), protocol)
			time.Sleep(2 * headerTimeout) // virtual time
			require.Equal(t, "1 true", getHTTP1(t, conn), protocol)
		}
		require.Contains(t, getHTTP1(t, dial()), "HTTP request to an HTTPS server")
	})
}

func TestHTTP2RequestsKnowOfTLS(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		_, dial := serveTLS(t)
		transport := &http.Transport{
			DialTLSContext: func(context.Context, string, string) (net.Conn, error) {
				return negotiate(t, dial(), "h2"), nil
			},
			ForceAttemptHTTP2: true,
		}
		conn, err := transport.NewClientConn(t.Context(), "https", "node:443")
		require.NoError(t, err)
		for range 2 {
			response, err := (&http.Client{Transport: conn}).Get("https://node/")
			require.NoError(t, err)
			body, err := io.ReadAll(response.Body)
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			require.Equal(t, "2 true", string(body))
			time.Sleep(2 * headerTimeout) // virtual time
		}
	})
}

func TestConnectionWithoutARequestIsClosed(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		s, dial := serveTLS(t)
		began, silent := time.Now(), dial()
		idle := negotiate(t, dial(), "h2")
		require.Zero(t, time.Since(began), "a stalled handshake delays no other")
		_, err := io.WriteString(idle, http2.ClientPreface)
		require.NoError(t, err)
		require.NoError(t, http2.NewFramer(idle, nil).WriteSettings())
		for _, conn := range []net.Conn{idle, silent} {
			_, _ = io.Copy(io.Discard, conn)
			require.Equal(t, headerTimeout, time.Since(began))
		}

		began, silent = time.Now(), dial()
		time.AfterFunc(time.Second, func() { _ = s.Close() })
		_, _ = io.Copy(io.Discard, silent)
		require.Equal(t, time.Second, time.Since(began), "a handshake ends with the server")
	})
}
