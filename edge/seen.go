package edge

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
)

const (
	// seenInterval is how often a node stores who has connected or disconnected.
	seenInterval = 10 * time.Second
	// stillSeenInterval is how often it stores who is still connected. It bounds the error after a crash.
	stillSeenInterval = 15 * time.Minute
)

// noteSeenLocked notes that the user of a session is connected now, unless that is a bot.
func (s *Server) noteSeenLocked(sess *session) {
	if sess.Scope != nil {
		return
	}
	if s.seen == nil {
		s.seen = make(map[string]struct{})
	}
	s.seen[sess.User] = struct{}{}
}

// RecordSeen stores when people were last connected, until ctx is done.
func (s *Server) RecordSeen(ctx context.Context) {
	for refreshed, isRunning := time.Now(), true; isRunning; {
		isRunning = retry.Sleep(ctx, clock.UntilTick(seenInterval))
		withConnected := time.Since(refreshed) >= stillSeenInterval
		if withConnected {
			refreshed = time.Now()
		}
		s.storeSeen(ctx, withConnected)
	}
}

// storeSeen stores the users who were noted. It also runs while the node stops, which it delays by a second at most.
func (s *Server) storeSeen(ctx context.Context, withConnected bool) {
	s.mu.Lock()
	if withConnected {
		for sess := range s.sessions {
			s.noteSeenLocked(sess)
		}
	}
	seen := s.seen
	s.seen = nil
	s.mu.Unlock()
	timeout := seenInterval
	if ctx.Err() != nil {
		ctx, timeout = context.WithoutCancel(ctx), time.Second
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := s.region.Accounts.RecordSeen(ctx, slices.Collect(maps.Keys(seen))); err != nil {
		s.log.Debug("cannot store when users were last seen", "err", err)
	}
}
