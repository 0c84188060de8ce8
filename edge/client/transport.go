package client

import (
	"net/http"
	"time"

	"github.com/gorilla/websocket"
)

// transport carries frames to and from a node. One goroutine reads, and one writes. When the server closes it, read
// returns a *websocket.CloseError.
type transport interface {
	read() ([]byte, error)
	write(msg []byte, mayCompress bool) error
	setReadDeadline(at time.Time)
	// onPing sets the function that is called for each ping of the server. Pings are not frames.
	onPing(handle func())
	close()
}

// minCompressedBytes is the size from which frames are compressed. Smaller ones fit in a packet anyway.
const minCompressedBytes = 1000

// socket is a WebSocket.
type socket struct {
	ws   *websocket.Conn
	kind int // of its messages
}

func (s socket) read() ([]byte, error) {
	_, msg, err := s.ws.ReadMessage()
	return msg, err
}

func (s socket) write(msg []byte, mayCompress bool) error {
	_ = s.ws.SetWriteDeadline(time.Now().Add(writeTimeout + uploadTime(len(msg), maxPatience))) // only sets a field
	s.ws.EnableWriteCompression(mayCompress && len(msg) >= minCompressedBytes)
	return s.ws.WriteMessage(s.kind, msg)
}

// setReadDeadline fails only on a closed connection, where the next read fails too.
func (s socket) setReadDeadline(at time.Time) { _ = s.ws.SetReadDeadline(at) }

// onPing answers pings and calls handle for each. The default handler allows a second for the answer, and breaks the
// connection after that: too little for a device that is busy.
func (s socket) onPing(handle func()) {
	s.ws.SetPingHandler(func(data string) error {
		handle()
		// After an error the next read or write fails.
		_ = s.ws.WriteControl(websocket.PongMessage, []byte(data), time.Now().Add(writeTimeout))
		return nil
	})
}

// close sends a close frame and closes the socket. It does not matter whether the server receives the frame.
func (s socket) close() {
	_ = s.ws.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseNormalClosure, ""),
		time.Now().Add(time.Second))
	_ = s.ws.Close()
}

// mayBeBlocked reports whether an upgrade may have failed because a proxy does not let WebSockets pass. Parley itself
// refuses connections with 429 and 503. Without an answer, the connection was closed during the upgrade.
func mayBeBlocked(r *http.Response) bool {
	return r == nil || (r.StatusCode != http.StatusTooManyRequests && r.StatusCode != http.StatusServiceUnavailable)
}
