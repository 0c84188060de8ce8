package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// notification is to be sent to one user.
type notification struct {
	settings *logpb.NotificationSettings
	chat     *state.View
	unread   []*event.Event        // of any age, the oldest first
	versions map[event.ID]versions // of the messages in unread
	notice   *logpb.Notice         // what the user was notified of before; may be nil
	isHeld   bool                  // another region may have notified the user
}

// latest returns the message to show: the last one that the user hasn't been notified of, which after a partition may
// sort before others. Without one, it shows the same message again, or else the last one.
func (n *notification) latest() *event.Event {
	shown := n.unread[len(n.unread)-1]
	for _, e := range slices.Backward(n.unread) {
		if !n.wasNotifiedOf(e) {
			return e
		}
		if n.isCopy(n.shownID(), e) {
			shown = e
		}
	}
	return shown
}

// shownID returns the message that the user's devices show, or the zero value.
func (n *notification) shownID() event.ID {
	if shown := n.notice.GetShown(); shown != nil {
		return logpb.ToID(shown.GetMessage())
	}
	if hasPlan(n.notice) {
		return event.ID{}
	}
	return logpb.ToID(n.notice.GetLatest())
}

// isCopy reports whether an ID is that of a message or of one of its dups.
func (n *notification) isCopy(id event.ID, e *event.Event) bool {
	return id == e.ID() || slices.Contains(n.versions[e.ID()].dups, id)
}

// wasNotifiedOf reports whether the user was notified of any copy of a message.
func (n *notification) wasNotifiedOf(e *event.Event) bool {
	notified := logpb.ToCursor(n.notice.GetNotified())
	isNotified := func(id event.ID) bool { return covers(notified, id) }
	return isNotified(e.ID()) || slices.ContainsFunc(n.versions[e.ID()].dups, isNotified)
}

// hasNews reports whether a message is recent enough to notify the user, and hasn't yet.
func (n *notification) hasNews(now time.Time) bool {
	return slices.ContainsFunc(n.unread, func(e *event.Event) bool { return isRecent(e, now) && !n.wasNotifiedOf(e) })
}

// removeNews removes the messages of which the user was not notified.
func (n *notification) removeNews() {
	n.unread = slices.DeleteFunc(n.unread, func(e *event.Event) bool { return !n.wasNotifiedOf(e) })
}

// namedUsers returns the users whose display names the content needs.
func (n *notification) namedUsers() []string {
	return append(titleUsers(n.chat, n.settings.GetUser()), n.latest().From)
}

// isDelayed reports whether a notice plans a notification, such as after quiet hours. All devices then get all messages
// that are unread at that time.
func isDelayed(n *logpb.Notice) bool { return n.GetDue() > 0 && len(n.GetDevices()) == 0 }

// hasPlan reports whether the user has yet to be notified of a notice's latest message. Unlike isDelayed, it also holds
// while the notice is due for a correction first.
func hasPlan(n *logpb.Notice) bool {
	return n.GetDue() > 0 && !covers(logpb.ToCursor(n.GetNotified()), logpb.ToID(n.GetLatest()))
}

// revise returns what the devices show after they have received a notification's current state, and whether that
// differs from its notice. A notification without messages is a withdrawal.
func (w *worker) revise(n *notification) (next *logpb.Shown, hasChanged bool) {
	next = w.shownBy(n)
	old := n.notice.GetShown()
	if old == nil { // an earlier version has stored the notice: assume that only its message may be outdated
		old = &logpb.Shown{Count: max(next.GetCount(), 1)}
	}

	hasChanged = old.GetInDoubt() || old.GetCount() != next.GetCount() ||
		logpb.ToID(old.GetEdit()) != logpb.ToID(next.GetEdit())
	if len(n.unread) > 0 && !n.isCopy(cmp.Or(n.shownID(), n.latest().ID()), n.latest()) {
		hasChanged = true
	}
	if !hasChanged {
		return n.notice.GetShown(), false
	}

	next.Revision = old.GetRevision() + 1
	return next, true
}

// shownBy returns what the devices show after a notification, without a revision.
func (w *worker) shownBy(n *notification) *logpb.Shown {
	if len(n.unread) == 0 {
		return &logpb.Shown{}
	}

	id := n.latest().ID()
	shown := &logpb.Shown{Message: logpb.FromID(id), Count: uint32(min(len(n.unread), MaxCount))}
	if edit := n.versions[id].edit; !edit.IsZero() && !w.hidesContentOf(n.chat.ID) {
		shown.Edit = logpb.FromID(edit)
	}
	return shown
}
