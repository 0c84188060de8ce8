package edge

import (
	"github.com/parley-chat/parley/cluster/presence/presencepb"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// Besides the events of their conversations, sessions receive notices: from rows about users and tokens, and from other
// nodes.

// applyRow passes on a row that the hub has read, unless it is only about a conversation.
func (s *Server) applyRow(row *state.Row) {
	switch x := row.Record().(type) {
	case *logpb.UserHome:
		if x.GetMoves() > 0 {
			s.disconnectMoved(x)
		}
	case *logpb.Revocation:
		s.tokens.Revoke(x)
	case *logpb.Profile:
		s.announceProfile(x)
	case *logpb.SignedSet:
		s.requests.AnnounceRecords(x)
	case *logpb.NotificationSettings:
		s.requests.AnnounceNotifications(x)
	}
}

// announceProfile sends a changed profile to the user's own clients on this node, and to the clients that watch the
// user. A client whose queue is full misses the change.
func (s *Server) announceProfile(x *logpb.Profile) {
	if x.GetTs() == 0 {
		return // a new user, without a name and a picture
	}

	p := request.DescribeProfile(x)
	m := &sendqueue.Message{Frame: &p}
	for _, sess := range s.allSessions() {
		if sess.Subscriber == nil || (sess.User != x.GetUser() && !sess.Status.IsWatching(x.GetUser())) {
			continue
		}
		select {
		case <-sess.ready:
			sess.Queue.Offer(m)
		default: // its client asks for profiles after the welcome
		}
	}
}

// Signal implements presence.SessionHost.
func (s *Server) Signal(signal *presencepb.Signal) {
	if signal.GetKind() == wire.TypeSignal {
		s.requests.DeliverSignal(signal)
	} else {
		s.requests.DeliverTyping(signal)
	}
}

// Disconnect implements presence.SessionHost.
func (s *Server) Disconnect(user string) int {
	return s.hub.Disconnect(user, func(q *sendqueue.Queue) { q.Close(wire.CloseRevoked, "revoked") })
}

// disconnectMoved disconnects the clients of a user who has moved to another home region. They reconnect, and are
// relayed there.
func (s *Server) disconnectMoved(p *logpb.UserHome) {
	s.cfg.Presence.SetHome(p.GetUser(), p.GetHome())
	home := s.region.Failovers.ServingRegion(p)
	if home == s.region.Name() {
		return
	}
	goaway := s.movedGoaway(home)
	s.closeRequestsOnly(p.GetUser(), goaway)
	s.hub.Disconnect(p.GetUser(), func(q *sendqueue.Queue) { q.GoAway(goaway) })
}

// movedGoaway returns the frame that makes a client reconnect after its user has moved. Any region relays the client
// to the new home region.
func (s *Server) movedGoaway(home string) *wire.Goaway {
	return &wire.Goaway{
		Reason:  "your home region is now " + home,
		RetryMS: limits.MinReconnectDelay.Milliseconds(),
		Regions: s.destinations(),
	}
}

// reconnectAll makes all clients reconnect after this node has missed rows. Their next sessions receive the missed
// events.
func (s *Server) reconnectAll() {
	s.verifier.ForgetCached(0) // the missed rows may have revoked cached tokens

	goaway := &wire.Goaway{
		Reason:  "the node was disconnected from its region for too long",
		Regions: s.cfg.RegionURLs(),
	}
	s.closeRequestsOnly("", goaway) // the node may have missed revocations of their tokens
	s.hub.DisconnectAll(func(q *sendqueue.Queue) {
		one := *goaway
		one.RetryMS = s.reconnectMS()
		q.GoAway(&one)
	})
}

// closeRequestsOnly ends the sessions with requests_only of a user, or of all users if user is "". Their clients
// connect again.
func (s *Server) closeRequestsOnly(user string, why *wire.Goaway) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for sess := range s.sessions {
		if sess.Subscriber == nil && (user == "" || sess.User == user) {
			sess.Queue.GoAway(why)
		}
	}
}

// reconnectMS returns the retry delay for a client that is disconnected together with others, in milliseconds.
func (s *Server) reconnectMS() int64 {
	perSecond := s.rules.Load().Limits.ReconnectsPerSecond
	return s.reconnects.ReconnectDelay(limits.MinReconnectDelay, perSecond).Milliseconds()
}
