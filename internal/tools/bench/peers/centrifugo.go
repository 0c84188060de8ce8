package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"

	"github.com/gorilla/websocket"

	"github.com/parley-chat/parley/internal/tools/bench"
)

// centrifugo is one server. Its history is kept, in Redis or in its memory, before a message is delivered.
type centrifugo struct{ redis bool }

func (c centrifugo) run(ctx context.Context, l load) (f *figures, err error) {
	s, err := newServers()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.stop()) }()

	ports, err := freePorts(ctx, 2)
	if err != nil {
		return nil, err
	}

	type m = map[string]any
	engine := m{"type": "memory"}
	if c.redis {
		engine = m{"type": "redis", "redis": m{"address": "redis://" + local(ports[1])}}
		err := s.start(ctx, local(ports[1]), "redis-server", "--port", strconv.Itoa(ports[1]), "--bind", "127.0.0.1",
			"--save", "", "--appendonly", "yes", "--appendfsync", "always", "--dir", s.dir)
		if err != nil {
			return nil, err
		}
	}

	config, err := json.Marshal(m{
		"http_server": m{"address": "127.0.0.1", "port": strconv.Itoa(ports[0])},
		// The clients here do not answer pings.
		"client":  m{"insecure": true, "allowed_origins": []string{"*"}, "ping_interval": "24h"},
		"engine":  engine,
		"channel": m{"without_namespace": m{"history_size": 1_000_000, "history_ttl": "1h"}},
		"log":     m{"level": "warn"},
	})
	if err != nil {
		return nil, err
	}
	file := filepath.Join(s.dir, "config.json")
	if err := os.WriteFile(file, config, 0o600); err != nil {
		return nil, err
	}

	if err := s.start(ctx, local(ports[0]), "centrifugo", "-c", file); err != nil {
		return nil, err
	}
	return measure(ctx, l, centrifugoClients("ws://"+local(ports[0])+"/connection/websocket"), s)
}

// centrifugoClients speak Centrifugo's JSON protocol at a URL.
type centrifugoClients string

type centrifugoConn struct {
	ws      *websocket.Conn
	receive func([]byte)
	failed  func(error)
	closed  atomic.Bool
	joined  chan struct{}
	frame   []byte // of the goroutine that sends
	sent    int
}

func (url centrifugoClients) Connect(
	ctx context.Context, _ int, _ string, receive func([]byte), failed func(error),
) (bench.Conn, error) {
	ws, response, err := websocket.DefaultDialer.DialContext(ctx, string(url), nil)
	if response != nil && response.Body != nil {
		_ = response.Body.Close()
	}
	if err != nil {
		return nil, err
	}

	c := &centrifugoConn{ws: ws, receive: receive, failed: failed, joined: make(chan struct{}, 1)}
	if err := ws.WriteMessage(websocket.TextMessage, []byte(`{"id":1,"connect":{}}`)); err != nil {
		return nil, err
	}
	if _, msg, err := ws.ReadMessage(); err != nil || !bytes.Contains(msg, []byte(`"connect"`)) {
		return nil, fmt.Errorf("connect to Centrifugo: %s (%w)", msg, err)
	}

	go c.read()
	return c, nil
}

var data, quote = []byte(`"data":"`), []byte(`"`)

func (c *centrifugoConn) read() {
	for {
		_, batch, err := c.ws.ReadMessage()
		if err != nil {
			if !c.closed.Load() {
				c.failed(err)
			}
			return
		}

		for msg := range bytes.SplitSeq(batch, []byte("\n")) {
			switch {
			case bytes.HasPrefix(msg, []byte(`{"push"`)):
				if _, text, ok := bytes.Cut(msg, data); ok {
					text, _, _ = bytes.Cut(text, quote)
					c.receive(text)
				}
			case bytes.Contains(msg, []byte(`"error"`)):
				c.failed(fmt.Errorf("Centrifugo returned %s", msg)) //nolint:staticcheck // it is a name
			case bytes.Contains(msg, []byte(`"subscribe"`)):
				c.joined <- struct{}{}
			}
		}
	}
}

func (centrifugoClients) CreateRoom(_ context.Context, members []bench.Conn) (string, error) {
	room := fmt.Sprintf("room-%p", members[0])
	for _, m := range members {
		c := m.(*centrifugoConn)
		err := c.ws.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, `{"id":2,"subscribe":{"channel":%q}}`, room))
		if err != nil {
			return "", err
		}
		<-c.joined
	}
	return room, nil
}

func (c *centrifugoConn) Send(room string, text []byte) error {
	c.sent++
	c.frame = fmt.Appendf(c.frame[:0], `{"id":%d,"publish":{"channel":"%s","data":"%s"}}`, c.sent+1000, room, text)
	return c.ws.WriteMessage(websocket.TextMessage, c.frame)
}

func (c *centrifugoConn) Close() error {
	c.closed.Store(true)
	return c.ws.Close()
}
