package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// maxMessages bounds the messages that are read from each origin to find those that have just arrived.
const maxMessages = 2000

// readPage returns the latest MaxCount messages that upto covers, the oldest first, and whether there are more. A nil
// upto covers all. During an upgrade, other events may take the place of messages.
type readPage func(upto event.Cursor) (events []*event.Event, more bool, err error)

// latestMessages returns the messages that can notify a user among the latest MaxCount of each origin, the oldest first
// and without their edits. Messages that arrive late may sort behind any number from other origins. If since is not
// zero, it adds earlier messages back to that time, within maxMessages of each origin. It may leave out what read
// covers, and what precedes both since and the latest MaxCount messages.
func latestMessages(get readPage, head, read event.Cursor, since time.Time) ([]*event.Event, error) {
	latest, more, err := get(nil)
	if err != nil || !more || time.UnixMilli(latest[0].Stamp.TS).Before(since) {
		return standingMessages(latest), err
	}

	var events []*event.Event
	for _, h := range head {
		own := slices.DeleteFunc(slices.Clone(latest), func(e *event.Event) bool { return e.Origin != h.Origin })
		for more := true; more && needsEarlier(own, since); {
			seq := h.Seq
			if len(own) > 0 {
				seq = own[0].Seq - 1
			}
			if seq <= read.Get(h.Origin) {
				break
			}

			var page []*event.Event
			if page, more, err = get(event.Cursor{{Origin: h.Origin, Seq: seq}}); err != nil {
				return nil, err
			}
			own = append(page, own...)
		}
		events = append(events, own...)
	}

	slices.SortFunc(events, compareOrder)
	return standingMessages(events), nil
}

// needsEarlier reports whether latestMessages needs events of an origin before those that it has.
func needsEarlier(events []*event.Event, since time.Time) bool {
	if len(events) < MaxCount {
		return true
	}
	return !since.IsZero() && len(events) < maxMessages && !time.UnixMilli(events[0].Stamp.TS).Before(since)
}

// readMessages returns the requested messages that the shard has, each followed by its latest edit if it has one.
type readMessages func([]event.ID) ([]*event.Event, error)

// unreadIDs returns the IDs of the messages that a read mark in the room leaves unread.
func unreadIDs(messages []*event.Event, read event.Cursor) (ids []event.ID) {
	for _, e := range messages {
		if !state.ThreadMarks(nil).HasRead(e, read) {
			ids = append(ids, e.ID())
		}
	}
	return ids
}

// withLatest adds the latest message of a notice to messages, if it is too old to be among them.
func withLatest(messages []*event.Event, n *logpb.Notice, get readMessages) ([]*event.Event, error) {
	id := logpb.ToID(n.GetLatest())
	if id.IsZero() || slices.ContainsFunc(messages, func(e *event.Event) bool { return e.ID() == id }) {
		return messages, nil
	}

	events, err := get([]event.ID{id})
	if err != nil {
		return nil, err
	}
	return append(standingMessages(events), messages...), nil
}

// standingMessages returns the messages that aren't deleted. Each has the text and the mentions of its latest edit
// among the events, which are in order.
func standingMessages(events []*event.Event) (messages []*event.Event) {
	edits := make(map[event.ID]*event.Event)
	for _, e := range events {
		if e.Kind == event.KindEdit && !e.IsDeleted() {
			edits[e.Ref] = e
		}
	}

	for _, e := range events {
		if !isStanding(e) {
			continue
		}
		if edit := edits[e.ID()]; edit != nil {
			e = e.WithEdit(edit)
		}
		messages = append(messages, e)
	}
	return messages
}

func isStanding(e *event.Event) bool { return e.CountsAsUnread() && !e.IsDeleted() }

// isRecent reports whether a message is young enough to cause a notification. Older messages still count.
func isRecent(e *event.Event, now time.Time) bool {
	return now.Sub(time.UnixMilli(e.Stamp.TS)) <= maxAge
}

func covers(c event.Cursor, id event.ID) bool { return c.Get(id.Origin) >= id.Seq }

// compareOrder sorts events in the order of their conversation.
func compareOrder(a, b *event.Event) int {
	return cmp.Or(a.Stamp.Compare(b.Stamp), cmp.Compare(a.Origin, b.Origin), cmp.Compare(a.Seq, b.Seq))
}

// unreadBy returns the messages that the user has not read, and of which their settings allow notifications.
// threads has their marks in the threads of the messages.
func unreadBy(
	x *logpb.NotificationSettings, chat *state.View, messages []*event.Event, read event.Cursor,
	threads state.ThreadMarks,
) (unread []*event.Event) {
	level := state.NotificationLevel(x, chat.ID, chat.Kind)
	for _, e := range messages {
		if e.From == x.GetUser() || threads.HasRead(e, read) || level == state.NotifyNone {
			continue
		}
		isForRoom := !e.InThread && (level == state.NotifyAll || slices.Contains(e.Mentions, event.MentionRoom))
		if isForRoom || e.IsCall() || threads.Follows(e) || slices.Contains(e.Mentions, x.GetUser()) {
			unread = append(unread, e)
		}
	}
	return unread
}
