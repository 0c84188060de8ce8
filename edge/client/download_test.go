package client

import (
	"bytes"
	"io"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestDownloadContinuesAfterAnInterruption(t *testing.T) {
	content := bytes.Repeat([]byte("0123456789"), 100)
	for name, test := range map[string]struct {
		rest  http.HandlerFunc
		fails bool
	}{
		"with a range": {rest: func(w http.ResponseWriter, r *http.Request) {
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(content))
		}},
		"without ranges": {rest: func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(content) }},
		"unless the server never answers": {fails: true, rest: func(_ http.ResponseWriter, r *http.Request) {
			<-r.Context().Done()
		}},
		"unless the server stays down": {fails: true, rest: func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusServiceUnavailable)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
				s.show(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if r.Header.Get("Range") != "" {
						test.rest(w, r)
						return
					}
					w.Header().Set("Content-Length", strconv.Itoa(len(content)))
					_, _ = w.Write(content[:333]) // the server then closes the connection
				}))
				s.welcome(wire.Welcome{})
				file, err := c.Download(t.Context(), event.NewRoom(), "us-east.a")
				require.NoError(t, err)
				got, err := io.ReadAll(file)
				require.NoError(t, file.Close())
				require.Equal(t, test.fails, err != nil, err)
				require.Equal(t, !test.fails, bytes.Equal(content, got))
			})
		})
	}
}
