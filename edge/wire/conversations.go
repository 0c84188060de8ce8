package wire

import (
	"strconv"

	"github.com/parley-chat/parley/region/event"
)

// Frame types, the values of t.
const (
	TypeCreate        = "create"
	TypeInfo          = "info"
	TypeConversation  = "conversation"
	TypeList          = "list"
	TypeConversations = "conversations"
)

// Create creates a room, or returns the direct conversation with a user.
type Create struct {
	ID      uint64
	Kind    string // event.ConvDM or event.ConvRoom
	Name    string
	Members []string // without duplicates; the sender is always added
	Key     string   // the same user and key always result in the same room; "" for none
	Zone    string   // pins the room to one of Welcome.Zones, for good; "" for none
	// Public and Announcement are the first settings of a room: see Configure.
	Public, Announcement bool
	// Encrypted makes it end-to-end encrypted, for good. A room then needs a Key. See Welcome.Encryption.
	Encrypted bool
	// DisplayNames means that a person has typed Members, so they may be display names too.
	DisplayNames bool
}

// Type returns "create".
func (*Create) Type() string { return TypeCreate }

// RequestID returns the id.
func (f *Create) RequestID() uint64 { return f.ID }

func (f *Create) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeCreate)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "kind", f.Kind)
	dst = optStrField(dst, "name", f.Name)
	dst = listField(dst, "members", f.Members, appendString)
	dst = optStrField(dst, "key", f.Key)
	dst = optStrField(dst, "zone", f.Zone)
	dst = optBoolField(dst, "public", f.Public)
	dst = optBoolField(dst, "announcement", f.Announcement)
	dst = optBoolField(dst, "encrypted", f.Encrypted)
	dst = optBoolField(dst, "display_names", f.DisplayNames)
	return append(dst, '}')
}

func (f *Create) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Kind = r.str("kind", anySize)
	f.Name = r.optStr("name", event.MaxName)
	f.Key = r.checked("key", event.CheckKey)
	f.Zone = r.checked("zone", event.CheckZone)
	f.Public = r.boolean("public")
	f.Announcement = r.boolean("announcement")
	f.Encrypted = r.boolean("encrypted")
	f.DisplayNames = r.boolean("display_names")
	switch f.Kind {
	case event.ConvDM:
		f.Members = r.names("members", 1, 2, f.DisplayNames)
		if f.Zone != "" {
			r.fail("zone", CodeBadRequest, "not allowed with kind dm: only rooms can be pinned to a zone")
		}
		if f.Public || f.Announcement {
			r.fail("kind", CodeBadRequest, `"dm" is not allowed with public or announcement: want "room"`)
		}
	case event.ConvRoom:
		f.Members = r.names("members", 0, MaxUsers, f.DisplayNames)
		if f.Encrypted && f.Key == "" {
			r.fail("key", CodeBadRequest, "missing: want a random key, from which an encrypted room gets its ID")
		}
	default:
		r.fail("kind", CodeBadRequest, `%.80q: want "dm" or "room"`, f.Kind)
	}
	return r.err
}

// Info requests the description of a conversation.
type Info struct {
	ID   uint64
	Conv event.Conv
}

// Type returns "info".
func (*Info) Type() string { return TypeInfo }

// RequestID returns the id.
func (f *Info) RequestID() uint64 { return f.ID }

func (f *Info) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeInfo)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	return append(dst, '}')
}

func (f *Info) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	return r.err
}

// Conversation describes a conversation. It answers a create or info, is an item of a list, or announces a
// conversation that is new to the session.
type Conversation struct {
	Re          uint64 // 0 for an announcement
	ID          event.Conv
	Kind        string // event.ConvDM or event.ConvRoom
	Name        string
	Topic       string   // of a room
	Zone        string   // to which the room is pinned; "" for none
	Members     []Member // only for a direct conversation, without roles
	MemberCount int
	Head        event.Cursor // live events continue after it
	Read        event.Cursor // how far this user has read
	Last        *event.Event // for the preview in a list; nil if not sent
	Role        string       // of this user in a room: event.RoleOwner or event.RoleMember; "" if not sent
	Blocked     bool         // this user has blocked the other user of a direct conversation
	Unread      *Unread      // what there is between Read and Head; nil if they are equal, or if not sent

	// LastInRoom is the latest event that the room shows, if Last stays in its thread; nil if it isn't known.
	LastInRoom *event.Event

	RetentionDays int   // for how long messages are kept; 0 for forever, or if not sent
	ExpiredBefore int64 // earlier messages have expired, in Unix milliseconds; 0 for none, or if not sent

	// The settings of a room: see Configure.
	Public, Announcement, Archived bool

	// Encrypted and Direct repeat what ID says. An encrypted direct conversation has the Kind of a room, so that
	// earlier clients keep their plain one.
	Encrypted, Direct bool
}

// Type returns "conversation".
func (*Conversation) Type() string { return TypeConversation }

// Answers returns re, 0 for an announcement.
func (f *Conversation) Answers() uint64 { return f.Re }

func (f *Conversation) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeConversation)
	dst = optIntField(dst, "re", f.Re)
	dst = convField(dst, "id", f.ID)
	dst = strField(dst, "kind", f.Kind)
	dst = strField(dst, "name", f.Name)
	dst = optStrField(dst, "topic", f.Topic)
	dst = optStrField(dst, "zone", f.Zone)
	dst = optBoolField(dst, "public", f.Public)
	dst = optBoolField(dst, "announcement", f.Announcement)
	dst = optBoolField(dst, "archived", f.Archived)
	dst = optBoolField(dst, "encrypted", f.Encrypted)
	dst = optBoolField(dst, "direct", f.Direct)
	if len(f.Members) > 0 {
		dst = listField(dst, "members", f.Members, appendMember)
	}
	dst = intField(dst, "member_count", f.MemberCount)
	dst = cursorField(dst, "head", f.Head)
	dst = cursorField(dst, "read", f.Read)
	dst = optIntField(dst, "retention_days", f.RetentionDays)
	dst = optIntField(dst, "expired_before", f.ExpiredBefore)
	if f.Last != nil {
		dst = AppendEvent(appendName(dst, "last"), f.Last)
	}
	if f.LastInRoom != nil {
		dst = AppendEvent(appendName(dst, "last_in_room"), f.LastInRoom)
	}
	dst = optStrField(dst, "role", f.Role)
	dst = optBoolField(dst, "blocked", f.Blocked)
	if f.Unread != nil {
		dst = appendUnread(appendName(dst, "unread"), f.Unread)
	}
	return append(dst, '}')
}

func (f *Conversation) decode(r reader) *Error {
	f.Re = r.optRe()
	f.ID = r.conv("id")
	f.Kind = r.str("kind", anySize)
	f.Name = r.optStr("name", anySize)
	f.Topic = r.optStr("topic", anySize)
	f.Zone = r.optStr("zone", anySize)
	f.Public = r.boolean("public")
	f.Announcement = r.boolean("announcement")
	f.Archived = r.boolean("archived")
	f.Encrypted = r.boolean("encrypted")
	f.Direct = r.boolean("direct")
	f.Members = objects(&r, "members", (*reader).member)
	f.MemberCount = int(r.number("member_count"))
	f.Head = r.cursor("head")
	f.Read = r.optCursor("read")
	f.RetentionDays = int(r.number("retention_days"))
	f.ExpiredBefore = r.number("expired_before")
	f.Last = object(&r, "last", r.opt("last"), (*reader).event)
	f.LastInRoom = object(&r, "last_in_room", r.opt("last_in_room"), (*reader).event)
	f.Role = r.optStr("role", anySize)
	f.Blocked = r.boolean("blocked")
	f.Unread = optObject(&r, "unread", (*reader).unread)
	return r.err
}

// Unread counts the messages of other users that this user has not read.
type Unread struct {
	Messages int
	Mentions int          // the messages among them that mention the user, or the room
	More     bool         // there are further unread events, which were not counted
	Upto     event.Cursor // counts the events up to here; nil for those up to Head

	// InThreads and MentionsInThreads are the part of Messages and Mentions that stays in threads.
	InThreads, MentionsInThreads int
}

func appendUnread(dst []byte, u *Unread) []byte {
	dst = strconv.AppendInt(append(dst, `{"messages":`...), int64(u.Messages), 10)
	dst = optIntField(dst, "mentions", u.Mentions)
	dst = optBoolField(dst, "more", u.More)
	if len(u.Upto) > 0 {
		dst = cursorField(dst, "upto", u.Upto)
	}
	dst = optIntField(dst, "in_threads", u.InThreads)
	dst = optIntField(dst, "mentions_in_threads", u.MentionsInThreads)
	return append(dst, '}')
}

func (r *reader) unread() Unread {
	return Unread{
		Messages: int(r.number("messages")),
		Mentions: int(r.number("mentions")),
		More:     r.boolean("more"),
		Upto:     r.optCursor("upto"),

		InThreads:         int(r.number("in_threads")),
		MentionsInThreads: int(r.number("mentions_in_threads")),
	}
}

// List requests the user's conversations, the latest active first.
type List struct {
	ID    uint64
	After event.Conv // the last conversation of the previous page; zero for the first page
	Limit int
	// Partial accepts an incomplete list while a part of the region is unavailable. Without it, the request fails then.
	Partial bool
}

// Type returns "list".
func (*List) Type() string { return TypeList }

// RequestID returns the id.
func (f *List) RequestID() uint64 { return f.ID }

func (f *List) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeList)
	dst = intField(dst, "id", f.ID)
	if !f.After.IsZero() {
		dst = convField(dst, "after", f.After)
	}
	dst = optIntField(dst, "limit", f.Limit)
	dst = optBoolField(dst, "partial", f.Partial)
	return append(dst, '}')
}

func (f *List) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.After = r.optConv("after")
	f.Limit = r.limit()
	f.Partial = r.boolean("partial")
	return r.err
}

// Conversations answers a list.
type Conversations struct {
	Re            uint64
	Conversations []*Conversation
	More          bool
	Incomplete    bool // conversations may be missing; only with List.Partial
}

// Type returns "conversations".
func (*Conversations) Type() string { return TypeConversations }

// Answers returns re.
func (f *Conversations) Answers() uint64 { return f.Re }

func (f *Conversations) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeConversations)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "conversations", f.Conversations, appendNested)
	dst = boolField(dst, "more", f.More)
	dst = optBoolField(dst, "incomplete", f.Incomplete)
	return append(dst, '}')
}

func (f *Conversations) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Conversations = objects(&r, "conversations", nested[Conversation])
	f.More = r.boolean("more")
	f.Incomplete = r.boolean("incomplete")
	return r.err
}
