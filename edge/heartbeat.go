package edge

import (
	"time"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/internal/tokens"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock"
)

// A node finds dead clients with WebSocket pings. Browsers can't see those, so a client can also ask for heartbeat
// frames. They come from its session, and thus cover a relay too. One timer serves all connections, which is what makes
// a heartbeat much cheaper than a ping from the client.

// heartbeatParts is the number of parts into which the connections are divided. They are checked one part at a time,
// so that not all clients are pinged at once. With the default heartbeat, a part is due every 500 ms, together with the
// node's other periodic work.
const heartbeatParts = 60

// heartbeatSet has the sessions that get heartbeat frames, by the part of their connection. Each has the time between
// its latest frame and its latest ping. It is guarded by Server.mu.
type heartbeatSet [heartbeatParts]map[*session]time.Duration

func (set *heartbeatSet) add(sess *session) {
	if set[sess.heartbeatPart] == nil {
		set[sess.heartbeatPart] = make(map[*session]time.Duration)
	}
	set[sess.heartbeatPart][sess] = 0
}

func (set *heartbeatSet) remove(sess *session) { delete(set[sess.heartbeatPart], sess) }

// push queues the frames that are due when a part is pinged. Where possible, a frame goes out together with the ping,
// so that a phone's radio wakes once. Only sessions that want frames more often also get one between two pings.
func (set *heartbeatSet) push(m *sendqueue.Message, part int, pingInterval time.Duration) {
	for sess, silence := range set[part] {
		silence += pingInterval
		if silence+pingInterval > sess.HeartbeatInterval() {
			sess.pushHeartbeat(m)
			silence = 0
		}
		set[part][sess] = silence
	}

	for sess := range set[(part+heartbeatParts/2)%heartbeatParts] {
		if sess.HeartbeatInterval() < pingInterval {
			sess.pushHeartbeat(m)
		}
	}
}

// pushHeartbeat queues a heartbeat, unless it would precede the welcome. A client with a full queue needs none.
func (sess *session) pushHeartbeat(m *sendqueue.Message) {
	select {
	case <-sess.ready:
		sess.Queue.PushSignal(m)
	default:
	}
}

// heartbeat checks each connection once in Config.Heartbeat: it pings the client, and closes connections that are
// silent. It also sends heartbeat frames, and closes connections whose tokens have expired.
func (s *Server) heartbeat() {
	for beat := 0; ; beat = (beat + 1) % heartbeatParts {
		select {
		case <-s.ctx.Done():
			return
		case <-clock.Tick(s.cfg.Heartbeat / heartbeatParts):
		}

		now := s.cfg.Now()
		frame := &sendqueue.Message{Frame: &wire.Heartbeat{Now: time.Now().UnixMilli()}}
		s.mu.Lock()
		for socket := range s.conns.sockets[beat] {
			socket.Heartbeat(now, s.cfg.Heartbeat)
		}
		s.heartbeats.push(frame, beat, s.cfg.Heartbeat)
		s.mu.Unlock()
		s.queues.Flush()

		if beat == 0 {
			s.tokens.Expire(s.tokenTime(now))
			s.userLimits.Prune(time.Now()) // rate limits use the real clock, not Config.Now
			s.verifier.ForgetCached(tokens.CacheIdle)
		}
	}
}
