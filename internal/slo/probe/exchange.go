package probe

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/gorilla/websocket"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/region/event"
)

// Errors of exchange for an unexpected welcome.
var (
	errVacated   = errors.New("its users were moved to another region")
	errMisrouted = errors.New("another region has answered")
)

// exchange signs in at the client URL of a region, sends a message to a conversation, and waits until it comes back.
// It follows no HTTP redirect, and uses no proxy, which would get the token and add faults of its own.
func exchange(ctx context.Context, s *Settings, region, url string, conv event.Conv) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	dialer := websocket.Dialer{
		NetDialContext:  s.dialUntilDone,
		TLSClientConfig: &tls.Config{RootCAs: s.Roots, MinVersion: tls.VersionTLS12},
	}
	socketURL := "ws" + strings.TrimPrefix(strings.TrimSuffix(url, "/"), "http") + "/v1/ws"
	socket, response, err := dialer.DialContext(ctx, socketURL, nil)
	if response != nil {
		_ = response.Body.Close() // it is in memory
	}
	if errors.Is(err, websocket.ErrBadHandshake) && response != nil {
		return fmt.Errorf("%s: %w: HTTP status %d", url, err, response.StatusCode)
	}
	if err != nil {
		return err
	}
	defer socket.Close()
	socket.SetReadLimit(wire.FrameBytes)

	welcome, err := request[*wire.Welcome](socket, &wire.Hello{ID: 1, Token: s.Token, Device: "probe"})
	switch {
	case err != nil:
		return err
	case welcome.Region != region:
		return errMisrouted
	case welcome.Home != region:
		return errVacated
	}
	send := &wire.Send{ID: 2, Conv: conv, Kind: event.KindMessage, Key: "probe", Text: "probe"}
	_, err = request[*wire.Event](socket, send)
	return err
}

// dialUntilDone opens a connection that closes when ctx ends. The WebSocket library doesn't notice a cancellation
// during its handshake, so a hung region would delay this node's shutdown.
func (s *Settings) dialUntilDone(ctx context.Context, _, address string) (net.Conn, error) {
	conn, err := cmp.Or(s.Network, transport.TCP()).Dial(ctx, address)
	if err == nil {
		context.AfterFunc(ctx, func() { _ = conn.Close() })
	}
	return conn, err
}

// request sends a frame, and reads until a frame of type T or an error.
func request[T wire.ServerFrame](socket *websocket.Conn, f wire.ClientFrame) (response T, err error) {
	err = socket.WriteMessage(websocket.TextMessage, wire.AppendClient(nil, f))
	for err == nil {
		var msg []byte
		if _, msg, err = socket.ReadMessage(); err != nil {
			break
		}

		var frame wire.ServerFrame
		frame, err = wire.DecodeServer(msg)
		switch frame := frame.(type) {
		case *wire.Error:
			err = frame
		case T:
			return frame, nil
		}
	}

	return response, err
}

// skipKind returns the kind of a probe whose error says nothing about the region's availability, and otherwise "".
func skipKind(err error) string {
	var refusal *wire.Error
	switch {
	case errors.As(err, &refusal) && refusal.Code == wire.CodeUnauthenticated:
		return slo.ProbeRejected
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return slo.ProbeUntrusted
	case errors.Is(err, errVacated):
		return slo.ProbeVacated
	}
	return ""
}
