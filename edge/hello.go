package edge

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/internal/tokens"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

// helloTimeout bounds the time until a new client has sent its hello.
const helloTimeout = 5 * time.Second

// clientHello is a hello with the results of its checks.
type clientHello struct {
	hello      *wire.Hello
	msg        []byte // the encoded frame, after resolveCookie
	identity   auth.Identity
	scope      *policy.Scope     // nil for a person
	validity   *tokens.Validity  // route closes it
	ticket     *admission.Ticket // the sign-in's slot, which route leaves; may be nil
	home       string            // the user's home region
	receivedAt time.Time         // by the clock of the latency recorder
	isProbe    bool              // nothing was checked; serveProbe does that
}

// requestType returns the request type under which the latency recorder counts the hello.
func (h *clientHello) requestType() string {
	if len(h.hello.Cursors) > 0 {
		return slo.Resume
	}
	return slo.Connect
}

// isOfNewUser reports whether the hello can be a user's first sign-in: it comes from a client without conversations,
// not from a request of the HTTP API.
func (h *clientHello) isOfNewUser() bool { return len(h.hello.Cursors) == 0 && !h.hello.RequestsOnly }

// errHelloRead ends readHello's loop.
var errHelloRead = errors.New("hello read")

// helloRefusal is the response to a hello that is not accepted.
type helloRefusal struct {
	reason *wire.Error
	wait   time.Duration          // the delay in reason, if the client must wait for its turn
	goaway *wire.Goaway           // instead of reason, for a client that must connect to another region
	end    *connection.CloseError // ends the connection; nil if the client may send another hello
}

// refuseToken returns the response to a token that is not accepted, and ends the connection.
func refuseToken(h *clientHello, message, closeReason string) *helloRefusal {
	return &helloRefusal{
		reason: &wire.Error{Re: h.hello.ID, Code: wire.CodeUnauthenticated, Message: message},
		end:    &connection.CloseError{Code: wire.CloseNoHello, Reason: closeReason},
	}
}

// refuseHello responds to a hello. It returns an error if the connection must end.
func (s *Server) refuseHello(conn connection.Conn, r *helloRefusal) error {
	switch {
	case r.end == nil:
		conn.SetReadTimeout(r.wait + policy.Timeout)
		return s.refuse(conn, r.reason)
	case r.goaway != nil:
		_ = conn.Write([]*sendqueue.Message{{Frame: r.goaway}}) // the close frame has the reason too
	default:
		_ = s.refuse(conn, r.reason) // the close frame has a reason too
	}
	return r.end
}

// readHello reads frames until a hello is accepted.
func (s *Server) readHello(conn connection.Conn, entry entryPoint) (h clientHello, err error) {
	var bad limits.BadFrames
	err = conn.Read(func(msg []byte) error {
		frame, err := wire.DecodeClient(msg)
		var wrong *wire.Error
		switch {
		case errors.Is(err, wire.ErrNotUTF8):
			return connection.ErrNotUTF8
		case errors.As(err, &wrong):
			if err := s.refuse(conn, wrong); err != nil || wrong.Code != wire.CodeBadFrame {
				return err
			}
			if bad.Add(time.Now()) {
				return connection.ErrBadFrames
			}
			return nil
		}

		hello, ok := frame.(*wire.Hello)
		if !ok {
			return s.refuse(conn, &wire.Error{
				Re:      frame.RequestID(),
				Code:    wire.CodeUnauthenticated,
				Message: "t: not authenticated: want a hello with a token first",
			})
		}

		h = clientHello{hello: hello, receivedAt: s.cfg.Latency.Now()}
		h.isProbe = isProbe(conn, hello)
		if h.isProbe {
			return errHelloRead
		}

		msg = resolveCookie(entry.cookie, hello, msg)
		if refusal := s.checkHello(conn, entry, &h); refusal != nil {
			h.ticket.Leave()
			return s.refuseHello(conn, refusal)
		}

		h.msg = bytes.Clone(msg)
		return errHelloRead
	})

	if errors.Is(err, errHelloRead) {
		err = nil
	}
	return h, err
}

// checkHello fills in h, or returns why the hello isn't accepted.
func (s *Server) checkHello(conn connection.Conn, entry entryPoint, h *clientHello) *helloRefusal {
	ctx, cancel := progress.WithTimeout(s.ctx, policy.Timeout)
	defer cancel()

	if refusal := s.refuseCutOff(h); refusal != nil {
		return refusal
	}
	if refusal := s.authenticate(ctx, h); refusal != nil {
		return refusal
	}
	if refusal := s.awaitSignInSlot(ctx, conn, h); refusal != nil {
		return refusal
	}

	ctx = admission.WithSlot(ctx, h.ticket)
	if refusal := s.findHome(ctx, h, entry); refusal != nil {
		return refusal
	}
	return s.registerToken(ctx, h)
}

// authenticate verifies the token, and waits for the client's turn to sign in.
func (s *Server) authenticate(ctx context.Context, h *clientHello) *helloRefusal {
	var err error
	h.identity, h.scope, err = s.verifier.Verify(ctx, h.hello.Token)
	if errors.Is(err, auth.ErrInvalid) || errors.Is(err, auth.ErrExpired) {
		return refuseToken(h, err.Error(), "the token was rejected")
	}

	if wait := s.reconnects.WaitForSignIn(s.ctx, s.rules.Load().Limits.ReconnectsPerSecond); wait > 0 {
		return refuseForNow(h, wait)
	}

	return s.refuseFailed(h, err)
}

// findHome determines the user's home region. It refuses a client that this region must not relay to that region.
func (s *Server) findHome(ctx context.Context, h *clientHello, entry entryPoint) *helloRefusal {
	h.home = h.identity.Home
	if h.scope == nil || !h.scope.IsUnchecked {
		var err error
		h.home, err = s.region.Homes.SignIn(ctx, h.identity.User, h.identity.Home)
		if errors.Is(err, shard.ErrUnavailable) || (err == nil && s.isUnserved(h.home, entry)) {
			h.ticket.Leave()
			h.home, err = s.signInAfterFailover(ctx, h.identity, h.home, err)
		}
		if errors.Is(err, homes.ErrAway) && h.isOfNewUser() {
			h.home, err = s.region.Homes.RegisterNew(ctx, h.identity.User)
		}
		if errors.Is(err, homes.ErrAdministratorName) || errors.Is(err, signup.ErrNotRegistered) {
			return refuseToken(h, "token: "+err.Error(), "the token was rejected")
		}
		if refusal := (*coded.Error)(nil); errors.As(err, &refusal) { // a built-in account may have the name
			if err := s.verifier.CheckNotRevoked(ctx, h.identity); errors.Is(err, auth.ErrInvalid) {
				return refuseToken(h, err.Error(), "the token was rejected")
			}
		}
		if err != nil {
			return s.refuseFailed(h, err)
		}
	}

	switch {
	case h.home == s.region.Name():
		return nil
	case s.cfg.Links == nil || !s.cfg.Links.HasLink(h.home):
		s.log.Warn("no link to a user's home region", "user", h.identity.User, "home", h.home)
		if _, mayExist := s.region.Peers.Absentee(h.home); mayExist {
			message := "your home region, " + h.home + ", is unreachable from " + s.region.Name()
			return &helloRefusal{reason: s.homeUnavailable(h.hello.ID, message)}
		}
		if h.identity.Home == "" {
			return refuseToken(h,
				"your home region, "+h.home+", no longer exists: ask an operator to move your account",
				"the user's home region was removed")
		}
		return refuseToken(h, "token: unknown home region "+h.home, "the token names an unknown home region")
	case s.isUnserved(h.home, entry):
		message := "your home region, " + h.home + ", is unreachable: its standby is about to take over"
		return &helloRefusal{reason: s.homeUnavailable(h.hello.ID, message)}
	case entry.region != s.region.Name():
		s.log.Info("client was relayed to a region other than its home",
			"user", h.identity.User, "home", h.home, "from", entry.region)
		goaway := s.movedGoaway(h.home)
		end := &connection.CloseError{Code: wire.CloseGoingAway, Reason: goaway.Reason}
		return &helloRefusal{goaway: goaway, end: end}
	}
	return nil
}

// registerToken registers the token, so that the connection ends when it becomes invalid.
func (s *Server) registerToken(ctx context.Context, h *clientHello) *helloRefusal {
	var err error
	h.validity, err = s.tokens.Register(ctx, h.identity)
	if errors.Is(err, tokens.ErrRevoked) {
		s.log.Info("rejected a revoked token", "user", h.identity.User)
		return refuseToken(h, err.Error(), "the token was rejected")
	}
	return s.refuseFailed(h, err)
}

// refuseFailed returns the response to a hello whose check has failed with err, or nil if err is nil.
func (s *Server) refuseFailed(h *clientHello, err error) *helloRefusal {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, signin.ErrUnavailable):
		return &helloRefusal{reason: request.Unavailable(h.hello.ID, err.Error())}
	}

	s.cfg.Latency.Failed(h.requestType(), h.receivedAt)
	if errors.Is(err, shard.ErrLost) {
		return &helloRefusal{reason: request.Unavailable(h.hello.ID, outageReason)}
	}

	s.log.Info("cannot sign in a user", "user", h.identity.User, "err", err)
	return &helloRefusal{reason: s.homeUnavailable(h.hello.ID, "failed to look up your home region: try again")}
}
