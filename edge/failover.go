package edge

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/progress"
)

// maxFailoverWait is how long a new client waits here until the standby of its home region takes over. After that, the
// client tries another region, which may still reach its home.
const maxFailoverWait = time.Second

// followFailovers applies each change of the lost regions, until the server is closed.
func (s *Server) followFailovers() {
	var previous map[string]string
	for {
		lost, changed := s.region.Failovers.Noticed()
		if !maps.Equal(previous, lost) {
			s.applyFailovers(previous, lost)
			previous = lost
		}

		select {
		case <-changed:
		case <-s.ctx.Done():
			return
		}
	}
}

// applyFailovers applies a change of the lost regions. previous and lost map each lost region to the region that serves
// its users: see homes.Failovers.Lost. If this region no longer serves its own users, or another region's users, their
// clients reconnect, spread over time.
func (s *Server) applyFailovers(previous, lost map[string]string) {
	s.cfg.Presence.SetLost(lost)

	own := s.region.Name()
	endsService := previous[own] == "" && lost[own] != ""
	for region, standby := range previous {
		endsService = endsService || (standby == own && lost[region] != own)
	}
	if endsService {
		s.background.Go(s.disconnectUnserved)
	}
}

// disconnectUnserved disconnects the clients of all users whom this region does not serve any more.
func (s *Server) disconnectUnserved() {
	users := make(map[string]bool)
	for _, sess := range s.allSessions() {
		users[sess.User] = true
	}

	for user := range users {
		u, err := s.region.UserShard(user).UserHome(s.ctx, user)
		if err != nil || u.GetHome() == "" || s.region.Failovers.ServingRegion(u) == s.region.Name() {
			continue
		}

		if !s.awaitTurnToLeave() {
			return
		}
		s.disconnectMoved(u)
	}
}

// signInAfterFailover repeats a sign-in that has failed because the home region does not respond. home and err are the
// results of the first attempt. It waits until the standby of the home region takes over, and returns the region that
// then serves the user. If no standby takes over within maxFailoverWait, it returns home and err.
func (s *Server) signInAfterFailover(
	ctx context.Context, user auth.Identity, home string, err error,
) (string, error) {
	waitCtx, cancel := context.WithTimeout(ctx, maxFailoverWait)
	defer cancel()
	isLost := s.region.Failovers.Lost()[home] != "" // since the first attempt began
	if (!isLost && !s.region.Failovers.Wait(waitCtx)) ||
		s.reconnects.WaitForSignIn(ctx, s.rules.Load().Limits.ReconnectsPerSecond) > 0 {
		return home, err
	}

	ctx, cancel = progress.WithTimeout(ctx, policy.Timeout)
	defer cancel()
	serving, signInErr := s.region.Homes.SignIn(ctx, user.User, user.Home)
	if signInErr != nil {
		return home, cmp.Or(err, signInErr)
	}
	return serving, nil
}

// homeUnavailable returns the error for a client whose home region does not respond. While a failover is pending, the
// client tries again soon, because it can wait here.
func (s *Server) homeUnavailable(re uint64, what string) *wire.Error {
	e := request.Unavailable(re, what)
	if s.region.Failovers.IsPending() {
		jitter := rand.N(limits.MinReconnectDelay) //nolint:gosec // not a secret
		e.RetryMS = (limits.MinReconnectDelay + jitter).Milliseconds()
	}
	return e
}

// isUnserved reports whether no region serves the users of home for a client that another region has relayed here. That
// region cannot reach home, and this region, the standby of home, has not taken over yet.
func (s *Server) isUnserved(home string, entry entryPoint) bool {
	return entry.region != s.region.Name() && entry.region != home && s.region.Failovers.IsStandbyOf(home)
}
