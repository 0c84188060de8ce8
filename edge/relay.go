package edge

import (
	"bytes"
	"context"
	"errors"
	"sync/atomic"

	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/nearest"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/internal/tokens"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/link"
)

// routeAway relays the client to the region that serves its user, h.home, and calls onEnd when the relay ends. If that
// region does not respond, routeAway waits for a failover, and sets h.home to the region that has taken over. If it
// returns false and nil, this region has taken over, and the caller starts a session.
func (s *Server) routeAway(
	conn connection.Conn, entry entryPoint, h *clientHello, onEnd func(error),
) (isDone bool, refusal *wire.Error) {
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()

	var isReading atomic.Bool
	ctx = withProgressFrames(ctx, h.hello, func(f wire.ServerFrame) {
		if socket, ok := conn.(*connection.Socket); ok && !isReading.Load() {
			socket.ExcuseSilence()
		}
		_ = conn.Write([]*sendqueue.Message{{Frame: f}}) // an error ends the connection
	})

	for h.home != s.region.Name() {
		answered := make(chan struct{})
		go func() { // ends with the response or the connection
			select {
			case <-conn.Done():
				cancel()
			case <-answered:
			}
		}()

		relay, err := s.cfg.Links.Relay(ctx, h.home, link.EntryPoint{Node: s.cfg.Node, Nearest: entry.nearest}, h.msg)
		var c *link.CloseError
		isClosed := errors.As(err, &c) && !c.Draining // if no node of the region takes clients, its standby may soon
		serving := h.home
		if err != nil && !isClosed {
			s.log.Info("cannot relay a client to its home region", "user", h.identity.User, "home", h.home, "err", err)
			if h.scope == nil || !h.scope.IsUnchecked { // only the home region can check this bot's token
				serving, _ = s.signInAfterFailover(ctx, h.identity, h.home, err)
			}
		}
		close(answered)

		switch {
		case isClosed:
			onEnd(&connection.CloseError{Code: c.Code, Reason: c.Reason})
			return true, nil
		case err == nil:
			if _, isPipe := conn.(*connection.Pipe); !isPipe || !h.hello.RequestsOnly { // an HTTP request can't move
				defer s.trackRelayed(conn)()
			}
			isReading.Store(true)
			onEnd(s.relay(conn, relay, h.validity, entry.distances))
			return true, nil
		case serving == h.home:
			s.cfg.Latency.Failed(h.requestType(), h.receivedAt)
			return false, s.homeUnavailable(h.hello.ID, "your home region, "+h.home+", is unreachable")
		}
		h.home = serving
	}
	return false, nil
}

// sentPrefix begins the acknowledgment of a message, as nodes of all releases encode it.
const sentPrefix = `{"t":"` + wire.TypeSent + `"`

// relay passes frames between a roaming client and its home region.
func (s *Server) relay(
	conn connection.Conn, relay *link.Relay, validity *tokens.Validity, distances *nearest.Reporter,
) error {
	defer relay.Close()
	validity.OnInvalid(conn.CloseWith)
	relay.OnCheckpoint(conn.Checkpoint)

	go func() {
		for {
			frames, err := relay.Receive()
			if err != nil {
				_ = s.closeRelayed(conn, err) // ends the reading below
				return
			}

			batch := make([]*sendqueue.Message, len(frames))
			for i, f := range frames {
				batch[i] = sendqueue.Encoded(f)
				if bytes.HasPrefix(f, []byte(sentPrefix)) {
					s.cfg.Latency.AddRelayed(relay.Home(), relay.RoundTrip())
				}
			}
			if err := s.queues.WriteRelayed(conn, batch, s.log); err != nil {
				conn.CloseWith(0, "")
				return
			}
		}
	}()

	return conn.Read(func(msg []byte) error {
		if bytes.Contains(msg, []byte(wire.TypeHello)) {
			s.renewRoaming(validity, msg)
		}
		if distances.IsWaiting() && bytes.Contains(msg, []byte(`"rtt"`)) {
			f, err := wire.DecodeClient(msg)
			if ping, ok := f.(*wire.Ping); ok && err == nil {
				distances.Report(ping.RTT)
			}
		}

		return relay.Send(bytes.Clone(msg))
	})
}

// renewRoaming registers the new token in a hello of a roaming client. The home region responds to the hello. If this
// region does not accept the new token, the previous one remains valid here until it expires.
func (s *Server) renewRoaming(v *tokens.Validity, msg []byte) {
	frame, err := wire.DecodeClient(msg)
	hello, ok := frame.(*wire.Hello)
	if err != nil || !ok {
		return
	}

	ctx, cancel := context.WithTimeout(s.ctx, policy.Timeout)
	defer cancel()
	identity, err := s.verifier.VerifyPerson(ctx, hello.Token)
	if err != nil || identity.User != v.User() {
		return
	}

	if err := v.Renew(ctx, identity); err != nil {
		s.log.Info("rejected the renewed token of a roaming client", "user", v.User(), "err", err)
	}
}

// closeRelayed ends the connection of a roaming client after its home region has ended the relay, or cannot be
// reached any more.
func (s *Server) closeRelayed(conn connection.Conn, err error) error {
	var c *link.CloseError
	if errors.As(err, &c) {
		conn.CloseWith(c.Code, c.Reason)
		return err
	}

	reason := "your home region is unreachable"
	if errors.Is(err, link.ErrRerouted) {
		reason = "the route to your home region has changed"
	}
	goaway := &wire.Goaway{Reason: reason, RetryMS: s.reconnectMS(), Regions: s.cfg.RegionURLs()}
	_ = conn.Write([]*sendqueue.Message{{Frame: goaway}}) // the close frame has the reason too
	conn.CloseWith(wire.CloseGoingAway, reason)
	return err
}
