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

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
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

	lines := bufio.NewScanner(stream.Body)
	await := func(text string) {
		for !strings.Contains(lines.Text(), text) {
			require.True(t, lines.Scan(), "the stream ended without %s: %v", text, lines.Err())
		}
	}
	await("see the file")
	closeNode()
	await(`"goaway"`)
}

func TestStreamsGetThePlacesThatConnectionsLeave(t *testing.T) {
	limiter := &clientLimiter{limit: 3, log: quiet.Logger}
	s := httptest.NewUnstartedServer(nil)
	s.Config = newHTTPServer(limiter.handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		serveLivez(w, r)
		<-r.Context().Done()
	})), quiet.Logger)
	s.Listener, s.EnableHTTP2 = countedListener{s.Listener, limiter}, true
	s.StartTLS()
	t.Cleanup(s.Close)
	for _, want := range []int{200, 200, 200, 503} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL, nil)
		require.NoError(t, err)
		response, err := s.Client().Do(r)
		require.NoError(t, err)
		t.Cleanup(func() { _ = response.Body.Close() })
		require.Equal(t, want, response.StatusCode)
	}
	require.NoError(t, limiter.checkLimit(), "the node stays ready")
}
