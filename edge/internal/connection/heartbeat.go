package connection

import (
	"strconv"
	"time"

	"github.com/gorilla/websocket"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
)

// slowByte is how long a byte takes at 12 kbit/s, which is what remains of 16 kbit/s after headers and retransmissions.
const slowByte = time.Second / 1500

// offsetPrefix begins the payload of a heartbeat's ping. The number of bytes written before the ping follows.
const offsetPrefix = "@"

// pongWait estimates when a slow client can answer a ping. The ping waits behind the frames in the buffers of the
// kernel and of proxies, where their progress is invisible. It belongs to the goroutine that calls Heartbeat.
type pongWait struct {
	written int64         // bufferedConn.written at the latest heartbeat
	backlog time.Duration // how long the client may still need for what was written
	after   time.Time     // Socket.lastReceivedAt when due was set
	due     time.Time     // for the first ping since then
}

func (s *Socket) recordReceipt() { s.lastReceivedAt.Store(s.now()) }

// ExcuseSilence restarts the wait for a sign of life. It is for a caller that isn't reading, and so sees no pongs.
func (s *Socket) ExcuseSilence() { s.recordReceipt() }

// Heartbeat pings the client. It closes the connection instead if the client has been silent for two intervals, and has
// had the time to read up to a ping. One goroutine calls it, once in each interval. It does not block.
func (s *Socket) Heartbeat(now time.Time, interval time.Duration) {
	pong, receivedAt := &s.pong, s.lastReceivedAt.Load()
	written := s.conn.written.Load()
	added := time.Duration(written-pong.written) * slowByte
	unconfirmed := time.Duration(written-min(s.confirmed.Load(), written)) * slowByte
	pong.written = written
	pong.backlog = min(max(pong.backlog-interval, 0)+added, unconfirmed, s.conn.chunkTimeout)
	switch {
	case s.conn.isWriting.Load(): // the write has its own deadline, and the wait begins anew after it
		pong.after, pong.due = time.Time{}, now.Add(2*interval)
	case now.Sub(receivedAt) > 2*interval && now.After(pong.due):
		go s.CloseWith(wire.CloseSilent, "no frame received for two heartbeat intervals")
	default:
		if !receivedAt.Equal(pong.after) {
			pong.after, pong.due = receivedAt, now.Add(pong.backlog)
		}
		go s.ping()
	}
}

// ping pings the client. Heartbeat detects a client that does not respond.
func (s *Socket) ping() {
	payload := strconv.AppendInt([]byte(offsetPrefix), s.conn.written.Load(), 10)
	_ = s.ws.WriteControl(websocket.PingMessage, payload, time.Now().Add(sendqueue.CloseTimeout))
}
