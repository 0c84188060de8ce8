package hub

import (
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const (
	// minReceiptInterval is the initial delay between two batches of read receipts in a conversation. It doubles each
	// time, up to maxReceiptInterval, until there is a new event. edge/wire/frames/read_marks.yaml documents this.
	minReceiptInterval = time.Second
	maxReceiptInterval = time.Minute
)

// pendingReadReceipts has the read marks of a conversation that other members on this node have yet to receive. It is
// guarded by Hub.mu.
type pendingReadReceipts struct {
	waiting  map[string]event.Cursor // by user; empty while no timer runs
	isDue    bool                    // there are marks from the current batch, see Hub.sendReceiptsLocked
	sentAt   time.Time               // when the latest marks were sent, or zero
	interval time.Duration           // until the next marks may be sent
	timer    *time.Timer             // ends with the conversation
}

// applyReadMarksLocked sends each user's read mark to all of their own sessions at once. Other members receive it at
// the end of the batch, if the conversation is not large and they want it.
func (h *Hub) applyReadMarksLocked(marks []*logpb.ReadMark) {
	lc := h.conversations[event.Conv(marks[0].GetConv())]
	if lc == nil {
		return
	}

	isWanted := lc.hasReceiptReadersLocked()
	for _, m := range marks {
		if m.GetThread() != nil {
			h.sendThreadMarkLocked(lc, m.GetUser(), m.GetThread())
			continue
		}

		if m.GetDmSettings() != nil {
			lc.applyBlockLocked(m.GetUser(), m.GetDmSettings().GetBlocks())
		}
		if u := h.users[m.GetUser()]; u != nil && u.conversations[lc.id] != nil {
			u.sendOwnMarkLocked(lc, m)
		}

		if !isWanted || m.GetMembers() > state.MaxNoticeMembers || m.GetPrivate() {
			continue
		}
		if lc.receipts == nil {
			lc.receipts = &pendingReadReceipts{}
		}
		r := lc.receipts
		if r.waiting == nil {
			r.waiting = make(map[string]event.Cursor, len(marks))
		}
		r.waiting[m.GetUser()] = r.waiting[m.GetUser()].Max(logpb.ToCursor(m.GetUpto()))
		if !r.isDue {
			r.isDue = true
			h.markedConversations = append(h.markedConversations, lc)
		}
	}
}

// hasReceiptReadersLocked reports whether any session on this node receives the read marks of other members.
func (lc *localConversation) hasReceiptReadersLocked() bool {
	if len(lc.users) > state.MaxNoticeMembers {
		return false
	}
	for u := range lc.users {
		if slices.ContainsFunc(u.sessions, lc.isReceiptReaderLocked) {
			return true
		}
	}
	return false
}

// isReceiptReaderLocked reports whether a member's session receives the read marks of other members.
func (lc *localConversation) isReceiptReaderLocked(s *Subscriber) bool {
	return s.hasAnswered[lc.shard] && (lc.isOneToOne || !s.NoRoomReceipts)
}

// sendThreadMarkLocked sends a user's mark in a thread to their own sessions.
func (h *Hub) sendThreadMarkLocked(lc *localConversation, name string, m *logpb.ThreadMark) {
	u := h.users[name]
	if u == nil || u.conversations[lc.id] == nil {
		return
	}

	f := &wire.ThreadMark{
		Conv:      lc.id,
		Root:      logpb.ToID(m.GetRoot()),
		Following: m.GetFollowing(),
		Read:      logpb.ToCursor(m.GetUpto()),
	}
	for _, s := range u.sessions {
		if s.welcomed { // otherwise its client requests the threads after the welcome
			s.queue.PushThreadMark(f)
		}
	}
}

// sendReceiptsLocked sends the read marks of a batch to other members. If they have received marks recently, a timer
// does that later.
func (h *Hub) sendReceiptsLocked() {
	for _, lc := range h.markedConversations {
		r := lc.receipts
		r.isDue = false
		if wait := time.Until(r.sentAt.Add(r.interval)); wait <= 0 {
			lc.sendReceiptsLocked()
		} else if r.timer == nil {
			r.timer = time.AfterFunc(wait, func() {
				defer h.cfg.Queues.Flush()
				h.mu.Lock()
				defer h.mu.Unlock()
				lc.sendReceiptsLocked()
			})
		}
	}

	h.markedConversations = nil
}

func (lc *localConversation) sendReceiptsLocked() {
	r := lc.receipts
	if r.timer != nil {
		r.timer.Stop()
		r.timer = nil
	}

	if len(r.waiting) == 0 {
		return
	}
	receipt := sendqueue.NewReceipt(lc.id, r.waiting)
	r.waiting = nil
	r.sentAt = time.Now()
	r.interval = min(max(2*r.interval, minReceiptInterval), maxReceiptInterval)

	for u := range lc.users {
		if receipt.IsOnlyFrom(u.name) { // the user has their own mark already
			continue
		}
		for _, s := range u.sessions {
			if lc.isReceiptReaderLocked(s) {
				s.queue.PushReceipt(receipt, s.welcomed)
			}
		}
	}
}

// resetIntervalLocked resets the interval after a new event.
func (r *pendingReadReceipts) resetIntervalLocked() {
	if r == nil || r.interval <= minReceiptInterval {
		return
	}
	r.interval = minReceiptInterval
	if r.timer != nil {
		r.timer.Reset(max(0, time.Until(r.sentAt.Add(r.interval))))
	}
}

// sendOwnMarkLocked sends a user's read mark to their own sessions.
func (u *user) sendOwnMarkLocked(lc *localConversation, m *logpb.ReadMark) {
	r := sendqueue.NewOwnReceipt(lc.id, u.name, logpb.ToCursor(m.GetUpto()), newDMSettings(m, lc.head))
	for _, s := range u.sessions {
		if s.hasAnswered[lc.shard] { // otherwise the pending answer of the shard has the mark
			s.queue.PushReceipt(r, s.welcomed)
		}
	}
}

// newDMSettings returns the settings of a direct conversation in a read mark, or nil if the mark has none. head is the
// cursor of the conversation.
func newDMSettings(m *logpb.ReadMark, head event.Cursor) *wire.DMSettings {
	if m.GetDmSettings() == nil {
		return nil
	}
	left := logpb.ToCursor(m.GetDmSettings().GetLeft())
	return &wire.DMSettings{Left: len(left) > 0 && left.Covers(head), Blocked: m.GetDmSettings().GetBlocks()}
}
