package hub

import (
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// Subscriber is a session that receives events. It tracks where the session is in each of its conversations.
type Subscriber struct {
	*sendqueue.Recipient

	hub     *Hub
	queue   *sendqueue.Queue
	watches *WatchList
	local   *user // the hub's record of the user; set by Start

	// Guarded by Hub.mu.
	onListed      func([]*state.View) // see Start
	hasAnswered   []bool              // by shard: whether it has returned the user's conversations
	answeredViews []*state.View       // the conversations in these answers, until onListed
	missing       []int               // shards that were lost before they answered; constant after onListed
	missingConvs  []event.Conv        // the conversations in the client's cursors that belong to those shards
	isPartial     bool                // see Greeting
	hasOutage     bool                // the latest outage frame has named conversations
	welcomed      bool
	earlyEnds     []*wire.Error // see sendEarlyEndsLocked
	resume        resume
	interruption  interruption
	positions     map[event.Conv]*replayPosition
	replayQueue   []event.Conv // conversations with missing events, in the order in which to read them
	replays       int          // number of goroutines in replay

	joins []*Join // requests whose response is an announcement; guarded by local.mu
}

// NewSubscriber returns the Subscriber of the session that a watch list belongs to. Start and Close must follow.
func NewSubscriber(w *WatchList) *Subscriber {
	s := &Subscriber{
		Recipient:   w.Recipient,
		hub:         w.hub,
		queue:       w.queue,
		watches:     w,
		hasAnswered: make([]bool, len(w.hub.shards)),
	}
	s.queue.OnSpace(s.startReplay)
	return s
}

// Start adds the session to the hub, and requests its user's conversations from each shard. When all have answered or
// are lost, it passes the conversations to onListed, on a new goroutine, which must call Welcome or end the session.
// Events that arrive before that set replay positions, and are sent later.
func (s *Subscriber) Start(onListed func([]*state.View)) {
	h := s.hub
	h.mu.Lock()
	u := h.users[s.User]
	if u == nil {
		u = &user{name: s.User, conversations: make(map[event.Conv]*localConversation)}
		h.users[s.User] = u
	}
	u.sessions = append(u.sessions, s)
	s.local = u
	s.onListed = onListed

	readers := make([]*shardReader, 0, len(h.shards))
	for i, r := range h.shards {
		if h.isLost[i] {
			s.missing = append(s.missing, i)
		} else {
			readers = append(readers, r)
		}
	}
	s.checkListedLocked()
	h.mu.Unlock()

	requestConversations(readers, s.User)
}

// checkListedLocked calls onListed unless a shard has yet to answer.
func (s *Subscriber) checkListedLocked() {
	for shard, hasAnswered := range s.hasAnswered {
		if !hasAnswered && !s.Lacks(shard) {
			return
		}
	}

	go s.onListed(s.answeredViews)
	s.answeredViews = nil
	s.onListed = nil
}

// Close removes the session from the hub.
func (s *Subscriber) Close() {
	h := s.hub
	h.mu.Lock()
	defer h.mu.Unlock()
	s.resume.end()

	u := h.users[s.User]
	if u == nil {
		return
	}
	if i := slices.Index(u.sessions, s); i >= 0 {
		u.sessions = slices.Delete(u.sessions, i, i+1)
	}
	if len(u.sessions) > 0 {
		return
	}

	for _, lc := range u.conversations {
		h.removeLocalMemberLocked(u, lc)
	}
	delete(h.users, s.User)
	h.unsubscribeUserLocked(s.User)
}

// Greeting is the start of a session.
type Greeting struct {
	Welcome *wire.Welcome
	// Cursors say which events the client has.
	Cursors []wire.ConvCursor
	// IsPartial means that the client supports outage frames.
	IsPartial bool
	// ListeningMS is copied from the hello.
	ListeningMS int64
	// Rank is the place of each conversation in the user's list. Replays follow this order, short ones first.
	Rank map[event.Conv]int
	// NotFound returns the error for a cursor in a conversation that the user is not in.
	NotFound func(event.Conv) *wire.Error
	// OnResumed is called once all events after the cursors are queued, or the session ends. clientWait is the time in
	// which only the client has held up the replay.
	OnResumed func(clientWait time.Duration)
}

// Welcome sends the welcome, then the events after the client's cursors, and then live events. It returns false if the
// session has ended. The functions in g are called under the hub's lock, and must not block.
func (s *Subscriber) Welcome(g Greeting) bool {
	welcome := sendqueue.NewWelcome(g.Welcome)

	s.hub.mu.Lock()
	defer s.hub.mu.Unlock()
	if !slices.Contains(s.hub.sessionsLocked(s.User), s) {
		return false
	}

	s.queue.Push(welcome)
	s.sendEarlyEndsLocked(g.Cursors)
	s.replayQueue = nil
	s.isPartial = g.IsPartial
	s.interruption = interruptionOf(g.ListeningMS, time.Now())

	for _, c := range g.Cursors {
		if s.Lacks(c.Conv.Shard(len(s.hub.shards))) {
			s.missingConvs = append(s.missingConvs, c.Conv)
			continue
		}

		lc := s.local.conversations[c.Conv]
		if lc == nil {
			s.queue.Send(g.NotFound(c.Conv))
			continue
		}

		delete(s.positions, c.Conv)
		if isBehind := !c.Cursor.Covers(lc.head); isBehind || !lc.head.Covers(c.Cursor) {
			s.setPositionLocked(c.Conv, &replayPosition{cursor: c.Cursor, isBehind: isBehind})
		}
	}

	for id, p := range s.positions { // events since a shard has answered
		if p.isBehind && !slices.Contains(s.replayQueue, id) {
			s.replayQueue = append(s.replayQueue, id)
		}
	}
	s.sortReplaysLocked(g.Rank)

	s.welcomed = true
	s.resume.onEnd = g.OnResumed
	if s.hub.outageOver != nil {
		s.queueOutageLocked()
	}
	s.startReplayLocked()
	s.checkResumedLocked()
	return true
}

// IsMember reports whether the hub knows the user as a member of a conversation. It may learn of a removal late.
func (s *Subscriber) IsMember(conv event.Conv) bool {
	s.local.mu.Lock()
	defer s.local.mu.Unlock()
	return s.local.conversations[conv] != nil
}

// IsInRoom is IsMember, but returns false unless the conversation is a room or a group.
func (s *Subscriber) IsInRoom(conv event.Conv) bool {
	s.local.mu.Lock()
	defer s.local.mu.Unlock()
	lc := s.local.conversations[conv]
	return lc != nil && !lc.isOneToOne
}

// HasPositions reports whether the session is behind or ahead of the hub in a conversation.
func (s *Subscriber) HasPositions() bool {
	s.hub.mu.Lock()
	defer s.hub.mu.Unlock()
	return len(s.positions) > 0
}

// SetHeads gives conversations the heads after which this session receives live events. These may be slightly older
// than the views that the conversations describe.
func (s *Subscriber) SetHeads(listed []*wire.Conversation) {
	s.hub.mu.Lock()
	defer s.hub.mu.Unlock()

	for _, c := range listed {
		counted := c.Head
		if lc := s.hub.conversations[c.ID]; lc != nil {
			c.Head = lc.head
		}
		if p := s.positions[c.ID]; p != nil && p.isBehind {
			c.Head = p.cursor
		} else if p != nil { // live events don't advance the cursor of a session that is ahead
			c.Head = c.Head.Max(p.cursor)
		}

		if c.Head.Equal(counted) || (c.Unread == nil && c.Read.Covers(c.Head)) {
			continue
		}
		if c.Unread == nil {
			c.Unread = &wire.Unread{}
		}
		c.Unread.Upto = counted
	}
}
