package edge

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/internal/tokens"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
)

// AccountOf implements api.Server.
func (*Server) AccountOf(token, user string) string { return tokens.Account(token, user) }

// Authenticate implements api.Server.
func (s *Server) Authenticate(ctx context.Context, token string) (api.Caller, *wire.Error) {
	if c := s.cutOff.Load(); c != nil { // the node would not learn of revocations
		return api.Caller{}, s.refuseRequest(c)
	}

	identity, scope, err := s.verifier.VerifyCached(ctx, token)
	switch {
	case tokens.IsRejection(err):
		return api.Caller{}, &wire.Error{Code: wire.CodeUnauthenticated, Message: "Authorization: " + err.Error()}
	case err != nil:
		s.log.Info("cannot verify a token", "err", err)
		return api.Caller{}, request.Unavailable(0, "Authorization: cannot verify the token right now: try again")
	}

	c := api.Caller{User: identity.User, Holder: identity.User, IsUnchecked: scope != nil && scope.IsUnchecked}
	c.IsService = identity.Role == auth.RoleService
	if scope != nil {
		c.Holder = fmt.Sprintf("%x", sha256.Sum256([]byte(token)))
	}
	if identity.Role != "" { // so that a participant can't send frames on a stream that has more rights
		c.Holder += " as " + string(identity.Role)
	}

	c.Admit = func(route string, p policy.Policy) *wire.Error {
		if c.IsUnchecked && p.Access != policy.AllBots {
			return request.Unavailable(0, "Authorization: this bot has not reached this region yet: try again")
		}
		limit := s.enterLimit(identity, scope, time.Now())
		defer s.userLimits.Release(limit)
		return s.requests.AdmitRoute(route, p, identity.Role, scope, limit)
	}

	c.IsRevoked = func(ctx context.Context) bool { return s.verifier.HasEnded(ctx, token, identity) }

	return c, nil
}

// StopWhen returns a response whose writes fail once hasLostAccess reports true. It is for Config.Admin.
func StopWhen(w http.ResponseWriter, hasLostAccess func() bool) http.ResponseWriter {
	return api.StopWhen(w, hasLostAccess)
}

// WriteError responds with an error of the HTTP API. It is for Config.Admin and Config.Export.
func WriteError(w http.ResponseWriter, e *coded.Error) { api.WriteError(w, errorframe.Of(e)) }

// ResolveUser implements api.Server.
func (s *Server) ResolveUser(ctx context.Context, name string) (string, error) {
	if home, err := s.region.Homes.KnownHome(ctx, name); err == nil && home != "" {
		return name, nil
	}
	return s.region.Bindings.ResolveUser(ctx, name)
}

// FramePolicy implements api.Server.
func (*Server) FramePolicy(frame string) policy.Policy { return request.PolicyOf(frame) }

// Admit implements api.Server.
func (s *Server) Admit(r *http.Request, isDoubled bool) (release func(), err error) {
	limit := s.rules.Load().Limits.ConnectionsPerAddress
	if limit == 0 {
		return func() {}, nil
	}
	if isDoubled {
		limit *= 2
	}

	if release, err = s.addresses.Admit(r, limit); err != nil {
		s.log.Info("refused a client connection", "err", err)
		s.metrics.refusedConnections.WithLabelValues("address").Inc()
	}
	return release, err
}

// FrameBytes implements api.Server.
func (s *Server) FrameBytes() int { return s.rules.Load().Limits.FrameBytes }

// Node implements api.Server.
func (s *Server) Node() string { return s.cfg.Node }

// Heartbeat implements api.Server.
func (s *Server) Heartbeat() time.Duration { return s.cfg.Heartbeat }

// StalledTimeout implements api.Server.
func (s *Server) StalledTimeout() time.Duration { return s.cfg.StalledTimeout }
