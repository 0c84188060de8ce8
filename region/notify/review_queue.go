package notify

import (
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
)

// Whatever can outdate a notification queues a review of its notice, in worker.reviews. A key without a user stands for
// all members of its conversation, and one without a conversation for all notices of its user. If the rows don't say
// which notices are affected, a sweep queues them.

// queuedReview is a reason to compare a notice with the current state.
type queuedReview struct {
	row             uint64 // the position stays before it
	notBefore       time.Time
	isBusy          bool // the review has begun
	queuedMeanwhile bool // another reason has arrived since isBusy was set
}

// sweep reads all notices of the shard, and queues reviews for some.
type sweep struct {
	row   uint64              // the position stays before it
	homes map[string]bool     // whose users' notices it queues
	convs map[event.Conv]bool // whose notices it queues
	after *logpb.Notice       // the last one that it has read
}

// queueReviewsLocked queues the reviews that a row calls for.
func (w *worker) queueReviewsLocked(row *state.Row, now time.Time) {
	var info *state.ConversationInfo
	var conv event.Conv
	switch c := row.Change.(type) {
	case *state.EventAdded:
		info, conv = c.Info, c.Event.Conv
		if c.Event.Kind == event.KindEdit || c.Event.Kind == event.KindDelete {
			w.queueLocked(readKey{conv: conv}, row.N, now.Add(w.cfg.Delay)) // a bot may edit many times a second
		}
	case *state.EventReplaced: // by a deletion, an erasure, expiry or an earlier copy
		w.queueLocked(readKey{conv: c.Event.Conv}, row.N, now.Add(w.cfg.Delay))
	case *state.MembersChanged:
		info, conv = c.Info, c.Conv()
	case *state.ReplicaDropped: // the rows of the last leave may be gone with its event
		w.nextSweepLocked(row.N).convs[c.Conv] = true
	case *state.ReadMarksRaised:
		for _, m := range c.Marks {
			w.queueLocked(readKey{m.GetUser(), event.Conv(m.GetConv())}, row.N, now)
			w.onMarkLocked(m, row.N)
		}
	case *state.RecordChanged:
		w.onRecordLocked(c.Record, row.N, now)
	}

	if info != nil {
		for _, user := range info.Left {
			w.queueLocked(readKey{user, conv}, row.N, now)
		}
	}
}

func (w *worker) onRecordLocked(record state.ReplicatedRecord, row uint64, now time.Time) {
	switch x := record.(type) {
	case *logpb.Notices:
		w.onSignOutLocked(x.GetSignedOut(), row)
		for _, user := range x.GetReview() {
			w.queueLocked(readKey{user: user}, row, now)
		}
	case *logpb.UserHome: // the former home may have left a change to this region
		w.queueLocked(readKey{user: x.GetUser()}, row, now)
	case *logpb.Account:
		w.queueLocked(readKey{user: x.GetUser()}, row, now)
	case *logpb.NotificationSettings:
		w.onSettingsLocked(x, row)
	}
}

func (w *worker) queueLocked(key readKey, row uint64, notBefore time.Time) {
	if queued := w.reviews[key]; queued != nil {
		queued.row = min(queued.row, row)
		queued.queuedMeanwhile = queued.isBusy
		return
	}
	w.reviews[key] = &queuedReview{row: row, notBefore: notBefore}
}

// finishReviewLocked removes a review from the queue, unless it was queued again meanwhile.
func (w *worker) finishReviewLocked(key readKey) {
	queued := w.reviews[key]
	if queued == nil {
		return
	}

	queued.isBusy = false
	if queued.queuedMeanwhile {
		queued.queuedMeanwhile = false
		return
	}
	delete(w.reviews, key)
}

// nextSweepLocked returns the sweep that starts after the current one. row is the reason for it.
func (w *worker) nextSweepLocked(row uint64) *sweep {
	if w.nextSweep == nil {
		w.nextSweep = &sweep{row: row, homes: make(map[string]bool), convs: make(map[event.Conv]bool)}
	}
	return w.nextSweep
}

// sweepHome queues reviews for all users of a home region, because this worker may have skipped changes.
func (w *worker) sweepHome(home string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nextSweepLocked(w.readTo + 1).homes[home] = true
}

// continueSweep reads the next notices of the sweep, unless the queue is long.
func (w *worker) continueSweep(ctx context.Context) error {
	w.mu.Lock()
	if w.sweep == nil {
		w.sweep, w.nextSweep = w.nextSweep, nil
	}
	s := w.sweep
	isQueueLong := len(w.reviews) > maxReviews
	w.mu.Unlock()
	if s == nil || isQueueLong {
		return nil
	}

	var notices []*logpb.Notice
	err := w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) (err error) {
		notices, err = l.NoticesAfter(s.after, maxStep)
		return err
	})
	if err != nil {
		return err
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range notices {
		if key := keyOf(n); !key.conv.IsZero() && (s.homes[n.GetHome()] || s.convs[key.conv]) {
			w.queueLocked(key, s.row, time.Time{})
		}
		s.after = n
	}
	if len(notices) < maxStep {
		w.sweep = nil
	}
	return nil
}

// keyOf returns the key of a notice. That of a digest has no conversation.
func keyOf(n *logpb.Notice) readKey {
	key := readKey{user: n.GetUser()}
	copy(key.conv[:], n.GetConv())
	return key
}

func (k readKey) isWildcard() bool { return k.user == "" || k.conv.IsZero() }

// beginReviews marks up to limit queued reviews as busy, and returns their keys. It selects either wildcards or the
// other keys. A review waits for what is being sent to its user, which could otherwise overtake the correction.
func (w *worker) beginReviews(wildcards bool, limit int) (keys []readKey) {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	for key, queued := range w.reviews {
		_, isSending := w.inProgress[key]
		if key.isWildcard() != wildcards || queued.isBusy || queued.notBefore.After(now) || (isSending && !wildcards) {
			continue
		}

		queued.isBusy = true
		keys = append(keys, key)
		if len(keys) == limit {
			break
		}
	}
	return keys
}

// abandonReviews leaves reviews that have failed to the next step.
func (w *worker) abandonReviews(keys []readKey) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, key := range keys {
		w.reviews[key].isBusy = false
	}
}

// expandWildcards replaces keys without a user or a conversation by the keys of their notices.
func (w *worker) expandWildcards(ctx context.Context) error {
	wildcards := w.beginReviews(true, maxStep)
	if len(wildcards) == 0 {
		return nil
	}

	found := make(map[readKey][]readKey, len(wildcards))
	err := w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) (err error) {
		for _, wildcard := range wildcards {
			if found[wildcard], err = w.noticesUnder(l, wildcard); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		w.abandonReviews(wildcards)
		return err
	}

	for key := range w.inProgress { // their notices may not be stored yet
		for _, wildcard := range []readKey{{user: key.user}, {conv: key.conv}} {
			if keys, isWanted := found[wildcard]; isWanted {
				found[wildcard] = append(keys, key)
			}
		}
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for wildcard, keys := range found {
		for _, key := range slices.DeleteFunc(keys, readKey.isWildcard) { // without digests
			w.queueLocked(key, w.reviews[wildcard].row, time.Time{})
		}
		w.reviews[wildcard].notBefore = time.Now().Add(w.cfg.Delay)
		w.finishReviewLocked(wildcard)
	}
	return nil
}

// noticesUnder returns the keys that a wildcard stands for. Some may have no notice.
func (w *worker) noticesUnder(l commitlog.LeaderView, wildcard readKey) (keys []readKey, err error) {
	if wildcard.user != "" {
		notices, err := l.NoticesOf(wildcard.user)
		for _, n := range notices {
			keys = append(keys, keyOf(n))
		}
		return keys, err
	}

	members, err := l.LocalMembers(wildcard.conv)
	for _, m := range members {
		if w.dutyFor(m) != homes.NotResponsible {
			keys = append(keys, readKey{m.GetMember().GetUser(), wildcard.conv})
		}
	}
	return keys, err
}
