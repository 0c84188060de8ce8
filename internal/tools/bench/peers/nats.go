package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/parley-chat/parley/internal/tools/bench"
)

// runNATS measures three servers of NATS JetStream that each write a message to the disk before it counts. Its
// clients use WebSockets, as Parley's do.
func runNATS(ctx context.Context, l load) (f *figures, err error) {
	s, err := newServers()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.stop()) }()

	ports, err := freePorts(ctx, 9)
	if err != nil {
		return nil, err
	}
	var routes, urls []string
	for i := range 3 {
		urls, routes = append(urls, "ws://"+local(ports[6+i])), append(routes, "nats://"+local(ports[3+i]))
	}

	for i := range 3 {
		config := fmt.Sprintf(`
server_name: n%d
listen: "%s"
jetstream: { store_dir: "%s", sync_interval: always }
cluster: { name: load, listen: "%s", routes: ["%s"] }
websocket: { listen: "%s", no_tls: true }
`, i, local(ports[i]), filepath.Join(s.dir, fmt.Sprint("data-", i)), local(ports[3+i]), strings.Join(routes, `", "`),
			local(ports[6+i]))

		file := filepath.Join(s.dir, fmt.Sprint(i, ".conf"))
		if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
			return nil, err
		}
		if err := s.start(ctx, local(ports[6+i]), "nats-server", "-c", file); err != nil {
			return nil, err
		}
	}

	n := &natsClients{urls: urls}
	if err := n.createStream(ctx); err != nil {
		return nil, err
	}

	return measure(ctx, l, n, s)
}

// natsClients have a subject for each room, all in one stream.
type natsClients struct {
	urls  []string
	rooms int
}

func (n *natsClients) createStream(ctx context.Context) error {
	conn, err := nats.Connect(n.urls[0])
	if err != nil {
		return err
	}
	defer conn.Close()

	stream, err := conn.JetStream()
	if err != nil {
		return err
	}

	for { // until the servers have a leader
		_, err := stream.AddStream(&nats.StreamConfig{
			Name:     "rooms",
			Subjects: []string{"room.*"},
			Replicas: 3,
			Storage:  nats.FileStorage,
		})
		if err == nil {
			return nil
		}

		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			return errors.Join(ctx.Err(), err)
		}
	}
}

type natsConn struct {
	*nats.Conn
	stream  nats.JetStreamContext
	receive func([]byte)
}

func (n *natsClients) Connect(
	_ context.Context, endpoint int, _ string, receive func([]byte), failed func(error),
) (bench.Conn, error) {
	conn, err := nats.Connect(n.urls[endpoint%len(n.urls)],
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { failed(err) }))
	if err != nil {
		return nil, err
	}
	stream, err := conn.JetStream(nats.PublishAsyncErrHandler(func(_ nats.JetStream, _ *nats.Msg, err error) {
		failed(err)
	}), nats.PublishAsyncMaxPending(1<<20))
	return &natsConn{conn, stream, receive}, err
}

func (n *natsClients) CreateRoom(_ context.Context, members []bench.Conn) (string, error) {
	n.rooms++
	room := fmt.Sprint("room.", n.rooms)
	for _, m := range members {
		c := m.(*natsConn)
		_, err := c.stream.Subscribe(room, func(m *nats.Msg) { c.receive(m.Data) }, nats.OrderedConsumer())
		if err != nil {
			return "", err
		}
	}
	return room, nil
}

func (c *natsConn) Send(room string, text []byte) error {
	_, err := c.stream.PublishAsync(room, append([]byte(nil), text...))
	return err
}

func (c *natsConn) Close() error {
	c.Conn.Close()
	return nil
}
