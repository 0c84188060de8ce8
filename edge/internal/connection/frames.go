package connection

import (
	"encoding/binary"
	"math"
	"sync"

	"github.com/gorilla/websocket"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
)

// A Socket frames messages itself. The WebSocket library would copy each one once more, write it on its own, and wait
// for a lock that a pong to a stalled client holds.

// Write implements Conn, with as few system calls as possible.
func (s *Socket) Write(batch []*sendqueue.Message) error {
	frames := s.encode(batch)
	err := s.conn.writeFrames(*frames)
	releaseFrames(frames)
	if IsTimeout(err) {
		s.CloseWith(wire.CloseSlowReader, "the client stopped reading for "+s.conn.chunkTimeout.String())
	} else if err != nil {
		s.CloseWith(0, "")
	}
	return err
}

// TryWrite implements sendqueue.InlineClient.
func (s *Socket) TryWrite(batch []*sendqueue.Message) (rest []*sendqueue.Message, isDone bool) {
	if s.conn.outlet == nil {
		return batch, false
	}
	frames := s.encode(batch)
	defer releaseFrames(frames)
	if !s.conn.tryWriteFrames(*frames) {
		return batch, false
	}
	return nil, !s.conn.outlet.hasBacklog()
}

// frameBuffers are shared: a connection has one only while it writes.
var frameBuffers = sync.Pool{New: func() any { return new([]byte) }}

// encode returns messages as WebSocket frames. The caller passes the result to releaseFrames.
func (s *Socket) encode(batch []*sendqueue.Message) *[]byte {
	frames, _ := frameBuffers.Get().(*[]byte)
	for _, m := range batch {
		*frames = s.appendFrame(*frames, m)
	}
	return frames
}

func releaseFrames(frames *[]byte) {
	if cap(*frames) <= maxPooledBytes {
		*frames = (*frames)[:0]
		frameBuffers.Put(frames)
	}
}

// appendFrame appends a message as one frame of RFC 6455: text or binary, and compressed, as the client has chosen.
func (s *Socket) appendFrame(dst []byte, m *sendqueue.Message) []byte {
	const final, compressed, length16, length64 = 0x80, 0x40, 126, 127
	head, data := byte(final|websocket.TextMessage), m.Text()
	if s.binary {
		head, data = final|websocket.BinaryMessage, m.Binary()
	}
	if data == nil {
		return dst
	}
	if s.compress && len(data) >= minCompressedBytes {
		head, data = head|compressed, m.Compressed(s.binary)
	}
	switch n := len(data); {
	case n < length16:
		dst = append(dst, head, byte(n))
	case n <= math.MaxUint16:
		dst = binary.BigEndian.AppendUint16(append(dst, head, length16), uint16(n))
	default:
		dst = binary.BigEndian.AppendUint64(append(dst, head, length64), uint64(n))
	}
	return append(dst, data...)
}
