package edge

import (
	"context"
	"crypto/rand"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/internal/hub"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// session is a client's connection to its home region. Its state is in the parts that request.Session lists.
type session struct {
	request.Session

	dispatcher *request.Dispatcher
	limit      *limits.User
	cancel     context.CancelFunc // ends Context
	ready      chan struct{}      // closed with the welcome
	visit      *visit

	heartbeatPart int // of its connection
}

// tooManyRetry is the retry delay for a user with too many connections.
const tooManyRetry = 5 * time.Second

// openSession starts a session for a user whose home is this region. The session gets its welcome once all shards that
// are not lost have returned the user's conversations. The error is a *wire.Error if the client may send another hello.
func (s *Server) openSession(c sendqueue.Client, entry entryPoint, h clientHello) (*session, error) {
	if !h.hello.Partial && !h.hello.RequestsOnly && s.hub.HasLostShard() {
		s.cfg.Latency.Failed(h.requestType(), h.receivedAt)
		return nil, request.Unavailable(h.hello.ID, outageReason)
	}

	welcome := s.welcomeFrame(entry, h)
	log := s.log.With("user", welcome.User, "session", welcome.Session)

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.draining {
		return nil, shard.ErrUnavailable
	}

	limit, err := s.admitSession(h)
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithCancel(s.ctx)
	sess := &session{
		Session: request.Session{
			Node: s.requests,
			Recipient: sendqueue.Recipient{
				Context: ctx, User: h.identity.User, Scope: h.scope, Log: log,
				ID: welcome.Session, WantsCalls: h.hello.Calls && h.identity.Role != auth.RoleParticipant,
				NoRoomReceipts: h.hello.NoRoomReceipts,
			},
			Role:      h.identity.Role,
			Token:     h.validity,
			Distances: entry.distances,
			IsRoaming: entry.region != s.region.Name(),
		},
		limit:  limit,
		cancel: cancel,
		ready:  make(chan struct{}),
		visit:  s.newVisit(entry),

		heartbeatPart: entry.heartbeatPart,
	}
	sess.Whereabouts.Begin(entry.region, h.hello.RequestsOnly)
	sess.Context = withProgressFrames(ctx, h.hello, func(f wire.ServerFrame) { sess.Queue.Send(f) })
	sess.Queue = s.queues.NewQueue(&sess.Recipient, c, cancel, h.hello.MergeMarks)
	sess.dispatcher = request.NewDispatcher(&sess.Session, limit)

	if h.hello.RequestsOnly {
		s.startRequestsOnly(sess, welcome, h)
	} else {
		s.startEvents(sess, welcome, h)
	}

	if h.hello.HeartbeatMS > 0 {
		sess.SetHeartbeatInterval(h.hello.HeartbeatMS)
		s.heartbeats.add(sess)
	}

	s.sessions[sess] = struct{}{}
	s.noteSeenLocked(sess)
	sess.Token.OnInvalid(sess.Queue.Close)
	return sess, nil
}

// admitSession charges a new session to the limits of its user, and returns those limits.
func (s *Server) admitSession(h clientHello) (*limits.User, error) {
	configured := &s.rules.Load().Limits
	now := time.Now()
	limit := s.enterLimit(h.identity, h.scope, now)
	refuse := func(message string, retryMS int64) (*limits.User, error) {
		s.userLimits.Release(limit)
		return nil, &wire.Error{Re: h.hello.ID, Code: wire.CodeRateLimited, Message: message, RetryMS: retryMS}
	}

	cost := request.ListCost
	if h.hello.RequestsOnly {
		cost = 1
	}
	if wait := limit.TakeSignIn(cost, now); wait > 0 {
		return refuse("too many sign-ins: try again later", wait.Milliseconds()+1)
	}

	if !h.hello.RequestsOnly && !limit.AddSession(configured.ConnectionsPerUser) {
		return refuse("too many open connections for this user: close one", tooManyRetry.Milliseconds())
	}
	return limit, nil
}

// enterLimit returns the rate limit toward which a token's requests count. userLimits.Release must follow.
func (s *Server) enterLimit(identity auth.Identity, scope *policy.Scope, now time.Time) *limits.User {
	account := scope.Account(identity.User)
	if identity.Role == auth.RoleService { // a backend that acts for a customer must not raise that customer's limits
		account += " as service"
	}
	return s.userLimits.Enter(account, s.rules.Load().Limits.ratesOf(identity.Role), now)
}

// startEvents starts a session that receives events, and makes its user online.
func (s *Server) startEvents(sess *session, welcome *wire.Welcome, h clientHello) {
	sess.Status = s.cfg.Presence.AddSession(sess.User, sess.Queue.PushPresence)
	sess.Watches = s.hub.NewWatchList(&sess.Recipient, sess.Queue, sess.Status)
	sess.Subscriber = hub.NewSubscriber(sess.Watches)

	cursors := h.hello.Cursors
	helloAt := h.receivedAt
	var onResumed func(time.Duration)
	if len(cursors) > 0 {
		onResumed = func(clientWait time.Duration) { s.cfg.Latency.Succeeded(slo.Resume, helloAt.Add(clientWait)) }
	}

	sess.Subscriber.Start(func(views []*state.View) {
		if sess.Subscriber.IsIncomplete() && !h.hello.Partial { // a shard was lost during the sign-in
			sess.Queue.GoAway(&wire.Goaway{Reason: outageReason, RetryMS: s.reconnectMS()})
			return
		}

		if !sess.Welcome(welcome, views, h.hello, onResumed) {
			return
		}
		if len(cursors) == 0 {
			s.cfg.Latency.Succeeded(slo.Connect, helloAt)
		}
		sess.Queue.WaitForBudget()
		close(sess.ready)
	})
}

// startRequestsOnly starts a session with requests_only in its hello. It reads no conversations at its start, and
// receives no events.
func (s *Server) startRequestsOnly(sess *session, welcome *wire.Welcome, h clientHello) {
	sess.Status = s.cfg.Presence.NewObserver(sess.Queue.PushPresence)
	sess.Watches = s.hub.NewWatchList(&sess.Recipient, sess.Queue, sess.Status)
	sess.Queue.Send(welcome)
	s.cfg.Latency.Succeeded(slo.Connect, h.receivedAt)
	close(sess.ready)
}

// welcomeFrame returns the response to a hello, without the user's conversations.
func (s *Server) welcomeFrame(entry entryPoint, h clientHello) *wire.Welcome {
	configured := &s.rules.Load().Limits
	sends := configured.ratesOf(h.identity.Role).Sends
	welcome := &wire.Welcome{
		Re:          h.hello.ID,
		User:        h.identity.User,
		Session:     rand.Text()[:16],
		Region:      entry.region,
		Home:        s.region.Name(),
		Node:        entry.node,
		HeartbeatMS: s.cfg.Heartbeat.Milliseconds(),
		Limits: wire.Limits{
			FrameBytes:     configured.FrameBytes,
			TextBytes:      event.MaxText,
			DataBytes:      event.MaxData,
			SendsPerSecond: sends.PerSecond,
			SendBurst:      sends.Burst,
			FileBytes:      s.cfg.Files.MaxBytes(),
		},
		Better:     s.place(entry.nearest),
		PushKey:    s.cfg.Notifier.PushKey(),
		Zones:      s.region.Zones.Names(),
		Sync:       true,
		Heartbeats: h.hello.HeartbeatMS > 0,
	}

	if h.identity.Role != auth.RoleParticipant {
		welcome.Calls = h.scope == nil // bots can't call
		welcome.Encryption = true
	}
	return welcome
}

// place returns a region with its URL, or nil if it is unknown.
func (s *Server) place(name string) *wire.Place {
	for _, p := range s.cfg.RegionURLs() {
		if p.Name == name {
			return &p
		}
	}
	return nil
}

// closeSession removes a session after its client has disconnected.
func (s *Server) closeSession(sess *session) {
	sess.cancel()

	s.mu.Lock()
	delete(s.sessions, sess)
	s.heartbeats.remove(sess)
	s.noteSeenLocked(sess)
	if sess.Subscriber != nil {
		sess.limit.RemoveSession()
	}
	s.mu.Unlock()

	if sess.Subscriber != nil {
		sess.Subscriber.Close()
	}
	s.userLimits.Release(sess.limit)
	sess.Status.Close()
}

// Sessions returns the number of sessions for users whose home is this region, wherever they are connected.
func (s *Server) Sessions() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.sessions)
}

// allSessions returns the sessions at this moment.
func (s *Server) allSessions() []*session {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.AppendSeq(make([]*session, 0, len(s.sessions)), maps.Keys(s.sessions))
}
