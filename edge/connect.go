package edge

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/link"
)

// connection is a client connection from which frames can be read.
type connection interface {
	client
	// read passes each message to handle, until handle returns an error or the connection ends. A message is valid until
	// handle returns.
	read(handle func(msg []byte) error) error
	// serveReads does the same, and passes the error to onEnd. It may return before the connection ends, and needs less
	// memory while the client is idle.
	serveReads(handle func(msg []byte) error, onEnd func(error))
	// setReadTimeout makes read fail after a time, unless the caller cancels the timeout.
	setReadTimeout(within time.Duration) (cancel func())
	// closed returns a channel that is closed with the connection.
	closed() <-chan struct{}
}

// serve serves a new connection, and calls release when the connection has ended. It may return before that.
func (s *Server) serve(conn connection, entry entryPoint, release func()) {
	end := func(err error) {
		var c *closeError
		if !errors.As(err, &c) {
			c = &closeError{}
		}
		conn.close(c.code, c.reason)
		release()
	}
	for cancelTimeout := conn.setReadTimeout(helloTimeout); ; cancelTimeout = conn.setReadTimeout(requestTimeout) {
		h, err := s.readHello(conn, entry)
		cancelTimeout()
		if err == nil {
			refusal := s.route(conn, entry, h, end)
			if refusal == nil {
				return
			}
			err = s.refuse(conn, refusal)
		}
		if isTimeout(err) {
			err = &closeError{wire.CloseNoHello, "no valid hello within the time limit"}
		}
		if err != nil {
			end(err)
			return
		}
	}
}

// route starts a session for the client, or relays the client to its home region. It calls onEnd when the session or the
// relay ends. If neither is possible now, it returns the error for the client, which may then send another hello.
func (s *Server) route(conn connection, entry entryPoint, h clientHello, onEnd func(error)) (refusal *wire.Error) {
	endConnection := onEnd
	onEnd = func(err error) {
		s.tokens.unregister(h.validity)
		endConnection(err)
	}
	defer func() {
		if refusal != nil {
			s.tokens.unregister(h.validity)
		}
	}()
	if h.home != s.region.Name() {
		if isDone, refusal := s.routeAway(conn, entry, &h, onEnd); isDone || refusal != nil {
			return refusal
		}
	}
	sess, err := s.openSession(conn, entry, h)
	var tooMany *tooManySignIns
	switch {
	case errors.As(err, &tooMany):
		return &wire.Error{Re: h.hello.ID, Code: wire.CodeRateLimited, Message: err.Error(), RetryMS: tooMany.retry.Milliseconds() + 1}
	case errors.Is(err, errTooManyConnections):
		return &wire.Error{Re: h.hello.ID, Code: wire.CodeRateLimited, Message: err.Error(), RetryMS: tooManyRetry.Milliseconds()}
	case err != nil:
		onEnd(&closeError{wire.CloseGoingAway, err.Error()})
	default:
		s.serveLocal(conn, sess, onEnd)
	}
	return nil
}

// routeAway relays the client to the region that serves its user, h.home, and calls onEnd when the relay ends. If that region
// does not answer, routeAway waits for a failover, and sets h.home to the region that has taken over. Without isDone and
// refusal, that is this region, and the caller starts a session.
func (s *Server) routeAway(conn connection, entry entryPoint, h *clientHello, onEnd func(error)) (isDone bool, refusal *wire.Error) {
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	for h.home != s.region.Name() {
		answered := make(chan struct{})
		go func() { // ends with the answer or the connection
			select {
			case <-conn.closed():
				cancel()
			case <-answered:
			}
		}()
		relay, err := s.cfg.Links.Relay(ctx, h.home, link.EntryPoint{Node: s.cfg.Node, Nearest: entry.nearest}, h.msg)
		var c *link.CloseError
		isClosed := errors.As(err, &c) && !c.Draining // if no node of the region takes clients, its standby may soon
		serving := h.home
		if err != nil && !isClosed {
			s.log.Info("cannot relay the client to its home region", "user", h.identity.User, "home", h.home, "err", err)
			if h.scope == nil || !h.scope.isUnchecked { // only the home region can check this bot's token
				serving, _ = s.signInAfterFailover(ctx, h.identity, h.home, err)
			}
		}
		close(answered)
		switch {
		case isClosed:
			onEnd(&closeError{c.Code, c.Reason})
			return true, nil
		case err == nil:
			onEnd(s.relay(conn, relay, *h))
			return true, nil
		case serving == h.home:
			s.cfg.Latency.Failed(h.requestType(), h.receivedAt)
			return false, s.homeUnavailable(h.hello.ID, "your home region, "+h.home+", cannot be reached")
		}
		h.home = serving
	}
	return false, nil
}

// refuse sends an error to a client without a session.
func (s *Server) refuse(conn client, e *wire.Error) error {
	batch := []*message{{frame: e}}
	s.metrics.addWritten(batch)
	return conn.write(batch)
}

func unavailable(re uint64, message string) *wire.Error {
	return &wire.Error{Re: re, Code: wire.CodeUnavailable, Message: message, RetryMS: unavailableRetryMS()}
}

// serveLocal serves a client whose home is this region, and calls onEnd when the client has disconnected.
func (s *Server) serveLocal(conn connection, sess *session, onEnd func(error)) {
	end := func(err error) {
		var c *closeError
		if errors.As(err, &c) {
			sess.closeAfterQueue(c) // after the queued answers
			<-conn.closed()
		}
		s.closeSession(sess)
		onEnd(err)
	}
	select {
	case <-sess.ready:
		conn.serveReads(sess.handle, end)
	case <-sess.ctx.Done():
		end(sess.ctx.Err())
	}
}

// relay passes frames between a roaming client and its home region.
func (s *Server) relay(conn connection, relay *link.Relay, h clientHello) error {
	defer relay.Close()
	s.tokens.onInvalid(h.validity, func(c *closeError) { conn.close(c.code, c.reason) })
	go func() {
		for {
			frames, err := relay.Receive()
			if err != nil {
				_ = s.closeRelayed(conn, err) // ends the reading below
				return
			}
			batch := make([]*message, len(frames))
			for i, f := range frames {
				batch[i] = &message{text: f}
			}
			if err := conn.write(batch); err != nil {
				conn.close(0, "")
				return
			}
		}
	}()
	return conn.read(func(msg []byte) error {
		if bytes.Contains(msg, []byte(wire.TypeHello)) {
			s.renewRoaming(h.validity, msg)
		}
		if k, ok := conn.(*socket); ok && !k.isLocated && bytes.Contains(msg, []byte(`"rtt"`)) {
			if f, err := wire.DecodeClient(msg); err == nil {
				s.recordFrameDistances(k, f)
			}
		}
		return relay.Send(bytes.Clone(msg))
	})
}

// renewRoaming registers the new token in a hello of a roaming client. The home region answers the hello. If this region
// does not accept the new token, the previous one remains valid here until it expires.
func (s *Server) renewRoaming(v *tokenValidity, msg []byte) {
	frame, err := wire.DecodeClient(msg)
	hello, ok := frame.(*wire.Hello)
	if err != nil || !ok {
		return
	}
	ctx, cancel := context.WithTimeout(s.ctx, requestTimeout)
	defer cancel()
	identity, err := s.verifyPerson(ctx, hello.Token)
	if err != nil || identity.User != v.user {
		return
	}
	if err := s.tokens.addToken(ctx, v, identity); err != nil {
		s.log.Info("new token of a roaming client refused", "user", v.user, "err", err)
	}
}

// closeRelayed ends the connection of a roaming client after its home region has ended the relay, or cannot be
// reached any more.
func (s *Server) closeRelayed(conn client, err error) error {
	var c *link.CloseError
	if errors.As(err, &c) {
		conn.close(c.Code, c.Reason)
		return err
	}
	reason := "your home region cannot be reached"
	if errors.Is(err, link.ErrRerouted) {
		reason = "the path to your home region has changed"
	}
	_ = conn.write([]*message{{frame: &wire.Goaway{Reason: reason, RetryMS: s.reconnectMS(), Regions: s.cfg.RegionURLs()}}}) // the close frame has the reason too
	conn.close(wire.CloseGoingAway, reason)
	return err
}
