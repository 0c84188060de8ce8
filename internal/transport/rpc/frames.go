package rpc

import (
	"encoding/binary"

	"golang.org/x/net/http2"
)

const (
	// frameHeaderBytes is the size of the header of an HTTP/2 frame.
	frameHeaderBytes = 9
	// fullFrameBytes is the size of the frames into which gRPC divides a larger message.
	fullFrameBytes = 16 << 10
)

// frameScanner finds the HTTP/2 frames in one direction of a connection. Unlike http2.Framer, it doesn't wait for the
// end of a frame, and copies no payload. It leaves all validation to gRPC.
type frameScanner struct {
	frame   http2.FrameHeader // the latest one
	left    int               // how many bytes of its payload are still to come
	next    [frameHeaderBytes]byte
	nextLen int // how many bytes of the next header are in next
}

// newRequestScanner returns a scanner for what a client sends. It takes the preface for the payload of a ping.
func newRequestScanner() frameScanner {
	return frameScanner{frame: http2.FrameHeader{Type: http2.FramePing}, left: len(http2.ClientPreface)}
}

// scan takes the next bytes of the connection, and calls visit with each piece of a payload.
func (s *frameScanner) scan(data []byte, visit func(frame http2.FrameHeader, piece []byte)) {
	for len(data) > 0 {
		if s.left == 0 {
			data = s.scanHeader(data)
			continue
		}
		n := min(s.left, len(data))
		s.left -= n
		visit(s.frame, data[:n])
		data = data[n:]
	}
}

// scanHeader takes the bytes of a header from the start of data, and returns the rest.
func (s *frameScanner) scanHeader(data []byte) []byte {
	n := copy(s.next[s.nextLen:], data)
	s.nextLen += n
	if s.nextLen == frameHeaderBytes {
		s.frame = http2.FrameHeader{
			Length:   binary.BigEndian.Uint32(s.next[:]) >> 8,
			Type:     http2.FrameType(s.next[3]),
			Flags:    http2.Flags(s.next[4]),
			StreamID: binary.BigEndian.Uint32(s.next[5:]) &^ (1 << 31),
		}
		s.left, s.nextLen = int(s.frame.Length), 0
	}
	return data[n:]
}

// isInsideFrame reports whether the bytes so far end in the middle of a frame.
func (s *frameScanner) isInsideFrame() bool { return s.left > 0 || s.nextLen > 0 }

// isInsideMessage reports whether more bytes are on their way.
func (s *frameScanner) isInsideMessage() bool { return s.isInsideFrame() || isFull(s.frame) }

// isFull reports whether a frame is part of a large message.
func isFull(frame http2.FrameHeader) bool {
	return frame.Type == http2.FrameData && frame.Length >= fullFrameBytes
}
