package conformance

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
)

const (
	conv = "17e0b3e9-151b-5c3e-9734-9d6ad2162f4e"
	us   = "us-east.k3f9ab"
	eu   = "eu-west.k3fa"
	// patience is how long a client may take for a step.
	patience = 30 * time.Second
	// never is the pongDelay of a node that hangs.
	never time.Duration = -1
)

type frame = map[string]any

// server is a node whose part a test plays. It answers pings, and requests for conversations and their history.
type server struct {
	t      *testing.T
	http   *httptest.Server
	peers  chan *peer
	stream atomic.Pointer[slowStream] // nil without event streams
	// blocksSockets refuses new WebSockets, as some proxies do.
	blocksSockets atomic.Bool

	mu      sync.Mutex
	isDown  bool
	history []frame // of conv
	rooms   []*room // the other conversations, the latest active first
	clock   int     // the time of the latest event in a room
	listed  []frame // the list of the latest connection, which keeps its order

	isListHeld, isInfoRefused bool
}

func newServer(t *testing.T) *server {
	t.Helper()
	s := &server{t: t, peers: make(chan *peer, 100)}
	s.http = httptest.NewServer(http.HandlerFunc(s.serve))
	t.Cleanup(s.http.Close)
	return s
}

func (s *server) serve(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	isDown := s.isDown
	s.mu.Unlock()
	if stream := s.stream.Load(); stream != nil && strings.HasPrefix(r.URL.Path, "/v1/stream") {
		stream.ServeHTTP(w, r)
		return
	}
	if isDown || r.URL.Path != "/v1/ws" {
		http.Error(w, "not here", http.StatusServiceUnavailable)
		return
	}
	if s.blocksSockets.Load() {
		http.Error(w, "no WebSockets here", http.StatusForbidden)
		return
	}
	up := websocket.Upgrader{Subprotocols: []string{piecesProtocol, "parley.v1.json"}}
	ws, err := up.Upgrade(w, r, nil)
	if err != nil {
		return
	}
	p := &peer{server: s, ws: ws, frames: make(chan frame, 1000), waits: make(chan any, 1000)}
	s.peers <- p
	p.read()
}

func (s *server) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isDown = true
}

func (s *server) setHistory(events ...frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history = events
}

// record adds a live event of conv to its history, in the order of the conversation.
func (s *server) record(f frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	isSame := func(e frame) bool { return idOf(e) == idOf(f) }
	if f["t"] != "event" || f["conv"] != conv || slices.ContainsFunc(s.history, isSame) {
		return
	}
	place := func(e frame) string {
		epoch, _ := e["epoch"].(int)
		return fmt.Sprintf("%4d %16d %5d %s", epoch, e["ts"], e["n"], e["origin"])
	}
	s.history = append(s.history, f)
	slices.SortFunc(s.history, func(a, b frame) int { return strings.Compare(place(a), place(b)) })
}

// accept waits for a connection and its hello.
func (s *server) accept() (p *peer, hello frame) {
	s.t.Helper()
	select {
	case p = <-s.peers:
		hello = p.next("hello")
		return p, hello
	case <-time.After(patience):
		require.FailNow(s.t, "the client does not connect")
		return nil, nil
	}
}

// welcome accepts a connection. The user has one conversation, with 3 events. It returns the cursor in the hello.
func (s *server) welcome() (p *peer, cursor any) {
	s.t.Helper()
	p, hello := s.accept()
	p.welcome(hello, []frame{about()}, false)
	cursors, _ := hello["cursors"].(frame)
	return p, cursors[conv]
}

func (p *peer) welcome(hello frame, conversations []frame, more bool) {
	p.send(welcomeFrame(hello, conversations, more))
}

func welcomeFrame(hello frame, conversations []frame, more bool) frame {
	return frame{
		"t": "welcome", "re": hello["id"], "user": "alice", "session": "S", "region": "us-east", "home": "us-east", "node": "us-east-1", "heartbeat_ms": 30_000,
		"conversations": conversations, "more": more,
		"limits": frame{"frame_bytes": 262_144, "text_bytes": 16_384, "data_bytes": 65_536, "sends_per_second": 50, "send_burst": 200},
	}
}

func about() frame {
	members := []frame{{"user": "alice", "home": "us-east"}, {"user": "bob", "home": "eu-west"}}
	return frame{"t": "conversation", "id": conv, "kind": "dm", "name": "", "members": members, "member_count": 2, "head": us + ":3", "read": us + ":3"}
}

// messageEvent is an event, a message from bob.
func messageEvent(origin string, seq int) frame {
	return frame{"t": "event", "conv": conv, "origin": origin, "seq": seq, "ts": 1_797_707_138_000 + seq, "n": 0, "from": "bob", "key": origin + strconv.Itoa(seq), "kind": "message", "text": "hello"}
}

// peer is the server's end of a connection.
type peer struct {
	server    *server
	ws        *websocket.Conn
	frames    chan frame
	waits     chan any     // of pings
	mu        sync.Mutex   // held while writing
	pongDelay atomic.Int64 // how long the answer to a ping takes, as a time.Duration
}

func (p *peer) read() {
	defer close(p.frames)
	defer p.ws.Close()
	for {
		var f frame
		if p.ws.ReadJSON(&f) != nil {
			return
		}
		switch f["t"] {
		case "ping":
			if f["waits"] != nil {
				p.waits <- f["waits"]
			}
			pong := func() { p.send(frame{"t": "pong", "re": f["id"]}) }
			if delay := time.Duration(p.pongDelay.Load()); delay == 0 {
				pong()
			} else if delay != never {
				time.AfterFunc(delay, pong)
			}
		case "history":
			p.send(p.server.page(f))
		case "list":
			p.send(p.server.list(f))
		case "info":
			p.send(p.server.info(f))
		case "hello", "send":
			p.frames <- f
		}
	}
}

// page answers a request for the events after a cursor, or else for those before an event or the end.
func (s *server) page(f frame) frame {
	s.mu.Lock()
	defer s.mu.Unlock()
	have := make(map[string]int)
	after, isForward := f["after"].(string)
	for pair := range strings.SplitSeq(after, ",") {
		origin, seq, _ := strings.Cut(pair, ":")
		have[origin], _ = strconv.Atoi(seq)
	}
	events := s.history
	if r := s.roomLocked(f["conv"]); r != nil {
		events = r.events
	}
	if i := slices.IndexFunc(events, func(e frame) bool { return idOf(e) == f["before"] }); i >= 0 {
		events = events[:i]
	}
	missing := slices.DeleteFunc(slices.Clone(events), func(e frame) bool {
		return e["seq"].(int) <= have[e["origin"].(string)]
	})
	limit := 50
	if n, ok := f["limit"].(float64); ok {
		limit = int(n)
	}
	page := missing[max(0, len(missing)-limit):]
	if isForward {
		page = missing[:len(page)]
	}
	return frame{
		"t": "page", "re": f["id"], "conv": f["conv"],
		"events": append([]frame{}, page...), "more": len(missing) > limit,
	}
}

// next returns the next frame, which must be of a type.
func (p *peer) next(kind string) frame {
	t := p.server.t
	t.Helper()
	select {
	case f, ok := <-p.frames:
		require.True(t, ok, "the client has disconnected, instead of sending %s", kind)
		require.Equal(t, kind, f["t"], "%v", f)
		return f
	case <-time.After(patience):
		require.FailNow(t, "the client does not send "+kind)
		return nil
	}
}

func (p *peer) send(frames ...frame) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range frames {
		p.server.record(f)
		_ = p.ws.WriteJSON(f) // fails only if the client has disconnected, which the test notices
	}
}

// cut ends the connection without a close frame.
func (p *peer) cut() { _ = p.ws.NetConn().Close() }

func (p *peer) closeWith(code int, reason string) {
	_ = p.ws.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(code, reason), time.Now().Add(patience))
	_ = p.ws.SetReadDeadline(time.Now().Add(time.Second)) // for the client's answer
}
