package edge

import (
	"errors"

	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/nearest"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/admission"
)

// entryPoint is the region and the node to which a client is connected.
type entryPoint struct {
	region  string
	node    string
	nearest string // the region to which the client should move; may be empty

	heartbeatPart int // see heartbeatParts

	// Set only for a WebSocket on this node.
	distances *nearest.Reporter
	cookie    string // the token in the browser's session cookie, or ""
}

// serve serves a new connection, and calls release when the connection has ended. It may return before that.
func (s *Server) serve(conn connection.Conn, entry entryPoint, release func()) {
	end := func(err error) {
		var c *connection.CloseError
		if !errors.As(err, &c) {
			c = &connection.CloseError{}
		}
		conn.CloseWith(c.Code, c.Reason)
		release()
	}

	for cancelTimeout := conn.SetReadTimeout(helloTimeout); ; cancelTimeout = conn.SetReadTimeout(policy.Timeout) {
		h, err := s.readHello(conn, entry)
		cancelTimeout()
		if err == nil && h.isProbe {
			end(s.serveProbe(conn, entry, h))
			return
		}

		if err == nil {
			refusal := s.route(conn, entry, h, end)
			if refusal == nil {
				return
			}
			err = s.refuse(conn, refusal)
		}

		if connection.IsTimeout(err) {
			err = &connection.CloseError{Code: wire.CloseNoHello, Reason: "timed out waiting for a valid hello"}
		}
		if err != nil {
			end(err)
			return
		}
	}
}

// route starts a session for the client, or relays the client to its home region. It calls onEnd when the session or
// the relay ends. If neither is possible now, it returns the error for the client, which may then send another hello.
func (s *Server) route(conn connection.Conn, entry entryPoint, h clientHello, onEnd func(error)) (refusal *wire.Error) {
	s.arrivals.Add(1)
	validity := h.validity
	release := func() {
		validity.Close()
		s.departures.Add(1)
	}
	endConnection := onEnd
	onEnd = func(err error) {
		release()
		endConnection(err)
	}
	defer func() {
		h.ticket.Leave()
		if refusal != nil {
			release()
		}
	}()

	if h.home != s.region.Name() {
		h.ticket.Leave()
		if isDone, refusal := s.routeAway(conn, entry, &h, onEnd); isDone || refusal != nil {
			return refusal
		}
	}

	// A sign-in that has waited for an election or a failover is one of many that continue at the same moment.
	if refusal := s.awaitSignInSlot(s.ctx, conn, &h); refusal != nil {
		return refusal.reason
	}

	sess, err := s.openSession(conn, entry, h)
	switch {
	case errors.As(err, &refusal):
		return refusal
	case err != nil:
		onEnd(&connection.CloseError{Code: wire.CloseGoingAway, Reason: err.Error()})
	default:
		s.serveLocal(conn, sess, h.ticket, onEnd)
	}
	return nil
}

// refuse sends an error to a client without a session.
func (s *Server) refuse(conn connection.Conn, e *wire.Error) error {
	batch := []*sendqueue.Message{{Frame: e}}
	s.metrics.addWritten(batch)
	return conn.Write(batch)
}

// serveLocal serves a client whose home is this region, and calls onEnd when the client has disconnected.
func (s *Server) serveLocal(conn connection.Conn, sess *session, signIn *admission.Ticket, onEnd func(error)) {
	end := func(err error) {
		var c *connection.CloseError
		if errors.As(err, &c) {
			sess.Queue.Close(c.Code, c.Reason) // after the queued responses
			<-conn.Done()
		}
		s.closeSession(sess)
		onEnd(err)
	}

	isWelcomed := awaitWelcome(conn, sess)
	signIn.Leave()
	if !isWelcomed {
		end(nil)
		return
	}
	conn.ServeReads(sess.dispatcher.Handle, end)
}
