package connection

import (
	"bufio"
	"errors"
	"time"

	"github.com/gorilla/websocket"
)

// peekTimeout is how long HasGone waits for the rest of a frame's header.
const peekTimeout = 10 * time.Millisecond

// HasGone reports whether a client has closed a connection that nobody is reading. Only the goroutine that will read
// next may call it. It consumes no frame, but cancels a read timeout.
func HasGone(conn Conn) bool {
	select {
	case <-conn.Done():
		return true
	default:
		socket, ok := conn.(*Socket)
		return ok && socket.isEndNext()
	}
}

// isEndNext reports whether only pings and pongs precede a close frame or the end of the stream. A leaving browser
// sends a close frame, but keeps the connection until that is answered.
func (s *Socket) isEndNext() bool {
	const opcodeBits, lengthBits, headerBytes = 0x0f, 0x7f, 6
	defer s.SetReadTimeout(peekTimeout)()

	for at := 0; s.reader.Buffered() > at || s.source.raw == nil || isReadable(s.source.raw); {
		unread, err := s.reader.Peek(at + 2)
		if err != nil {
			return !IsTimeout(err) && !errors.Is(err, bufio.ErrBufferFull)
		}

		opcode := unread[at] & opcodeBits
		if opcode != websocket.PingMessage && opcode != websocket.PongMessage {
			return opcode == websocket.CloseMessage
		}
		at += headerBytes + int(unread[at+1]&lengthBits)
	}
	return false
}
