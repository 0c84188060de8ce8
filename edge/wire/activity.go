package wire

import "github.com/parley-chat/parley/region/event"

// TypeActivity is the frame type, the value of t.
const TypeActivity = "activity"

// The values of ActivityItem.Kind.
const (
	ActivityMention  = "mention"
	ActivityReply    = "reply"
	ActivityReaction = "reaction"
)

// maxActivityAfter is the maximum size of ListActivity.After, in bytes.
const maxActivityAfter = 128

// ListActivity requests a page of the user's mentions, thread replies and reactions, the latest first.
type ListActivity struct {
	ID     uint64
	Kind   string // only items of this kind; "" for all
	Unread bool   // only unread items
	After  string // Activity.Next of the previous page; "" for the first page
	Limit  int
}

// Type returns "activity".
func (*ListActivity) Type() string { return TypeActivity }

// RequestID returns the id.
func (f *ListActivity) RequestID() uint64 { return f.ID }

func (f *ListActivity) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeActivity)
	dst = intField(dst, "id", f.ID)
	dst = optStrField(dst, "kind", f.Kind)
	dst = optBoolField(dst, "unread", f.Unread)
	dst = optStrField(dst, "after", f.After)
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *ListActivity) decode(r reader) *Error {
	f.ID = r.positive("id")
	if r.opt("kind") != nil {
		switch f.Kind = r.str("kind", anySize); f.Kind {
		case ActivityMention, ActivityReply, ActivityReaction:
		default:
			r.fail("kind", CodeBadRequest, `%.80q: want "mention", "reply" or "reaction"`, f.Kind)
		}
	}
	f.Unread = r.boolean("unread")
	f.After = r.optStr("after", maxActivityAfter)
	f.Limit = r.limit()
	return r.err
}

// Activity answers a ListActivity.
type Activity struct {
	Re    uint64
	Items []ActivityItem
	Next  string // ListActivity.After for the next page; "" on the last one. Other pages may be short, or empty
	// Incomplete means that items may be missing: a part of the region or its database is down, or earlier messages are
	// still being copied or indexed.
	Incomplete bool
}

// Type returns "activity".
func (*Activity) Type() string { return TypeActivity }

// Answers returns re.
func (f *Activity) Answers() uint64 { return f.Re }

func (f *Activity) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeActivity)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "items", f.Items, appendActivityItem)
	dst = optStrField(dst, "next", f.Next)
	dst = optBoolField(dst, "incomplete", f.Incomplete)
	return append(dst, '}')
}

func (f *Activity) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Items = objects(&r, "items", (*reader).activityItem)
	f.Next = r.optStr("next", anySize)
	f.Incomplete = r.boolean("incomplete")
	return r.err
}

// ActivityItem is a mention of the user, the latest reply in a thread that they follow, or a reaction to their message.
// Its messages have their latest text.
type ActivityItem struct {
	Kind  string
	TS    int64 // when it happened, in Unix milliseconds: the time of Event, or of the edit that added a mention
	Event *event.Event
	// Parent is the message that a reaction is to, or the first message of a reply's thread. It is nil if there is none,
	// or if that first message is deleted or stored in another region.
	Parent *event.Event
	Unread int // the unread replies of a thread; for the other kinds, 1 if Event is unread
}

func appendActivityItem(dst []byte, item ActivityItem) []byte {
	dst = appendString(append(dst, `{"kind":`...), item.Kind)
	dst = intField(dst, "ts", item.TS)
	dst = AppendEvent(appendName(dst, "event"), item.Event)
	if item.Parent != nil {
		dst = AppendEvent(appendName(dst, "parent"), item.Parent)
	}
	dst = optIntField(dst, "unread", item.Unread)
	return append(dst, '}')
}

func (r *reader) activityItem() ActivityItem {
	item := ActivityItem{
		Kind:   r.str("kind", anySize),
		TS:     r.number("ts"),
		Event:  object(r, "event", r.need("event"), (*reader).event),
		Unread: int(r.number("unread")),
	}
	if parent := r.opt("parent"); parent != nil {
		item.Parent = object(r, "parent", parent, (*reader).event)
	}
	return item
}

// FitActivity returns as many of the first items as fit into PageBytes, but at least one of a non-empty list.
func FitActivity(items []ActivityItem) []ActivityItem {
	size := pageFrame + maxActivityAfter
	var one []byte
	for i, item := range items {
		one = appendActivityItem(one[:0], item)
		if size += len(one) + 1; size > PageBytes && i > 0 {
			return items[:i]
		}
	}
	return items
}
