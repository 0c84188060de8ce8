package client

import (
	"bytes"
	"context"
	"io"
	"math/rand/v2"
	"net/http"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestUploadPassesTheDefaultBodyLimitOfNginx(t *testing.T) {
	proxy, _ := startNginx(t, startNode(t))
	ann := enter(t, proxy, "ann", nil)
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom})
	require.NoError(t, err)
	content := make([]byte, 2*proxyPartBytes+100)
	_, _ = rand.NewChaCha8([32]byte{}).Read(content) // never fails
	id, err := ann.Upload(t.Context(), event.File{Name: "a", Size: int64(len(content))}, bytes.NewReader(content))
	require.NoError(t, err)
	_, err = ann.Send(t.Context(), wire.Send{Conv: room.ID, Files: []string{id}})
	require.NoError(t, err)
	file, err := ann.Download(t.Context(), room.ID, id)
	require.NoError(t, err)
	got, err := io.ReadAll(file)
	require.NoError(t, err)
	require.NoError(t, file.Close())
	require.True(t, bytes.Equal(content, got))
}

// limitedUploads is a server behind a proxy that refuses requests above a limit.
type limitedUploads struct {
	limit   int64
	resets  bool // the connection, instead of responding with 413
	offset  int64
	partsKB []int64
}

func (l *limitedUploads) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n, _ := io.Copy(io.Discard, r.Body) // the test checks the sizes
	if r.Method == http.MethodPatch {
		l.partsKB = append(l.partsKB, n>>10)
	}
	switch {
	case n > l.limit && l.resets:
		panic(http.ErrAbortHandler)
	case n > l.limit:
		w.WriteHeader(http.StatusRequestEntityTooLarge)
	default:
		l.offset += n
		w.Header().Set("Location", "/v1/files/us-east.a")
		w.Header().Set("Upload-Offset", strconv.FormatInt(l.offset, 10))
	}
}

func TestUploadFallsBackToSmallerParts(t *testing.T) {
	for name, test := range map[string]struct {
		server  limitedUploads
		partsKB []int64
		fails   bool
	}{
		"no limit":      {limitedUploads{limit: 1 << 30}, []int64{1280}, false},
		"a lower limit": {limitedUploads{limit: 600 << 10}, []int64{1280, 1024, 512, 512, 256}, false},
		"a reset":       {limitedUploads{limit: 1 << 20, resets: true}, []int64{1280, 1024, 256}, false},
		"nothing fits":  {limitedUploads{limit: 1}, []int64{1280, 1024, 512, 256, 128, 64, 32, 16}, true},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
				s.show(&test.server)
				s.welcome(wire.Welcome{})
				const size = 1280 << 10
				_, err := c.Upload(t.Context(), event.File{Name: "a", Size: size}, bytes.NewReader(make([]byte, size)))
				require.Equal(t, test.fails, err != nil, err)
				require.Equal(t, test.partsKB, test.server.partsKB)
			})
		})
	}
}

func TestCanceledUploadIsDeleted(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		deleted := make(chan string, 1)
		s.show(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Location", "/v1/files/us-east.a")
			switch r.Method {
			case http.MethodPatch:
				cancel()
				w.WriteHeader(http.StatusServiceUnavailable)
			case http.MethodDelete:
				deleted <- r.URL.Path
			}
		}))
		s.welcome(wire.Welcome{})
		_, err := c.Upload(ctx, event.File{Name: "a", Size: 1}, bytes.NewReader([]byte{1}))
		require.ErrorIs(t, err, context.Canceled)
		require.Len(t, deleted, 1)
		require.Equal(t, "/v1/files/us-east.a", <-deleted)
	})
}
