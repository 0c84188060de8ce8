package edge

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/edge/api"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// request is a frame or an HTTP request of an authenticated client.
type request struct {
	policy.Policy
	name string     // the type of the frame, or the pattern of the route
	conv event.Conv // the conversation that it names, or zero
	room event.Conv // the conversation toward whose load it counts, or zero
}

// denial says why a request is not admitted. The zero value admits it.
type denial struct {
	reason     string // refusedForAccess, refusedForRate or refusedForLoad
	message    string
	wait       time.Duration // until the client may try again
	isReserved bool          // the request will be admitted then
}

// The reasons for which a valid request is not processed. The last two are labels of metrics.
const (
	refusedForAccess = "access"
	refusedForRate   = "rate"
	refusedForLoad   = "load"
)

// admit decides whether a request is processed, and charges its cost if so. Every frame and every HTTP request with a token
// passes it. scope is that of the token.
func (s *Server) admit(q request, scope *botScope, limit *userLimit, now time.Time) denial {
	switch {
	case !scope.permits(q.Access):
		return denial{reason: refusedForAccess, message: "token: does not permit " + q.name}
	case !q.conv.IsZero() && !scope.hasConv(q.conv):
		return denial{reason: refusedForAccess, message: "token: does not permit this conversation"}
	case s.overload.refuses(q.Priority, q.room):
		return denial{reason: refusedForLoad, message: "the node is overloaded: try again later", wait: overloadRetry()}
	}
	wait, isReserved := limit.take(q.Bucket, q.Cost, now)
	if wait == 0 {
		return denial{}
	}
	message := "too many requests at once: " + q.name
	if q.Bucket == policy.Sends {
		message = "too many messages at once"
	}
	return denial{reason: refusedForRate, message: message, wait: wait, isReserved: isReserved}
}

// reject counts a refused request, and returns its error.
func (s *Server) reject(id uint64, q request, r denial) *wire.Error {
	e := &wire.Error{Re: id, Conv: q.conv, Code: wire.CodeForbidden, Message: r.message}
	if r.reason != refusedForAccess {
		s.metrics.refusedFrames.WithLabelValues(q.name, r.reason).Inc()
		e.Code, e.RetryMS = wire.CodeRateLimited, r.wait.Milliseconds()+1
	}
	return e
}

// Authenticate implements api.Server.
func (s *Server) Authenticate(ctx context.Context, token string) (api.Caller, *wire.Error) {
	if c := s.cutOff.Load(); c != nil { // the node would not learn of revocations
		e := unavailable(0, cutOffReason)
		e.RetryMS = c.retryDelay(s.rules.Load().Limits.ReconnectsPerSecond).Milliseconds()
		return api.Caller{}, e
	}
	identity, scope, err := s.checkToken(ctx, token)
	switch {
	case errors.Is(err, auth.ErrInvalid), errors.Is(err, auth.ErrExpired), errors.Is(err, errRevoked):
		return api.Caller{}, &wire.Error{Code: wire.CodeUnauthenticated, Message: "Authorization: " + err.Error()}
	case err != nil:
		s.log.Info("cannot check a token", "err", err)
		return api.Caller{}, unavailable(0, "Authorization: the token cannot be checked now: try again")
	}
	c := api.Caller{User: identity.User, Holder: identity.User, IsUnchecked: scope != nil && scope.isUnchecked}
	if scope != nil {
		c.Holder = fmt.Sprintf("%x", sha256.Sum256([]byte(token)))
	}
	c.Admit = func(route string, p policy.Policy) *wire.Error {
		if c.IsUnchecked && p.Access != policy.AllBots {
			return unavailable(0, "Authorization: this region does not know the bot yet: try again")
		}
		q, now := request{Policy: p, name: route}, time.Now()
		limit := s.userLimits.enter(scope.account(identity.User), s.rules.Load().Limits, now)
		defer s.userLimits.release(limit)
		if r := s.admit(q, scope, limit, now); r.reason != "" {
			return s.reject(0, q, r)
		}
		return nil
	}
	return c, nil
}

// FramePolicy implements api.Server.
func (*Server) FramePolicy(frame string) policy.Policy { return frameRecords[frame].Policy }
