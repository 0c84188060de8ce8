package edge

import (
	"errors"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"slices"

	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/link"
)

// BelowTLS returns the listener to pass to tls.NewListener in place of l. Without it, writing to a client through TLS
// takes a goroutine.
func BelowTLS(l net.Listener) net.Listener { return connection.BelowTLS(l) }

// ExposeConns lets the event streams of a server see their connections. Without it, their live events wait behind as
// much of a replay as the kernel buffers.
func ExposeConns(s *http.Server) { connection.ExposeConns(s) }

// connectionSet has the open connections of a node. It is guarded by Server.mu.
type connectionSet struct {
	sockets  [heartbeatParts]map[*connection.Socket]struct{}
	nextPart int                          // of sockets
	others   map[connection.Conn]struct{} // of roaming clients and the HTTP API, which need no pings
}

func newConnectionSet() connectionSet {
	set := connectionSet{others: make(map[connection.Conn]struct{})}
	for i := range set.sockets {
		set.sockets[i] = make(map[*connection.Socket]struct{})
	}
	return set
}

// add adds a connection. It returns the connection's part, and the function that removes it.
func (set *connectionSet) add(conn connection.Conn) (part int, remove func()) {
	socket, isSocket := conn.(*connection.Socket)
	if !isSocket {
		set.others[conn] = struct{}{}
		return rand.N(heartbeatParts), func() { delete(set.others, conn) } //nolint:gosec // spreads the load
	}

	part = set.nextPart
	set.nextPart = (part + 1) % heartbeatParts
	set.sockets[part][socket] = struct{}{}
	return part, func() { delete(set.sockets[part], socket) }
}

func (set *connectionSet) all() (all []connection.Conn) {
	for _, part := range set.sockets {
		for socket := range part {
			all = append(all, socket)
		}
	}
	return slices.AppendSeq(all, maps.Keys(set.others))
}

// acceptLocked serves a new connection on another goroutine, and calls onEnd when it has ended. The caller holds
// Server.mu, and has checked that the server is not draining.
func (s *Server) acceptLocked(conn connection.Conn, entry entryPoint, onEnd func()) {
	part, remove := s.conns.add(conn)
	entry.heartbeatPart = part
	s.serving.Add(1)
	release := func() {
		onEnd()
		s.mu.Lock()
		remove()
		s.mu.Unlock()
		s.serving.Done()
	}

	s.workers.Run(func() { s.serve(conn, entry, release) }) // a sign-in needs a large stack, which a worker has
}

// serveSocket serves the WebSocket of a request until it ends, and then calls release. It closes the socket if the
// server is draining.
func (s *Server) serveSocket(socket *connection.Socket, r *http.Request, release func()) {
	from, _ := netip.ParseAddrPort(r.RemoteAddr) // a client without an address gets no recommendation
	entry := entryPoint{
		region:    s.region.Name(),
		node:      s.cfg.Node,
		nearest:   s.nearest.Recommend(from.Addr()),
		distances: s.nearest.NewReporter(from.Addr()),
		cookie:    signin.SessionToken(r),
	}
	if entry.nearest != "" && !s.canRecommend(entry.nearest) {
		entry.nearest = ""
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.draining {
		go func() {
			socket.CloseWith(wire.CloseGoingAway, drainReason)
			release()
		}()
		return
	}

	s.acceptLocked(socket, entry, release)
}

// canRecommend reports whether clients should move to another region that is nearer to them.
func (s *Server) canRecommend(region string) bool {
	isUnreachable := s.cfg.Links != nil && s.cfg.Links.IsUnreachable(region)
	return !isUnreachable && !s.region.Peers.IsWithdrawn(region)
}

// ServeRoaming serves a roaming client of this home region until it disconnects. A server that drains or is cut off
// refuses the client, so that another node serves it.
func (s *Server) ServeRoaming(c *link.RoamingClient) {
	conn := connection.NewRoaming(c)

	s.mu.Lock()
	if cut := s.cutOff.Load(); s.draining || cut != nil {
		reason := drainReason
		if !s.draining {
			reason = cut.reason
		}
		s.mu.Unlock()
		conn.Refuse(reason)
		return
	}
	s.acceptLocked(conn, entryPoint{region: c.Region, node: c.Node, nearest: c.Nearest}, func() {})
	s.mu.Unlock()

	<-conn.Done() // the stream ends with this call
}

// OpenFrames implements api.Server.
func (s *Server) OpenFrames(client connection.Receiver) (api.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.draining {
		return nil, errors.New(drainReason)
	}
	pipe := connection.NewPipe(client, &s.metrics.traffic)
	s.acceptLocked(pipe, entryPoint{region: s.region.Name(), node: s.cfg.Node}, func() {})
	return pipe, nil
}

// connections returns the number of clients that are connected to this node.
func (s *Server) connections() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := 0
	for _, part := range s.conns.sockets {
		n += len(part)
	}
	return n
}
