package client

import (
	"io"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestFileErrorHasItsTextID(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		s.show(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusForbidden)
			_, _ = io.WriteString(w, `{"code":"forbidden","text_id":"file_pinned_to_zone","text_args":{"zone":"eu"}}`)
		}))
		s.welcome(wire.Welcome{})

		_, err := c.Download(t.Context(), event.NewRoom(), "us-east.a")
		var refusal *FileError
		require.ErrorAs(t, err, &refusal)
		require.Equal(t, "file_pinned_to_zone", refusal.TextID)
		require.Equal(t, map[string]string{"zone": "eu"}, refusal.TextArgs.Values())
	})
}

// Released programs may compare errors, or use them as keys.
var (
	_ map[FileError]bool
	_ map[wire.Error]bool
)
