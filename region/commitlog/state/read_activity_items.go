package state

import (
	"cmp"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// activityConversation turns the events of a conversation into items of a member's activity.
type activityConversation struct {
	Reader

	c             *conversation
	user          string
	blocked       []string // whom the user blocks
	isUnreadOnly  bool
	read          event.Cursor
	expiredBefore int64
}

// activityConversation loads a conversation for an activity query. It returns nil for a direct conversation that the
// user has left, or in which they block the other user.
func (r Reader) activityConversation(conv event.Conv, q *logpb.ActivityQuery) (*activityConversation, error) {
	c, err := r.conversation(conv)
	if err != nil || c == nil {
		return nil, err
	}

	mark, err := r.readMark(conv, q.GetUser())
	if err != nil || mark.GetDmSettings().GetBlocks() {
		return nil, err
	}
	if isHidden, err := r.isStillHidden(c, mark); err != nil || isHidden {
		return nil, err
	}

	v := &View{}
	err = r.addRetention(v, c)
	return &activityConversation{
		Reader:        r,
		c:             c,
		user:          q.GetUser(),
		blocked:       q.GetBlocked(),
		isUnreadOnly:  q.GetUnread(),
		read:          logpb.ToCursor(mark.GetUpto()),
		expiredBefore: v.ExpiredBefore,
	}, err
}

// isShown reports whether an event exists, and is neither deleted nor gone.
func (in *activityConversation) isShown(e *event.Event) bool {
	if e == nil || e.IsDeleted() {
		return false
	}
	isGone, err := in.isGone(e, in.expiredBefore)
	return !isGone && err == nil
}

// ignores reports whether a sender's events are excluded from the activity, because the sender is the user or is
// silenced by a block.
func (in *activityConversation) ignores(sender string) (bool, error) {
	if sender == in.user || slices.Contains(in.blocked, sender) {
		return true, nil
	}
	creator, err := in.CreatorOf(sender)
	return creator != "" && slices.Contains(in.blocked, creator), err
}

// latestReply returns the latest reply in a thread whose sender isn't ignored, or nil.
func (in *activityConversation) latestReply(root event.ID) (latest *event.Event, err error) {
	th, err := in.findThread(in.c.id, root)
	if err != nil {
		return nil, err
	}

	var senderErr error
	err = in.eachReply(in.c, th, Query{}, func(e *event.Event) bool {
		var isIgnored bool
		isIgnored, senderErr = in.ignores(e.From)
		if !isIgnored {
			latest = e
		}
		return latest == nil && senderErr == nil
	})
	return latest, cmp.Or(err, senderErr)
}

// item returns the activity item for a candidate, or nil if the candidate doesn't qualify for this user and query.
func (in *activityConversation) item(kind string, position []byte) (item *logpb.ActivityItem, err error) {
	id, err := decodeID(position, positionBytes)
	if err != nil {
		return nil, err
	}
	cause, err := in.Event(in.c.id, id)
	e := cause
	if cause != nil && cause.Kind == event.KindEdit {
		e, err = in.originalOf(in.c.id, cause.Ref)
	}
	if err != nil || !in.isShown(cause) || !in.isShown(e) {
		return nil, err
	}
	if isIgnored, err := in.ignores(e.From); err != nil || isIgnored {
		return nil, err
	}

	unread, err := in.unreadOf(kind, e)
	if err != nil || (unread == 0 && in.isUnreadOnly) {
		return nil, err
	}

	parentID := e.Root()
	if kind == activityReaction {
		parentID = e.Ref
	}
	parent, err := in.message(parentID)
	if err != nil || (kind == activityReaction && (parent == nil || parent.From != in.user)) {
		return nil, err
	}

	edit, err := in.LatestEdit(in.c.id, e.ID())
	if err != nil || (kind == activityMention && !in.isMentionedBy(cause, e, edit)) {
		return nil, err
	}

	item = &logpb.ActivityItem{Kind: kind, Position: position, Ts: cause.Stamp.TS, Unread: unread}
	item.Event = logpb.FromEvent(e)
	item.Edit = optionalEvent(edit)
	if parent != nil {
		edit, err = in.LatestEdit(in.c.id, parent.ID())
		item.Parent = logpb.FromEvent(parent)
		item.ParentEdit = optionalEvent(edit)
	}
	return item, err
}

func optionalEvent(e *event.Event) *logpb.Event {
	if e == nil {
		return nil
	}
	return logpb.FromEvent(e)
}

// message returns the message with an ID, or nil if it isn't shown.
func (in *activityConversation) message(id event.ID) (*event.Event, error) {
	e, err := in.originalOf(in.c.id, id)
	if !in.isShown(e) || e.Kind != event.KindMessage {
		return nil, err
	}
	return e, err
}

// isMentionedBy reports whether the latest text of a message mentions the user, and cause is the event that represents
// the mention: the message itself if it contained the mention from the start, and otherwise its latest edit.
func (in *activityConversation) isMentionedBy(cause, message, edit *event.Event) bool {
	mentions := func(e *event.Event) bool {
		return slices.Contains(e.Mentions, in.user) ||
			(!message.InThread && slices.Contains(e.Mentions, event.MentionRoom))
	}

	latest := cmp.Or(edit, message)
	if mentions(message) {
		edit = message
	}
	return message.Kind == event.KindMessage && mentions(latest) && cause.ID() == edit.ID()
}

// unreadOf returns the number of unread replies in e's thread if kind is activityReply. For the other kinds, it returns
// 1 if e is unread.
func (in *activityConversation) unreadOf(kind string, e *event.Event) (uint32, error) {
	if kind == activityReply {
		th, err := in.findThread(in.c.id, e.Root())
		if err != nil {
			return 0, err
		}
		v, err := in.threadFor(in.c, th, in.user)
		return v.GetUnread(), err
	}

	if ThreadMarks(nil).HasRead(e, in.read) { // the common case
		return 0, nil
	}

	marks, err := in.ThreadMarks(in.c.id, in.user, []*event.Event{e})
	if err != nil || marks.HasRead(e, in.read) {
		return 0, err
	}
	if len(marks) == 0 && in.read.Get(e.Origin) >= e.Seq {
		return 0, nil // the thread's mark was evicted by newer marks, or the user joined after the event
	}
	return 1, nil
}
