package hub

import (
	"context"
	"log/slog"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/share"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// Config configures a Hub.
type Config struct {
	Region *region.Region
	// Queues has the send queues of the sessions.
	Queues *sendqueue.Group
	// Overload learns of deliveries and of the sizes of rooms.
	Overload *limits.Overload
	Reads    *admission.Queue // bounds the reads and replays in progress
	// Latency measures deliveries; nil for none.
	Latency *latency.Recorder
	// OnRow receives each row after the hub has applied it. OnRowsMissed is called when rows were compacted before this
	// node read them. The hub holds no lock during either.
	OnRow        func(*state.Row)
	OnRowsMissed func()
	Logger       *slog.Logger
}

// Hub tracks the conversations of the users who are connected to this node, and passes events from the commit log to
// their sessions.
type Hub struct {
	cfg            Config
	regionName     string
	shards         []*shardReader
	contactQueries *share.Pool // see maxContactQueries

	mu                  sync.Mutex
	users               map[string]*user
	conversations       map[event.Conv]*localConversation
	markedConversations []*localConversation     // conversations with new read marks in the current batch
	unsubscriptions     []commitlog.Subscription // by shard; see subscription.go
	isLost              []bool                   // by shard; see outage.go
	outageOver          chan struct{}            // closed when no shard is lost any more; nil while none is
	moves               uint64                   // counts the rows that have changed a home; see audience.go
}

// user is a user with a session on this node.
type user struct {
	name     string
	sessions []*Subscriber

	// mu lets requests check a membership without Hub.mu, behind which requests for a large room would queue up by the
	// thousand. Changing conversations requires both locks; reading it requires either.
	mu            sync.Mutex
	conversations map[event.Conv]*localConversation
}

// localConversation is a conversation with a member on this node. The hub has processed all events up to its head.
type localConversation struct {
	id    event.Conv
	shard int
	users map[*user]struct{}
	// isOneToOne is set for a direct conversation that is not a group. It never changes.
	isOneToOne bool
	// mu lets Acknowledge read head without Hub.mu. Changing head requires both locks; reading it requires either.
	mu   sync.Mutex
	head event.Cursor
	// changes decides which events are delivered with their effect.
	changes roomChanges
	// receipts are the read marks that members have yet to receive; nil if there were none so far.
	receipts *pendingReadReceipts
	// audience is nil unless someone on this node has typed since the members last changed.
	audience *audience
	// departed are former members whose watches are yet to be reviewed; nil while no goroutine does that.
	departed map[string]struct{}
}

// New returns a hub. It follows the commit log, from its end on, when Run is called for each shard.
func New(cfg Config) *Hub {
	shards := cfg.Region.Shards()
	h := &Hub{
		cfg:             cfg,
		regionName:      cfg.Region.Name(),
		contactQueries:  share.NewPool(maxContactQueries, maxContactQueries/4),
		users:           make(map[string]*user),
		conversations:   make(map[event.Conv]*localConversation),
		unsubscriptions: make([]commitlog.Subscription, len(shards)),
		isLost:          make([]bool, len(shards)),
	}

	for i, shard := range shards {
		r := &shardReader{
			shard:      shard,
			deliveries: cfg.Latency.DeliveryTimes(i),
			log:        cfg.Logger.With("shard", i),
			subscribed: func() commitlog.Subscription { return h.subscription(i) },
			requested:  make(map[string]struct{}),
		}
		r.lastBatchAt.Store(time.Now())
		h.shards = append(h.shards, r)
	}

	return h
}

// Run processes the rows of one shard until ctx ends.
func (h *Hub) Run(ctx context.Context, shard int) {
	h.shards[shard].run(ctx, func(b commitlog.Batch) {
		h.Apply(shard, b)
		for _, row := range b.Rows {
			h.cfg.OnRow(row)
		}
		h.unsubscribe(shard)
	}, func() {
		h.discardDerived(shard)
		h.cfg.OnRowsMissed()
	})
}

// discardDerived discards the audiences and room changes that missed rows of a shard may have outdated.
func (h *Hub) discardDerived(shard int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.moves++ // discards the audiences of all shards, since a move concerns them all
	for _, lc := range h.conversations {
		if lc.shard == shard {
			lc.changes = roomChanges{isUnknown: true}
		}
	}
}

// maxHubTurn is how long a batch keeps Hub.mu before other shards and sessions get their turn.
const maxHubTurn = time.Millisecond

// Apply delivers a batch of a shard to the sessions. Run calls it for each batch. It queues the events under Hub.mu,
// and writes them after releasing the lock.
func (h *Hub) Apply(shard int, b commitlog.Batch) {
	defer h.cfg.Queues.Flush()
	h.mu.Lock()
	defer h.mu.Unlock()

	since := time.Now()
	for _, row := range b.Rows {
		if time.Since(since) > maxHubTurn {
			h.mu.Unlock()
			h.cfg.Queues.Flush()
			runtime.Gosched()
			h.mu.Lock()
			since = time.Now()
		}

		h.discardAudiencesLocked(row)
		h.applyRowLocked(shard, row)
	}

	h.sendReceiptsLocked()
	for _, a := range b.Conversations {
		h.addConversationsLocked(shard, a)
	}
}

// applyRowLocked processes one row.
func (h *Hub) applyRowLocked(shard int, row *state.Row) {
	switch c := row.Change.(type) {
	case *state.EventAdded:
		if c.Info != nil {
			h.addMembersLocked(shard, c.Event.Conv, c.Info, c.Event)
		}
		isLeave := h.isLiveLeaveLocked(c.Event)
		h.deliverEventLocked(shard, row.N, c.Event, c.Info)
		if c.Info != nil {
			h.removeMembersLocked(c.Event.Conv, c.Info, isLeave)
		}
	case *state.MembersChanged:
		if lc := h.conversations[c.Conv()]; lc != nil {
			lc.changes.skipMembers(c.Info)
		}
		h.addMembersLocked(shard, c.Conv(), c.Info, nil)
		h.removeMembersLocked(c.Conv(), c.Info, false)
	case *state.ReadMarksRaised:
		h.applyReadMarksLocked(c.Marks)
	}
}

// deliverEventLocked passes a new event to the sessions of the conversation's members. info may be nil.
func (h *Hub) deliverEventLocked(shard int, row uint64, e *event.Event, info *state.ConversationInfo) {
	lc := h.conversations[e.Conv]
	if lc == nil {
		return
	}

	// If the head already covers the event, it fills an old gap. Clients get such events from history pages.
	if e.Seq <= lc.head.Get(e.Origin) {
		lc.changes.skip(e)
		return
	}

	previousHead := lc.head
	lc.mu.Lock()
	lc.head = previousHead.With(e.Origin, e.Seq)
	lc.mu.Unlock()
	lc.receipts.resetIntervalLocked()

	m := &sendqueue.Message{
		Event:      e,
		Effect:     lc.changes.add(e, info, h.regionName),
		IsPaced:    len(lc.users) >= limits.LargeRoom,
		Deliveries: h.shards[shard].deliveries,
		Row:        row,
		QueuedAt:   time.Now(),
		Waits:      h.cfg.Overload.AddDelivery(e, len(lc.users)),
	}

	var queued int32
	waitingUsers := 0
	for u := range lc.users {
		isWaiting := false
		for _, s := range u.sessions {
			isQueued := s.deliverLocked(lc, previousHead, m)
			if isQueued {
				queued++
			}
			isWaiting = isWaiting || isQueued || s.isBehindLocked(lc.id)
			s.watches.showWriterLocked(e.From)
		}
		if isWaiting {
			waitingUsers++
		}
	}

	m.CountQueued(queued, waitingUsers)
}

// addConversationsLocked handles a shard's answer for the user's sessions that are waiting for it.
func (h *Hub) addConversationsLocked(shard int, a commitlog.UserConversations) {
	u := h.users[a.User]
	if u == nil { // the session has ended meanwhile
		ended := &h.unsubscriptions[shard]
		ended.Users = append(ended.Users, a.User)
		for _, c := range a.Conversations {
			ended.Conversations = append(ended.Conversations, c.ID)
		}
		return
	}

	u.mu.Lock()
	for _, c := range a.Conversations {
		h.addLocalMemberLocked(shard, u, c.ID, c.Kind, c.Head)
	}
	u.mu.Unlock()

	for _, s := range u.sessions {
		if s.hasAnswered[shard] || s.Lacks(shard) {
			continue
		}
		s.hasAnswered[shard] = true
		for _, c := range a.Conversations {
			s.startAfterLocked(u.conversations[c.ID], c.Head)
		}
		s.answeredViews = append(s.answeredViews, a.Conversations...)
		s.checkListedLocked()
	}
}

// addMembersLocked announces a conversation to users on this node who have become members, unless it is hidden.
func (h *Hub) addMembersLocked(shard int, id event.Conv, info *state.ConversationInfo, cause *event.Event) {
	for _, name := range info.Joined {
		u := h.users[name]
		if u == nil || !u.isKnownTo(shard) || u.conversations[id] != nil || info.Settings.IsHidden() {
			continue
		}

		u.mu.Lock()
		lc := h.addLocalMemberLocked(shard, u, id, info.Kind, info.Head)
		for _, s := range u.sessions {
			s.announceJoinLocked(lc, info, cause)
		}
		u.mu.Unlock()
	}

	if len(info.Joined) > 0 && h.conversations[id] == nil {
		h.unsubscriptions[shard].Conversations = append(h.unsubscriptions[shard].Conversations, id)
	}
}

// isLiveLeaveLocked reports whether an event is a leave that deliverEventLocked will pass to the sessions.
func (h *Hub) isLiveLeaveLocked(e *event.Event) bool {
	if e.Kind != event.KindLeave {
		return false
	}
	lc := h.conversations[e.Conv]
	return lc != nil && e.Seq > lc.head.Get(e.Origin)
}

// removeMembersLocked removes users who are no longer members. Unless a leave event has told their sessions, it does
// so itself: a removal can also come with a snapshot, with an event that fills an old gap, or with a void join.
func (h *Hub) removeMembersLocked(id event.Conv, info *state.ConversationInfo, hasLeaveEvent bool) {
	lc := h.conversations[id]
	if lc == nil {
		return
	}

	for _, name := range info.Left {
		if u := h.users[name]; u != nil && u.conversations[lc.id] != nil {
			for _, s := range u.sessions {
				s.endConversationLocked(lc)
				if info.Settings.IsDeleted() || info.Settings.IsHidden() {
					s.announceEndLocked(id, sentence.RoomDeleted)
				} else if !hasLeaveEvent {
					s.announceEndLocked(id, sentence.NoLongerMember)
				}
				go s.watches.reviewAll() // ends with the session at the latest
			}
			h.removeLocalMemberLocked(u, lc)
		}
	}

	h.reviewDepartedLocked(lc, info.Left)
}

// addLocalMemberLocked records that a user on this node is a member of a conversation whose events up to head were
// processed. The caller holds u.mu too.
func (h *Hub) addLocalMemberLocked(
	shard int, u *user, id event.Conv, kind string, head event.Cursor,
) *localConversation {
	lc := h.conversations[id]
	if lc == nil {
		lc = &localConversation{id: id, shard: shard, head: head, users: make(map[*user]struct{}, 1)}
		lc.isOneToOne = kind == event.ConvDM && !id.IsGroup()
		lc.changes.others = head
		h.conversations[id] = lc
	}
	if lc.changes.isUnknown {
		lc.changes = roomChanges{others: head, hasUndelivered: true}
	}

	lc.users[u] = struct{}{}
	h.cfg.Overload.ResizeRoom(id, len(lc.users))
	u.conversations[id] = lc
	return lc
}

func (h *Hub) removeLocalMemberLocked(u *user, lc *localConversation) {
	u.mu.Lock()
	delete(u.conversations, lc.id)
	u.mu.Unlock()

	delete(lc.users, u)
	h.cfg.Overload.ResizeRoom(lc.id, len(lc.users))
	if len(lc.users) == 0 {
		delete(h.conversations, lc.id)
		h.unsubscriptions[lc.shard].Conversations = append(h.unsubscriptions[lc.shard].Conversations, lc.id)
		if lc.receipts != nil && lc.receipts.timer != nil {
			lc.receipts.timer.Stop()
		}
	}
}

// isKnownTo reports whether a shard has returned the user's conversations. Before that, the shard may not send all rows
// for this user, and its answer will include the user's joins.
func (u *user) isKnownTo(shard int) bool {
	return slices.ContainsFunc(u.sessions, func(s *Subscriber) bool { return s.hasAnswered[shard] })
}
