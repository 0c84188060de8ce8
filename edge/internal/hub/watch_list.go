package hub

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/cluster/presence"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// A user must not learn anything about a stranger by writing to them. So Bob sees Alice's status only after Alice has
// written in a conversation that they share, or has joined one without being added by Bob. While one of them blocks the
// other, neither sees the other's status: see blocks.go.

// maxContactQueries is how many queries for the visibility of users this node sends to the log at a time. Further
// queries wait, so that messages and new sessions are not delayed when thousands of clients reconnect.
const maxContactQueries = 16

// maxWatched is how many users a session may watch.
const maxWatched = 1000

// WatchList has the users whose status a session watches, and decides which of them it may see.
type WatchList struct {
	*sendqueue.Recipient

	hub      *Hub
	queue    *sendqueue.Queue
	presence *presence.Session // has the watched users who are visible

	changing sync.Mutex // serializes changes of the watched users

	// Guarded by Hub.mu, because each delivery looks up its author.
	hidden       map[string]*hiddenUser // watched users whose status the client does not receive
	blockedUsers map[event.Conv]string  // the users in hidden with isBlocked, by direct conversation
	blocks       map[block]struct{}     // blocks that the session has applied
	isDeferred   bool                   // confirmBlocksAfterOutage is waiting
}

// hiddenUser is a watched user whose status the client does not receive. They appear offline, unless isUndecided is
// set.
type hiddenUser struct {
	isUndecided bool   // a query determines whether the status is visible
	hasWritten  bool   // since the user was hidden
	isBlocked   bool   // hidden until the block ends; if false, until the user writes a message
	home        string // the user's home region, once isUndecided is false
}

// NewWatchList returns the empty watch list of a session. The statuses from p must go to q.
func (h *Hub) NewWatchList(to *sendqueue.Recipient, q *sendqueue.Queue, p *presence.Session) *WatchList {
	return &WatchList{Recipient: to, hub: h, queue: q, presence: p}
}

// PendingWatch is a watch whose users are hidden until a query says which of them the client may see.
type PendingWatch struct {
	list   *WatchList
	users  []string
	hidden []hiddenUser
}

// Begin starts to watch users. Unless it fails, PendingWatch.Finish must follow.
func (w *WatchList) Begin(users []string) (*PendingWatch, error) {
	w.hub.mu.Lock()
	count := len(w.hidden)
	w.hub.mu.Unlock()
	count += w.presence.CountWatchedWith(users)
	if count > maxWatched {
		return nil, coded.Errorf(coded.TooLarge, "users: would watch %d, want at most %d: unwatch some first",
			count, maxWatched)
	}

	return &PendingWatch{list: w, users: users, hidden: w.hide(users)}, nil
}

// Finish makes the client receive the status of the users. Before the first status, it calls accept with the contacts
// among them. If accept returns an error, Finish stops and returns that error. A shard.Gathering in ctx must have been
// sent after Begin.
func (p *PendingWatch) Finish(ctx context.Context, accept func(map[string]state.Contact) error) error {
	w, users, hidden := p.list, p.users, p.hidden
	contacts, err := w.hub.contacts(shard.WithReader(ctx, w.Scope.Account(w.User)), w.User, w.Scope, users)
	isIncomplete := errors.Is(err, shard.ErrLost)
	if isIncomplete {
		for _, user := range users {
			if _, isDecided := contacts[user]; !isDecided {
				contacts[user] = state.Contact{User: user, IsBlocked: true} // appears offline until the shard is back
			}
		}
	}

	if err == nil || isIncomplete {
		err = accept(contacts)
	}
	if err != nil {
		w.cancelHide(users, hidden)
		return err
	}

	if blocked := w.showVisible(users, hidden, contacts); isIncomplete {
		w.confirmBlocksAfterOutage()
	} else if len(blocked) > 0 {
		go w.confirmBlocks(blocked) // ends with the session at the latest
	}
	return nil
}

// Unwatch ends the watches of users.
func (w *WatchList) Unwatch(users []string) {
	w.changing.Lock()
	defer w.changing.Unlock()

	w.hub.mu.Lock()
	for _, user := range users {
		w.unhideLocked(user)
	}
	w.hub.mu.Unlock()

	for _, user := range users {
		w.presence.Unwatch(user)
	}
}

// Contacts returns, by name, the given users who share a conversation with the session's user, and the session's user.
// It waits while maxContactQueries are in progress, or a quarter of them for this user. With shard.ErrLost, it returns
// the contacts that do not depend on a lost shard.
func (w *WatchList) Contacts(users []string) (map[string]state.Contact, error) {
	return w.hub.contacts(w.Context, w.User, w.Scope, users)
}

// contacts is WatchList.Contacts for any user. It considers the conversations that this region has.
func (h *Hub) contacts(
	ctx context.Context, user string, scope *policy.Scope, users []string,
) (map[string]state.Contact, error) {
	if !admission.HasSlot(ctx) { // a read has had its turn, and mustn't wait with its slot
		if err := h.contactQueries.Acquire(ctx, scope.Account(user)); err != nil {
			return nil, err
		}
		defer h.contactQueries.Release(scope.Account(user))
	}

	ctx, cancel := context.WithTimeout(ctx, policy.Timeout)
	defer cancel()
	contacts, err := h.cfg.Region.Directory.Contacts(ctx, user, users)
	if contacts != nil {
		contacts[user] = state.Contact{User: user, Home: h.cfg.Region.Name(), KnowsUser: true}
	}
	return contacts, err
}

// contactsWithRetry calls Contacts until it succeeds or the session ends. It is for checks that the commit log
// triggers, where no client would retry.
func (w *WatchList) contactsWithRetry(users []string) (map[string]state.Contact, error) {
	delays := retry.New(100*time.Millisecond, 5*time.Second)
	contacts, err := w.Contacts(users)
	for err != nil && delays.Wait(w.Context) {
		w.Log.Debug("cannot check which users are visible: retrying", "err", err)
		if errors.Is(err, shard.ErrLost) {
			w.hub.waitForAllShards(w.Context)
		}
		contacts, err = w.Contacts(users)
	}
	return contacts, err
}

// hide hides users until showVisible decides about them. The caller calls it before Contacts, because a user may write,
// or end a block, during the query.
func (w *WatchList) hide(users []string) []hiddenUser {
	hidden := make([]hiddenUser, len(users))
	w.hub.mu.Lock()
	defer w.hub.mu.Unlock()

	if w.hidden == nil {
		w.hidden = make(map[string]*hiddenUser, len(users))
	}
	for i, user := range users {
		w.unhideLocked(user)
		hidden[i].isUndecided = true
		w.hidden[user] = &hidden[i]
	}
	return hidden
}

// cancelHide reverts hide, except for users whom a later query has hidden again.
func (w *WatchList) cancelHide(users []string, hidden []hiddenUser) {
	w.hub.mu.Lock()
	defer w.hub.mu.Unlock()
	for i, user := range users {
		if w.hidden[user] == &hidden[i] {
			w.unhideLocked(user)
		}
	}
}

func (w *WatchList) unhideLocked(user string) {
	if h := w.hidden[user]; h != nil && h.isBlocked {
		delete(w.blockedUsers, event.Direct(w.User, user))
	}
	delete(w.hidden, user)
}

// showVisible decides which of the users that hide has hidden are visible, and sends their status. contacts is the
// result of a query that began after hide. Watches of users who share no conversation with the session's user end. It
// returns the users who are hidden by a block.
func (w *WatchList) showVisible(
	users []string, hidden []hiddenUser, contacts map[string]state.Contact,
) (blocked []string) {
	w.changing.Lock()
	defer w.changing.Unlock()

	var visible, offline []string
	w.hub.mu.Lock()
	for i, user := range users {
		h := &hidden[i]
		if w.hidden[user] != h {
			continue // the watch has ended, or a later query decides
		}

		c, isContact := contacts[user]
		h.isUndecided = false
		h.isBlocked = c.IsBlocked
		h.home = c.Home
		switch {
		case !isContact:
			delete(w.hidden, user)
			offline = append(offline, user)
		case h.isBlocked:
			if w.blockedUsers == nil {
				w.blockedUsers = make(map[event.Conv]string, 1)
			}
			w.blockedUsers[event.Direct(w.User, user)] = user
			blocked = append(blocked, user)
			offline = append(offline, user)
		case c.KnowsUser || h.hasWritten:
			delete(w.hidden, user)
			visible = append(visible, user)
		default:
			offline = append(offline, user)
		}
	}
	if len(w.hidden) == 0 {
		w.hidden = nil // an empty map keeps its memory
	}
	w.hub.mu.Unlock()

	defer w.queue.FlushPresence()
	for _, user := range visible {
		w.presence.Watch(contacts[user].Home, user)
	}
	for _, user := range offline {
		w.presence.Unwatch(user)
		w.sendOffline(user)
	}

	return blocked
}

// showWriterLocked shows a user who has written, if they were hidden until then.
func (w *WatchList) showWriterLocked(user string) {
	h := w.hidden[user]
	if h == nil || h.hasWritten {
		return
	}
	h.hasWritten = true
	if h.isUndecided || h.isBlocked {
		return
	}

	go func() { // returns soon; takes locks that must not be taken here
		w.changing.Lock()
		defer w.changing.Unlock()

		w.hub.mu.Lock()
		isHidden := w.hidden[user] == h
		if isHidden {
			delete(w.hidden, user)
		}
		w.hub.mu.Unlock()

		if isHidden {
			w.presence.Watch(h.home, user)
		}
	}()
}

// isWatched reports whether the client watches a user. The caller holds w.changing.
func (w *WatchList) isWatched(user string) bool {
	w.hub.mu.Lock()
	h := w.hidden[user]
	w.hub.mu.Unlock()
	return h != nil || w.presence.IsWatching(user)
}

// watchedUsers returns the users whom the client watches, in no order.
func (w *WatchList) watchedUsers() []string {
	w.changing.Lock()
	defer w.changing.Unlock()
	w.hub.mu.Lock()
	hidden := slices.Collect(maps.Keys(w.hidden))
	w.hub.mu.Unlock()
	return append(hidden, w.presence.Watched()...)
}

// review ends the watches of users who share no conversation with the session's user any more. They appear
// offline.
func (w *WatchList) review(users []string) {
	if len(users) == 0 {
		return
	}

	contacts, err := w.contactsWithRetry(users)
	if err != nil {
		return // the session has ended
	}

	for _, user := range users {
		if _, isContact := contacts[user]; !isContact {
			w.endWatch(user)
		}
	}
}

func (w *WatchList) reviewAll() { w.review(w.watchedUsers()) }

// endWatch ends the watch of a user, who then appears offline.
func (w *WatchList) endWatch(user string) {
	w.Unwatch([]string{user})
	w.sendOffline(user)
}

// sendOffline shows a user as offline.
func (w *WatchList) sendOffline(user string) {
	w.queue.PushPresence(&presence.Update{Status: presence.Status{User: user, State: wire.Offline}})
}
