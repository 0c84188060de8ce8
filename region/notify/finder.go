package notify

import (
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// maxHops is how many references lead from an event to its message: from a dup to an edit, to a dup, to the message.
const maxHops = 3

// finder finds the unread messages of several members in one conversation, and reads each message only once. It is
// valid during one read of the state.
type finder struct {
	l    commitlog.LeaderView
	chat *state.View
	read map[string]event.Cursor // by user

	recent     []*event.Event               // those of the latest messages that some member may not have read
	marks      map[string]state.ThreadMarks // in the threads of recent, by user
	hasEarlier bool                         // the conversation has messages before the latest

	messages     map[event.ID]*event.Event // by the ID of the message, a dup or an edit; nil if it doesn't stand
	versions     map[event.ID]versions     // by message
	roomMentions []event.ID                // nil until they are needed
	roomMessages []event.ID                // likewise
}

// versions has the other events of a message.
type versions struct {
	edit event.ID   // the latest one, if any
	dups []event.ID // copies that a client has sent to other regions
}

// newFinder reads the latest messages, and earlier ones back to since unless that is zero.
func newFinder(l commitlog.LeaderView, chat *state.View, members []string, since time.Time) (*finder, error) {
	f := &finder{
		l:        l,
		chat:     chat,
		read:     make(map[string]event.Cursor, len(members)),
		messages: make(map[event.ID]*event.Event),
		versions: make(map[event.ID]versions),
	}

	readByAll := chat.Head
	for _, user := range members {
		read, err := l.ReadUpTo(chat.ID, user)
		if err != nil {
			return nil, err
		}
		f.read[user] = read
		readByAll = readByAll.Min(read)
	}

	latest, err := latestMessages(f.page, chat.Head, nil, since)
	if err != nil {
		return nil, err
	}
	if f.recent, err = f.load(unreadIDs(latest, readByAll)); err != nil {
		return nil, err
	}
	f.marks, err = l.AllThreadMarks(chat.ID, members, f.recent)
	return f, err
}

// page is a readPage.
func (f *finder) page(upto event.Cursor) ([]*event.Event, bool, error) {
	events, more, err := f.l.Page(f.chat.ID, state.Query{Select: state.AllMessages, Upto: upto, Limit: MaxCount})
	f.hasEarlier = f.hasEarlier || more
	return events, more, err
}

// load returns the messages to which some events belong, with their latest text and mentions. It leaves out deleted
// messages.
func (f *finder) load(ids []event.ID) (messages []*event.Event, err error) {
	for _, id := range ids {
		e, isKnown := f.messages[id]
		if !isKnown {
			if e, err = f.readMessage(id); err != nil {
				return nil, err
			}
			f.messages[id] = e
		}
		if e != nil {
			messages = append(messages, e)
		}
	}
	return messages, nil
}

func (f *finder) readMessage(id event.ID) (*event.Event, error) {
	e, err := f.original(id)
	if err != nil || e == nil || !isStanding(e) {
		return nil, err
	}

	var v versions
	if len(f.chat.Head) > 1 { // a log accepts each idempotency key once
		copies, err := f.l.Copies(e)
		if err != nil {
			return nil, err
		}
		v.dups = copies[1:]
	}

	edit, err := f.l.LatestEditOf(e)
	if edit != nil {
		v.edit = edit.ID()
		e = e.WithEdit(edit)
	}
	f.versions[e.ID()] = v
	return e, err
}

// original returns an event, or the message to which it belongs if it is a dup or an edit. It returns nil if the shard
// lacks that event.
func (f *finder) original(id event.ID) (*event.Event, error) {
	e, err := f.l.Event(f.chat.ID, id)
	for range maxHops {
		if err != nil || e == nil || (e.Kind != event.KindDup && e.Kind != event.KindEdit) {
			break
		}
		e, err = f.l.Event(f.chat.ID, e.Ref)
	}
	return e, err
}

// find returns a member's notification, with the unread messages among the latest ones and those that their notice
// names. That is enough to see what is new, and addEarlier completes it. The notice may be nil.
func (f *finder) find(x *logpb.NotificationSettings, notice *logpb.Notice) (*notification, error) {
	n := &notification{settings: x, chat: f.chat, notice: notice, versions: f.versions}
	n.unread = f.unreadAmong(x, f.recent, f.marks[x.GetUser()])
	if notice == nil || !f.hasEarlier {
		return n, nil
	}
	return n, f.add(n, []event.ID{logpb.ToID(notice.GetLatest()), n.shownID()})
}

// addEarlier adds the unread messages that precede the latest messages, unless the count has reached its limit.
func (f *finder) addEarlier(n *notification) error {
	if !f.hasEarlier || len(n.unread) >= MaxCount {
		return nil
	}

	user := n.settings.GetUser()
	ids, err := f.l.LatestMentions(f.chat.ID, user)
	if err != nil {
		return err
	}
	forRoom, err := f.earlierForRoom(state.NotificationLevel(n.settings, f.chat.ID, f.chat.Kind))
	if err != nil {
		return err
	}
	isRead := func(id event.ID) bool { return covers(f.read[user], id) }
	ids = slices.DeleteFunc(append(ids, forRoom...), isRead)

	replies, err := f.l.UnreadReplies(f.chat.ID, user, f.read[user], 2*MaxCount) // some are among the latest messages
	if err != nil {
		return err
	}
	return f.add(n, append(ids, replies...))
}

// earlierForRoom returns the latest events that may notify all members with a level.
func (f *finder) earlierForRoom(level string) (_ []event.ID, err error) {
	if level != state.NotifyAll {
		if f.roomMentions == nil {
			f.roomMentions, err = f.l.LatestMentions(f.chat.ID, event.MentionRoom)
			f.roomMentions = append([]event.ID{}, f.roomMentions...)
		}
		return f.roomMentions, err
	}

	if f.roomMessages == nil {
		var events []*event.Event
		events, _, err = f.l.Page(f.chat.ID, state.Query{Select: state.RoomMessages, Limit: 2 * MaxCount})
		f.roomMessages = append([]event.ID{}, unreadIDs(events, nil)...)
	}
	return f.roomMessages, err
}

// add adds the messages of some events to a notification, if they notify its user.
func (f *finder) add(n *notification, ids []event.ID) error {
	messages, err := f.load(slices.DeleteFunc(ids, event.ID.IsZero))
	if err != nil {
		return err
	}

	missing := make(map[event.ID]*event.Event)
	for _, e := range messages {
		missing[e.ID()] = e
	}
	for _, e := range n.unread {
		delete(missing, e.ID())
	}
	if len(missing) == 0 {
		return nil
	}

	messages = slices.Collect(maps.Values(missing))
	threads, err := f.l.ThreadMarks(f.chat.ID, n.settings.GetUser(), messages)
	n.unread = append(n.unread, f.unreadAmong(n.settings, messages, threads)...)
	slices.SortFunc(n.unread, compareOrder)
	return err
}

// unreadAmong is unreadBy, except that reading any copy of a message counts.
func (f *finder) unreadAmong(
	x *logpb.NotificationSettings, messages []*event.Event, threads state.ThreadMarks,
) []*event.Event {
	read := f.read[x.GetUser()]
	return slices.DeleteFunc(unreadBy(x, f.chat, messages, read, threads), func(e *event.Event) bool {
		return f.hasReadDup(e, read, threads)
	})
}

func (f *finder) hasReadDup(e *event.Event, read event.Cursor, threads state.ThreadMarks) bool {
	return slices.ContainsFunc(f.versions[e.ID()].dups, func(id event.ID) bool {
		dup := *e
		dup.Origin, dup.Seq = id.Origin, id.Seq
		return threads.HasRead(&dup, read)
	})
}

// hasRead reports whether a member has read a message, which may have been deleted since.
func (f *finder) hasRead(user string, e *event.Event) (bool, error) {
	threads, err := f.l.ThreadMarks(f.chat.ID, user, []*event.Event{e})
	return threads.HasRead(e, f.read[user]) || f.hasReadDup(e, f.read[user], threads), err
}
