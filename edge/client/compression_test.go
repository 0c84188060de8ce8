package client

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

func TestOnlyLargeMessagesAreCompressed(t *testing.T) {
	isCompressed := make(chan bool, 1)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ws, err := (&websocket.Upgrader{EnableCompression: true}).Upgrade(w, r, nil)
		if !assert.NoError(t, err) {
			return
		}
		defer ws.Close()
		sent, err := io.ReadAll(ws.NetConn())
		assert.NoError(t, err)
		isCompressed <- sent[0]&0x40 != 0
	}))
	defer node.Close()
	long := strings.Repeat("s", minCompressedBytes)
	for f, want := range map[wire.ClientFrame]bool{
		&wire.Hello{Token: long}:     false,
		&wire.Join{Invitation: long}: false,
		&wire.Send{Text: "short"}:    false,
		&wire.Send{Text: long}:       true,
	} {
		l := &connection{c: &Client{cfg: Config{Compression: true}}, ctx: t.Context(), dialPatience: patience}
		var err error
		l.to, _, err = l.dialSocket("ws" + strings.TrimPrefix(node.URL, "http"))
		require.NoError(t, err)
		require.NoError(t, l.send(wire.AppendClient(nil, f)))
		l.to.close()
		require.Equal(t, want, <-isCompressed, f.Type())
	}
}
