package node

import (
	"bufio"
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/h2"
	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/region/event"
)

func TestNodeWithTLSServesHTTP2BesideWebSockets(t *testing.T) {
	c, dir := testConfig(t), t.TempDir()
	require.NoError(t, certs.Make(dir, "one"))
	c.Edge.TLS.CertFile, c.Edge.TLS.KeyFile = filepath.Join(dir, "one.pem"), filepath.Join(dir, "one.key")
	c.Files.To = t.TempDir()
	n, err := New(t.Context(), c, quiet)
	require.NoError(t, err)
	closeNode := sync.OnceFunc(func() { require.NoError(t, n.Close()) })
	defer closeNode()
	require.NoError(t, n.Start(t.Context()))
	key, err := auth.ReadKey("", c.Auth.Keys[0].SecretFile)
	require.NoError(t, err)
	token, err := auth.Issue(key, "alice", "", time.Now().Add(time.Hour))
	require.NoError(t, err)

	secure := &tls.Config{InsecureSkipVerify: true} //nolint:gosec // the test has made the certificate
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: secure, ForceAttemptHTTP2: true}}
	send := func(method, path, body string, header http.Header) *http.Response {
		r, err := http.NewRequestWithContext(t.Context(), method, n.ownURL()+path, strings.NewReader(body))
		require.NoError(t, err)
		r.Header = header
		header.Set("Authorization", "Bearer "+token)
		response, err := web.Do(r)
		require.NoError(t, err)
		require.Equal(t, "HTTP/2.0", response.Proto)
		require.Less(t, response.StatusCode, 300, path)
		return response
	}
	stream := send(http.MethodPost, "/v1/stream", "{}", http.Header{})
	defer stream.Body.Close()
	content := strings.Repeat("more than a window ", 200_000)
	upload := send(http.MethodPost, "/v1/files", content, http.Header{
		"Tus-Resumable":   {"1.0.0"},
		"Upload-Length":   {strconv.Itoa(len(content))},
		"Upload-Metadata": {"filename YS50eHQ="},
		"Content-Type":    {"application/offset+octet-stream"},
	})
	defer upload.Body.Close()
	file := path.Base(upload.Header.Get("Location"))

	require.Contains(t, secure.NextProtos, "h2", "the transport has added it")
	alice, err := client.New(client.Config{URLs: []string{n.ownURL()}, Token: client.StaticToken(token), TLS: secure})
	require.NoError(t, err)
	defer alice.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	room, err := alice.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "tea"})
	require.NoError(t, err)
	_, err = alice.Send(ctx, wire.Send{Conv: room.ID, Text: "see the file", Files: []string{file}})
	require.NoError(t, err)
	download := send(http.MethodGet, "/v1/conversations/"+room.ID.String()+"/files/"+file, "", http.Header{})
	defer download.Body.Close()
	size, err := io.Copy(io.Discard, download.Body)
	require.NoError(t, err)
	require.EqualValues(t, len(content), size)

	// Released Go clients pass that configuration to their dialer unchanged.
	dialer := websocket.Dialer{TLSClientConfig: secure}
	released, _, err := dialer.DialContext(ctx, "wss"+strings.TrimPrefix(n.ownURL(), "https")+"/v1/ws", nil)
	require.NoError(t, err)
	defer released.Close()
	require.NoError(t, released.WriteJSON(map[string]any{"t": "hello", "id": 1, "token": token}))
	_, welcome, err := released.ReadMessage()
	require.NoError(t, err)
	require.Contains(t, string(welcome), room.ID.String())

	lines := bufio.NewScanner(stream.Body)
	await := func(text string) {
		for !strings.Contains(lines.Text(), text) {
			require.True(t, lines.Scan(), "the stream ended without %s: %v", text, lines.Err())
		}
	}
	await("see the file")
	closeNode()
	await(`"goaway"`)
	await("event: close")
}

func TestAddressesShareThePlacesThatConnectionsLeave(t *testing.T) {
	limiter := &clientLimiter{limit: 9, log: quiet.Logger}
	limited := limiter.handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		serveLivez(w, r)
		<-r.Context().Done()
	}))
	var handlers sync.WaitGroup
	s := httptest.NewUnstartedServer(nil)
	s.Config = newHTTPServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer handlers.Done()
		r.RemoteAddr = r.Header.Get("From")
		limited.ServeHTTP(w, r)
	}), quiet.Logger)
	h2.Configure(s.Config)
	s.Listener = countedListener{s.Listener, limiter}
	s.Start()
	t.Cleanup(s.Close)
	transport := &http.Transport{Protocols: new(http.Protocols)}
	transport.Protocols.SetUnencryptedHTTP2(true)
	t.Cleanup(transport.CloseIdleConnections)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	request := func(from string, statuses ...int) {
		for _, want := range statuses {
			r, err := http.NewRequestWithContext(ctx, http.MethodGet, s.URL, nil)
			require.NoError(t, err)
			r.Header.Set("From", from)
			handlers.Add(1)
			response, err := transport.RoundTrip(r)
			require.NoError(t, err)
			t.Cleanup(func() { _ = response.Body.Close() })
			require.Equal(t, want, response.StatusCode, from)
		}
	}
	request("[2001:db8::1]:1", 200, 200, 200, 200, 200, 503) // the connection's place, and half of the other eight
	request("[2001:db8::2]:2", 503)
	request("192.0.2.1:1", 200, 200, 503)
	request("192.0.2.2:1", 200)
	request("192.0.2.3:1", 200)
	request("192.0.2.4:1", 503)
	require.NoError(t, limiter.checkLimit(), "the node stays ready")
	cancel()
	handlers.Wait()
	require.Empty(t, limiter.extra.held)
	require.Zero(t, limiter.extra.total)
}
