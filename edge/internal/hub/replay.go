package hub

import (
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// maxReplayedEvents bounds the replay of a conversation. A client that has missed more events receives a gap frame.
	maxReplayedEvents = 1000
	// maxStepEvents bounds one page of a replay.
	maxStepEvents = 100
	// maxShortReplay is the number of missed events up to which a conversation is replayed before the others.
	maxShortReplay = 20
	// readTimeout bounds a read that makes no progress.
	readTimeout = 10 * time.Second
	// readRetryDelay is the delay after a failed read.
	readRetryDelay = time.Second
	// maxParallelReplays is how many conversations a session replays in parallel. So a conversation whose events are in
	// another region does not delay the others.
	maxParallelReplays = 4
)

// replayPosition is a session's position in a conversation, if it differs from the hub's.
type replayPosition struct {
	// cursor covers the events that the client has.
	cursor event.Cursor
	// isBehind is set if the session has events to read. Otherwise the client is ahead of this region, and events
	// that the cursor covers are not sent.
	isBehind  bool
	isReading bool      // a goroutine is reading
	retryAt   time.Time // after a failed read, the time of the next attempt
	// isRemoved is set if the log has refused a read because the user is no longer a member. The hub will process the
	// removal soon and set stopAt.
	isRemoved bool
	// stopAt is where the replay stops, if it is not nil: the user was removed there. If announcement is set, the user
	// has joined again since, and live events follow.
	stopAt       event.Cursor
	announcement *wire.Conversation
}

// deliverLocked passes an event to a session. delivered covers the events of the conversation that the hub has
// delivered before. deliverLocked reports whether the event was queued; otherwise the client has it, or a replay sends
// it later.
func (s *Subscriber) deliverLocked(lc *localConversation, delivered event.Cursor, m *sendqueue.Message) bool {
	if !s.hasAnswered[lc.shard] {
		return false // the pending answer of the shard covers the event
	}
	if !s.Scope.CanRead() || !s.Scope.HasConv(lc.id) {
		return false
	}

	p := s.positions[lc.id]
	if p != nil && p.isBehind {
		return false
	}
	if p != nil {
		delivered = delivered.Max(p.cursor)
		if lc.head.Covers(p.cursor) {
			delete(s.positions, lc.id)
		}
		if delivered.Get(m.Event.Origin) >= m.Event.Seq {
			return false
		}
	}

	// Only pages have replacements for the lost events in a gap, and the content of trimmed events.
	needsPage := delivered.Get(m.Event.Origin)+1 < m.Event.Seq || m.Event.Stored
	if !needsPage && s.welcomed && s.queue.PushEvent(m) {
		s.noteQueuedLocked(m.Event)
		return true
	}

	s.setPositionLocked(lc.id, &replayPosition{cursor: delivered, isBehind: true})
	if needsPage {
		s.startReplayLocked()
	}
	return false
}

// isBehindLocked reports whether a replay has yet to send events of a conversation.
func (s *Subscriber) isBehindLocked(id event.Conv) bool {
	p := s.positions[id]
	return p != nil && p.isBehind
}

func (s *Subscriber) setPositionLocked(id event.Conv, p *replayPosition) {
	if s.positions == nil {
		s.positions = make(map[event.Conv]*replayPosition)
	}
	s.positions[id] = p
	if p.isBehind {
		s.replayQueue = append(s.replayQueue, id)
	}
}

// startAfterLocked makes live delivery start after the head that a welcome or an announcement names. A snapshot raises
// that head without events, so the hub's can be lower. The rows that fill the gap are new only to earlier sessions.
func (s *Subscriber) startAfterLocked(lc *localConversation, head event.Cursor) {
	if !lc.head.Covers(head) {
		s.setPositionLocked(lc.id, &replayPosition{cursor: head})
	}
}

// endConversationLocked ends a conversation after the latest event, because the user is no longer a member.
func (s *Subscriber) endConversationLocked(lc *localConversation) {
	p := s.positions[lc.id]
	switch {
	case p == nil:
	case p.announcement != nil && p.stopAt == nil: // a new conversation, of which the client has received nothing
		delete(s.positions, lc.id)
	case p.announcement != nil:
		p.announcement = nil // the user joined and left again before the client had read that far
	case p.isBehind:
		p.stopAt = lc.head
		p.isRemoved = false
		s.startReplayLocked()
	default:
		delete(s.positions, lc.id)
	}
}

// sortReplaysLocked orders the replays by rank, but puts the short ones first, so that their conversations are soon
// live again.
func (s *Subscriber) sortReplaysLocked(rank map[event.Conv]int) {
	slices.SortStableFunc(s.replayQueue, func(a, b event.Conv) int { return rank[a] - rank[b] })

	var short, long []event.Conv
	for _, id := range s.replayQueue {
		p := s.positions[id]
		lc := s.hub.conversations[id]
		if p != nil && lc != nil && p.cursor.Count(lc.head) > maxShortReplay {
			long = append(long, id)
		} else {
			short = append(short, id)
		}
	}
	s.replayQueue = slices.Concat(short, long)
}

// startReplay starts to read missing events, unless the session is already replaying.
func (s *Subscriber) startReplay() {
	s.hub.mu.Lock()
	defer s.hub.mu.Unlock()
	s.startReplayLocked()
}

func (s *Subscriber) startReplayLocked() {
	for s.welcomed && s.replays < min(maxParallelReplays, len(s.replayQueue)) {
		s.resume.endClientWait()
		s.replays++
		go s.replay()
	}
}

// replay reads missing events, one conversation after the other, until there are none left or the queue is full.
func (s *Subscriber) replay() {
	h := s.hub
	h.mu.Lock()
	defer h.mu.Unlock()
	defer func() {
		s.replays--
		s.checkResumedLocked()
	}()

	for s.Context.Err() == nil && s.queue.HasSpaceForReplay() {
		id, p := s.nextReplayLocked()
		if p == nil {
			return
		}

		p.isReading = true
		q := history.Query{
			Forward: true,
			After:   p.cursor,
			Upto:    p.stopAt,
			Limit:   knob.ReplayPageSize.Or(maxStepEvents),
			Bytes:   s.queue.ReservePage(),
		}
		if p.stopAt == nil {
			q.Member = s.User // refuses a user who was removed; events up to stopAt need no such check
		}
		delay := time.Until(p.retryAt)

		h.mu.Unlock()
		var (
			page history.Page
			err  = s.Context.Err()
		)
		if retry.Sleep(s.Context, delay) {
			page, err = s.readMissed(id, q)
		}
		h.mu.Lock()
		p.isReading = false

		switch {
		case s.positions[id] != p: // the end of the room was announced meanwhile
		case page.IsDeleted:
			s.announceEndLocked(id, sentence.RoomDeleted)
		case err == nil:
			s.queueReplayedLocked(id, p, page.Events)
		case s.Context.Err() == nil:
			s.replayQueue = append(s.replayQueue, id) // other conversations come first
			s.replayFailedLocked(id, p, err)
		}
	}
}

// readMissed reads a page of a replay, in turn with the node's other reads.
func (s *Subscriber) readMissed(id event.Conv, q history.Query) (history.Page, error) {
	ticket, err := s.hub.cfg.Reads.Wait(s.Context, s.User)
	if err != nil {
		return history.Page{}, err
	}
	defer ticket.Leave()

	ctx, cancel := progress.WithTimeout(admission.WithSlot(s.Context, ticket), readTimeout)
	defer cancel()
	return s.hub.cfg.Region.History.Read(shard.WithReader(ctx, s.Scope.Account(s.User)), id, q)
}

// replayFailedLocked handles an error of a read.
func (s *Subscriber) replayFailedLocked(id event.Conv, p *replayPosition, err error) {
	var refusal *coded.Error
	if errors.As(err, &refusal) && refusal.Code == coded.NotFound {
		p.isRemoved = p.stopAt == nil // otherwise the hub has processed the removal meanwhile
		return
	}

	s.Log.Info("cannot replay missed events", "conversation", id, "err", err)

	// Live events must not wait for the end of an outage. But a former member gets none, and couldn't fill a gap.
	lc := s.hub.conversations[id]
	isMember := lc != nil && (p.stopAt == nil || p.announcement != nil)
	if !isMember || !errors.Is(err, history.ErrOutOfReach) {
		p.retryAt = time.Now().Add(readRetryDelay)
		return
	}

	if p.stopAt != nil {
		p.cursor = p.cursor.Max(p.stopAt)
	} else {
		p.cursor = p.cursor.Max(lc.head)
	}
	s.queue.Send(&wire.Gap{Conv: id, Head: p.cursor, Unavailable: true})
	s.continueReplayLocked(id, p)
}

// nextReplayLocked returns the next conversation to read. For conversations with too many missing events it sends a
// gap frame instead.
func (s *Subscriber) nextReplayLocked() (event.Conv, *replayPosition) {
	for i := 0; i < len(s.replayQueue); {
		id := s.replayQueue[i]
		p := s.positions[id]
		switch {
		case p == nil || !p.isBehind || slices.Contains(s.replayQueue[i+1:], id):
			s.replayQueue = slices.Delete(s.replayQueue, i, i+1)
			continue
		case p.isReading, p.isRemoved, s.hub.isLost[id.Shard(len(s.hub.shards))]:
			i++
			continue
		}

		if p.announcement != nil && p.stopAt == nil { // a new conversation, which has no events before its announcement
			s.sendAnnouncementLocked(p)
		}
		lc := s.hub.conversations[id]
		if lc == nil || p.stopAt != nil ||
			p.cursor.Count(lc.head) <= uint64(knob.ReplayedEvents.Or(maxReplayedEvents)) {
			return id, p
		}

		p.cursor = p.cursor.Max(lc.head)
		s.queue.Send(&wire.Gap{Conv: id, Head: p.cursor})
		s.goLiveLocked(id, p)
	}
	return event.Conv{}, nil
}

// queueReplayedLocked queues the events that were read, and updates the position.
func (s *Subscriber) queueReplayedLocked(id event.Conv, p *replayPosition, events []*event.Event) {
	s.queue.PushPage(events)
	for _, e := range events {
		s.noteQueuedLocked(e)
		p.cursor = p.cursor.With(e.Origin, e.Seq)
	}
	s.continueReplayLocked(id, p)
}

// continueReplayLocked ends a replay, or the part of it up to stopAt, if its cursor has advanced far enough.
func (s *Subscriber) continueReplayLocked(id event.Conv, p *replayPosition) {
	if p.stopAt != nil {
		if !p.cursor.Covers(p.stopAt) {
			return
		}
		if p.announcement == nil {
			delete(s.positions, id)
			return
		}
		p.announcement.Head = p.cursor
		s.sendAnnouncementLocked(p)
		p.stopAt = nil
	}

	s.goLiveLocked(id, p)
}

// goLiveLocked removes the position if the session has reached the head, so that live events follow.
func (s *Subscriber) goLiveLocked(id event.Conv, p *replayPosition) {
	lc := s.hub.conversations[id]
	switch {
	case lc == nil: // the user was removed and stopAt will be set, or the session has ended
		delete(s.positions, id)
	case !p.cursor.Covers(lc.head):
	case lc.head.Covers(p.cursor):
		delete(s.positions, id)
	default:
		p.isBehind = false
	}
}
