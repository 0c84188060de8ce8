package client

import (
	"bufio"
	"context"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

func TestWelcomeThatStopsIsGivenUpLaterEachTime(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, _ *Client, _ *record) {
		for _, want := range []time.Duration{handshakeTimeout, 2 * handshakeTimeout} {
			p := s.accept()
			next[*wire.Hello](p)
			w, err := p.ws.NextWriter(websocket.TextMessage)
			require.NoError(t, err)
			_, err = w.Write(make([]byte, 20_000))
			require.NoError(t, err)
			start := time.Now()
			time.Sleep(want / 2) // virtual time
			require.NoError(t, p.ws.WriteControl(websocket.PingMessage, nil, time.Time{}))
			<-p.ended
			require.Equal(t, want, time.Since(start), "a ping is no part of the welcome")
		}
	})
}

func TestEventStreamIsTriedIfUpgradesAreNeverAnswered(t *testing.T) {
	paths := make(chan string, 100)
	silent := func(context.Context, string, string) (net.Conn, error) {
		ours, theirs := net.Pipe()
		go func() {
			line, _ := bufio.NewReader(theirs).ReadString('\n')
			paths <- strings.TrimSuffix(line, " HTTP/1.1\r\n")
			_, _ = io.Copy(io.Discard, theirs)
		}()
		return ours, nil
	}
	play(t, func(cfg *Config) { cfg.Dial = silent }, func(t *testing.T, _ *server, _ *Client, _ *record) {
		time.Sleep(2 * time.Minute) // virtual time
		for _, want := range []string{"GET /v1/ws", "GET /v1/ws", "GET /v1/ws", "POST /v1/stream", "GET /v1/ws"} {
			require.Equal(t, want, <-paths)
		}
	})
}
