package client

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

// TestMain uses a single processor: the race detector has one context for all timers of a synctest bubble, which two
// threads that run some at the same time corrupt.
func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1)
	os.Exit(m.Run())
}

// patience is how long a script waits, in virtual time.
const patience = 10 * time.Minute

var errDown = errors.New("server is down")

// server is a node that a test controls by hand, over connections in memory.
type server struct {
	t     *testing.T
	conns chan net.Conn
	peers chan *peer
	done  chan struct{}

	mu     sync.Mutex
	down   bool
	pages  http.Handler // for other requests than the WebSocket; may be nil
	dialed []string
}

func newServer(t *testing.T) *server {
	s := &server{t: t, conns: make(chan net.Conn), peers: make(chan *peer, 16), done: make(chan struct{})}
	h := &http.Server{Handler: http.HandlerFunc(s.upgrade), ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0)}
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		_ = h.Serve(s)
	}()
	t.Cleanup(func() {
		_ = h.Close()
		<-stopped
	})
	return s
}

// Accept, Close and Addr make a server the listener of its own HTTP server.
func (s *server) Accept() (net.Conn, error) {
	select {
	case c := <-s.conns:
		return c, nil
	case <-s.done:
		return nil, net.ErrClosed
	}
}

func (s *server) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-s.done:
	default:
		close(s.done)
	}
	return nil
}

func (s *server) Addr() net.Addr { return &net.TCPAddr{} }

func (s *server) setDown(down bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.down = down
}

func (s *server) show(pages http.Handler) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pages = pages
}

// dial connects to the server, whatever the address.
func (s *server) dial(ctx context.Context, _, addr string) (net.Conn, error) {
	s.mu.Lock()
	s.dialed = append(s.dialed, addr)
	down := s.down
	s.mu.Unlock()
	if down {
		return nil, errDown
	}
	ours, theirs := net.Pipe()
	select {
	case s.conns <- theirs:
		return ours, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *server) addrs() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.dialed)
}

func (s *server) upgrade(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	pages := s.pages
	s.mu.Unlock()
	if pages != nil && r.URL.Path != "/v1/ws" {
		pages.ServeHTTP(w, r)
		return
	}
	up := websocket.Upgrader{Subprotocols: []string{wire.SubprotocolJSON}}
	ws, err := up.Upgrade(w, r, nil)
	if err != nil {
		return
	}
	p := &peer{t: s.t, ws: ws, path: r.URL.Path, host: r.Host, frames: make(chan wire.ClientFrame, 4096), ended: make(chan struct{})}
	go p.read()
	s.peers <- p
}

func (s *server) accept() *peer {
	s.t.Helper()
	select {
	case p := <-s.peers:
		return p
	case <-time.After(patience):
		require.FailNow(s.t, "no connection")
		return nil
	}
}

// welcome answers the hello of the next connection, and waits until the client has handled that. A request that the
// script made earlier could be sent twice: by itself, and by the new session as part of the state that it restores.
func (s *server) welcome(w wire.Welcome) (*peer, *wire.Hello) {
	s.t.Helper()
	defer synctest.Wait()
	return s.answerHello(w)
}

// answerHello waits for a connection and answers its hello.
func (s *server) answerHello(w wire.Welcome) (*peer, *wire.Hello) {
	s.t.Helper()
	p := s.accept()
	hello := next[*wire.Hello](p)
	w.Re, w.User, w.Session = hello.ID, "alice", "s"
	w.Region, w.Home = cmp.Or(w.Region, "us-east"), cmp.Or(w.Home, "us-east")
	w.Node = cmp.Or(w.Node, "us-east-1")
	if w.HeartbeatMS == 0 {
		w.HeartbeatMS = patience.Milliseconds()
	}
	p.send(&w)
	return p, hello
}

// peer is the server's end of one connection.
type peer struct {
	t      *testing.T
	ws     *websocket.Conn
	path   string
	host   string
	frames chan wire.ClientFrame
	ended  chan struct{}
	err    error // valid after ended
}

// answerPings answers all later pings.
func (p *peer) answerPings() {
	go func() {
		for {
			select {
			case f := <-p.frames:
				if ping, ok := f.(*wire.Ping); ok {
					p.send(&wire.Pong{Re: ping.ID})
				}
			case <-p.ended:
				return
			}
		}
	}()
}

func (p *peer) read() {
	defer close(p.ended)
	defer p.ws.Close()
	for {
		_, msg, err := p.ws.ReadMessage()
		if err != nil {
			p.err = err
			return
		}
		f, err := wire.DecodeClient(msg)
		if err != nil {
			p.t.Errorf("client sent %s: %v", msg, err)
			return
		}
		p.frames <- f
	}
}

// next returns the client's next frame, which must be an F.
func next[F wire.ClientFrame](p *peer) F {
	p.t.Helper()
	var none F
	select {
	case f := <-p.frames:
		got, ok := f.(F)
		require.True(p.t, ok, "got %s %+v", f.Type(), f)
		return got
	case <-p.ended:
		require.FailNow(p.t, "connection ended", "%v", p.err)
	case <-time.After(patience):
		require.FailNow(p.t, "no frame")
	}
	return none
}

func (p *peer) send(frames ...wire.ServerFrame) {
	p.t.Helper()
	for _, f := range frames {
		require.NoError(p.t, p.ws.WriteMessage(websocket.TextMessage, wire.AppendServer(nil, f)))
	}
}

// cut drops the connection without a close frame.
func (p *peer) cut() {
	_ = p.ws.UnderlyingConn().Close()
	<-p.ended
}

func (p *peer) closeWith(code int) {
	_ = p.ws.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(code, ""), time.Now().Add(time.Second))
	p.cut()
}
