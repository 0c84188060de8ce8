package notify

import (
	"context"
	"time"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
)

// review compares a notice with the current state. Its notification has the messages that are unread now.
type review struct {
	*notification

	isSpent bool // the notice was due, and had no message to notify of

	isEarly   bool // the notice has arrived from another region before its message
	isMuted   bool // the latest message is unread, so the count may return with other settings
	isDeleted bool // devices show an unread message that was deleted
	isPlanned bool // the notice plans to notify the user of a message that is still unread

	names map[string]string // display names, by user
	order string            // of its push
}

// checkReviews corrects or withdraws the notifications that are outdated. Most reviews are for read marks of users
// without a notice, and cost one read of the state.
func (w *worker) checkReviews(ctx context.Context) error {
	if err := w.continueSweep(ctx); err != nil {
		return err
	}
	if err := w.expandWildcards(ctx); err != nil {
		return err
	}

	keys := w.beginReviews(false, maxReviews)
	if len(keys) == 0 {
		return nil
	}
	reviews, err := w.reviewsFor(ctx, keys)
	if err == nil {
		err = w.examine(ctx, reviews)
	}
	if err != nil {
		w.abandonReviews(keys)
		return err
	}

	for _, r := range reviews {
		key := keyOf(r.notice)
		w.inProgress[key] = struct{}{}
		w.correct(ctx, r, &outcome{review: key, sentTo: []readKey{key}})
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, key := range keys {
		if _, hasBegun := w.inProgress[key]; !hasBegun {
			w.finishReviewLocked(key)
		}
	}
	return nil
}

// reviewsFor returns a review for each key that has a notice, unless another region is responsible for it, or
// checkDue is about to review it.
func (w *worker) reviewsFor(ctx context.Context, keys []readKey) (reviews []*review, err error) {
	err = w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) error {
		for _, key := range keys {
			notice, err := l.Notice(key.user, key.conv)
			if err != nil {
				return err
			}
			if notice == nil || w.isCorrectionDue(notice) {
				continue
			}
			if w.duties[notice.GetHome()].Responsibility != homes.NotResponsible {
				reviews = append(reviews, newReview(notice))
			}
		}
		return nil
	})
	return reviews, err
}

// isCorrectionDue reports whether a notice's correction waits only for its user's share. Another review would postpone
// it again, and so rewrite the user's whole backlog after each change.
func (w *worker) isCorrectionDue(n *logpb.Notice) bool {
	return isCorrecting(n) && !n.GetHeld() && n.GetDue() > 0 && n.GetDue() <= w.cfg.Now().UnixMilli()
}

func newReview(n *logpb.Notice) *review { return &review{notification: &notification{notice: n}} }

// examine fills in reviews that have only their notice.
func (w *worker) examine(ctx context.Context, reviews []*review) error {
	if len(reviews) == 0 {
		return nil
	}

	all := &question{}
	byConv := make(map[event.Conv][]*review)
	for _, r := range reviews {
		key := keyOf(r.notice)
		all.members = append(all.members, key.user)
		byConv[key.conv] = append(byConv[key.conv], r)
	}
	settings, err := w.settingsOf(ctx, []*question{all})
	if err != nil {
		return err
	}
	for _, r := range reviews {
		r.settings = settings[r.notice.GetUser()]
	}

	err = w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) error {
		for conv, reviews := range byConv {
			if err := w.examineIn(l, conv, reviews); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return w.completeReviews(ctx, reviews)
}

// examineIn reads the state for the reviews of one conversation.
func (w *worker) examineIn(l commitlog.LeaderView, conv event.Conv, reviews []*review) error {
	chat, err := l.Conversation(conv)
	if err != nil {
		return err
	}

	order, err := w.orderOf(l, conv)
	if err != nil {
		return err
	}

	var members []*review
	var users []string
	for _, r := range reviews {
		r.order = order
		if chat == nil || !w.isReachable(r.settings) {
			continue
		}

		r.isDeleted = chat.Settings.IsHidden() || chat.Settings.IsDeleted()
		isMember, err := l.IsNotifiable(chat, r.notice.GetUser())
		if err != nil {
			return err
		}
		if isMember {
			members = append(members, r)
			users = append(users, r.notice.GetUser())
		}
	}
	if len(members) == 0 {
		return nil
	}

	f, err := newFinder(l, chat, users, time.Time{})
	if err != nil {
		return err
	}
	for _, r := range members {
		if err := r.findMessages(f); err != nil {
			return err
		}
	}
	return nil
}

// findMessages fills in the review of a member.
func (r *review) findMessages(f *finder) (err error) {
	if r.notification, err = f.find(r.settings, r.notice); err != nil {
		return err
	}
	if err := f.addEarlier(r.notification); err != nil {
		return err
	}

	user := r.notice.GetUser()
	latest := logpb.ToID(r.notice.GetLatest())
	r.isEarly = !r.isSpent && !covers(f.chat.Head, latest) && !covers(f.read[user], latest)

	unread, err := unreadOrNil(f, user, latest)
	if err != nil {
		return err
	}
	r.isMuted = unread != nil && !unread.IsDeleted()

	unread, err = unreadOrNil(f, user, r.shownID())
	r.isDeleted = unread != nil && unread.IsDeleted()
	return err
}

// unreadOrNil returns a message, even a deleted one, unless a user has read it.
func unreadOrNil(f *finder, user string, id event.ID) (*event.Event, error) {
	if id.IsZero() {
		return nil, nil
	}
	e, err := f.original(id)
	if err != nil || e == nil {
		return nil, err
	}
	if isRead, err := f.hasRead(user, e); err != nil || isRead {
		return nil, err
	}
	return e, nil
}

// completeReviews applies the blocks, and then limits each review to the messages of which its user was notified.
func (w *worker) completeReviews(ctx context.Context, reviews []*review) error {
	all := make([]*notification, len(reviews))
	for i, r := range reviews {
		all[i] = r.notification
	}
	if err := w.removeBlocked(ctx, all...); err != nil {
		return err
	}

	var users []string
	for _, r := range reviews {
		r.isPlanned = !r.isSpent && (isDelayed(r.notice) || hasPlan(r.notice)) && r.hasNews(w.cfg.Now())
		r.removeNews()
		if _, hasChanged := w.revise(r.notification); len(r.unread) > 0 && (hasChanged || isCorrecting(r.notice)) {
			users = append(users, r.namedUsers()...)
		}
	}

	names, err := w.namesOf(ctx, users)
	for _, r := range reviews {
		r.names = names
	}
	return err
}
