package connection

import (
	"bytes"
	"compress/flate"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
)

func TestFramesWithCredentialsAreNeverCompressed(t *testing.T) {
	t.Parallel()
	secret := strings.Repeat("s", minCompressedBytes)
	for _, f := range []wire.ServerFrame{
		&wire.Bot{Re: 1, Token: secret},
		&wire.Invitation{Re: 1, Token: secret},
		&wire.Invitations{Re: 1, Invitations: []*wire.Invitation{{Token: secret}}},
		&wire.ICE{Re: 1, Servers: []wire.ICEServer{{Credential: secret}}},
		&wire.SignalNotice{Payload: secret},
		&wire.Unknown{T: secret},
	} {
		local, relayed := &sendqueue.Message{Frame: f}, sendqueue.Encoded(wire.AppendServer(nil, f))
		for _, s := range []*Socket{{compress: true}, {compress: true, takesPieces: true}} {
			require.Contains(t, string(s.appendFrame(nil, local)), secret)
			require.Contains(t, string(s.appendFrame(nil, relayed)), secret)
		}
	}
}

func TestSmallFramesAreTheSameForAllClients(t *testing.T) {
	t.Parallel()
	m := randomMessage(1, minCompressedBytes-1)
	for _, s := range []*Socket{{compress: true}, {compress: true, takesPieces: true}} {
		require.Equal(t, new(Socket).appendFrame(nil, m), s.appendFrame(nil, m))
	}
}

// browserProtocols are the subprotocols that a browser offers, always together with permessage-deflate.
var browserProtocols = []string{wire.SubprotocolJSON, wire.SubprotocolPieces}

func TestBrowsersDoNotCompressTheirTokens(t *testing.T) {
	t.Parallel()
	s, client := writeSetup{stalledTimeout: time.Minute, compresses: true, subprotocols: browserProtocols}.connect(t)
	require.NoError(t, client.WriteMessage(websocket.TextMessage, bytes.Repeat([]byte("s"), 100)))
	header, err := s.reader.Peek(2)
	require.NoError(t, err)
	require.Equal(t, []byte{0x80 | websocket.TextMessage, 0x80 | 100}, header)
}

func TestLargeFramesArriveInPieces(t *testing.T) {
	t.Parallel()
	forEachWriteSetup(t, func(t *testing.T, setup writeSetup) {
		for _, compresses := range []bool{false, true} {
			setup.compresses, setup.subprotocols = compresses, browserProtocols
			s, client := setup.connect(t)
			for _, size := range []int{pieceBytes + 1, 2 * pieceBytes, 30_000} {
				m := randomMessage(1, size)
				require.NoError(t, s.Write([]*sendqueue.Message{m}))
				frame, isCompressed := readPieces(t, client)
				require.Equal(t, m.Text(), frame)
				require.Equal(t, compresses, isCompressed)
			}
		}
	})
}

func readPieces(t *testing.T, client *websocket.Conn) (frame []byte, isCompressed bool) {
	var flags byte
	for flags&lastPiece == 0 {
		kind, piece, err := client.ReadMessage()
		require.NoError(t, err)
		require.Equal(t, websocket.BinaryMessage, kind)
		require.LessOrEqual(t, len(piece), 1+pieceBytes+len(deflateEnd))
		flags, frame = piece[0], append(frame, piece[1:]...)
	}
	if flags&compressedPiece == 0 {
		return frame, false
	}
	frame, err := io.ReadAll(flate.NewReader(bytes.NewReader(frame)))
	require.NoError(t, err)
	return frame, true
}

// BenchmarkAppendFrame measures the framing of a message for its first recipient, who pays for its compression.
func BenchmarkAppendFrame(b *testing.B) {
	for _, size := range []int{400, 4000, 115_000} {
		for _, compress := range []bool{false, true} {
			b.Run(fmt.Sprintf("bytes=%d/compress=%t", size, compress), func(b *testing.B) {
				s, text := &Socket{compress: compress}, randomMessage(1, size).Text()
				var frames []byte
				b.ReportAllocs()
				for b.Loop() {
					frames = s.appendFrame(frames[:0], sendqueue.Encoded(text))
				}
			})
		}
	}
}
