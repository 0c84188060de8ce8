package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeMembers = "members"
	TypeAdd     = "add"
	TypeRemove  = "remove"
	TypeRole    = "role"
	TypeRename  = "rename"
	TypeTopic   = "topic"
)

// Members requests the members of a conversation.
type Members struct {
	ID    uint64
	Conv  event.Conv
	After string // the last user of the previous page; "" for the first page
	Limit int
}

// Type returns "members".
func (*Members) Type() string { return TypeMembers }

// RequestID returns the id.
func (f *Members) RequestID() uint64 { return f.ID }

func (f *Members) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeMembers)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = optStrField(dst, "after", f.After)
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *Members) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.After = r.checked("after", event.CheckUser)
	f.Limit = r.limit()
	return r.err
}

// MembersReply answers a members request.
type MembersReply struct {
	Re      uint64
	Conv    event.Conv
	Members []Member
	More    bool
}

// Type returns "members".
func (*MembersReply) Type() string { return TypeMembers }

// Answers returns re.
func (f *MembersReply) Answers() uint64 { return f.Re }

func (f *MembersReply) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeMembers)
	dst = intField(dst, "re", f.Re)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "members", f.Members, appendMember)
	dst = boolField(dst, "more", f.More)
	return append(dst, '}')
}

func (f *MembersReply) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Conv = r.conv("conv")
	f.Members = objects(&r, "members", (*reader).member)
	f.More = r.boolean("more")
	return r.err
}

// Member is a member of a conversation.
type Member struct {
	User string
	Home string
	Role string // "owner" or "member"; "" in a Conversation
}

func appendMember(dst []byte, m Member) []byte {
	dst = appendString(append(dst, `{"user":`...), m.User)
	dst = strField(dst, "home", m.Home)
	dst = optStrField(dst, "role", m.Role)
	return append(dst, '}')
}

func (r *reader) member() Member {
	return Member{User: r.str("user", anySize), Home: r.optStr("home", anySize), Role: r.optStr("role", anySize)}
}

// Add adds users to a room.
type Add struct {
	ID    uint64
	Conv  event.Conv
	Users []string // without duplicates
	// DisplayNames means that a person has typed Users, so they may be display names too.
	DisplayNames bool
}

// Type returns "add".
func (*Add) Type() string { return TypeAdd }

// RequestID returns the id.
func (f *Add) RequestID() uint64 { return f.ID }

func (f *Add) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeAdd)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "users", f.Users, appendString)
	dst = optBoolField(dst, "display_names", f.DisplayNames)
	return append(dst, '}')
}

func (f *Add) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.DisplayNames = r.boolean("display_names")
	f.Users = r.names("users", 1, MaxUsers, f.DisplayNames)
	return r.err
}

// Remove removes users from a room.
type Remove struct {
	ID    uint64
	Conv  event.Conv
	Users []string // without duplicates
}

// Type returns "remove".
func (*Remove) Type() string { return TypeRemove }

// RequestID returns the id.
func (f *Remove) RequestID() uint64 { return f.ID }

func (f *Remove) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRemove)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "users", f.Users, appendString)
	return append(dst, '}')
}

func (f *Remove) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Users = r.users("users", 1, MaxUsers)
	return r.err
}

// Role changes the role of members of a room.
type Role struct {
	ID    uint64
	Conv  event.Conv
	Users []string // without duplicates
	Role  string   // event.RoleOwner or event.RoleMember
}

// Type returns "role".
func (*Role) Type() string { return TypeRole }

// RequestID returns the id.
func (f *Role) RequestID() uint64 { return f.ID }

func (f *Role) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRole)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "users", f.Users, appendString)
	dst = strField(dst, "role", f.Role)
	return append(dst, '}')
}

func (f *Role) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Users = r.users("users", 1, MaxUsers)
	f.Role = r.str("role", anySize)
	if f.Role != event.RoleOwner && f.Role != event.RoleMember {
		r.fail("role", CodeBadRequest, `%.80q: want "owner" or "member"`, f.Role)
	}
	return r.err
}

// Rename changes the name of a room.
type Rename struct {
	ID   uint64
	Conv event.Conv
	Name string // "" removes the name
}

// Type returns "rename".
func (*Rename) Type() string { return TypeRename }

// RequestID returns the id.
func (f *Rename) RequestID() uint64 { return f.ID }

func (f *Rename) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRename)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "name", f.Name)
	return append(dst, '}')
}

func (f *Rename) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Name = r.str("name", event.MaxName)
	return r.err
}

// Topic changes the topic of a room.
type Topic struct {
	ID    uint64
	Conv  event.Conv
	Topic string // "" removes the topic
}

// Type returns "topic".
func (*Topic) Type() string { return TypeTopic }

// RequestID returns the id.
func (f *Topic) RequestID() uint64 { return f.ID }

func (f *Topic) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeTopic)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "topic", f.Topic)
	return append(dst, '}')
}

func (f *Topic) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Topic = r.str("topic", event.MaxTopic)
	return r.err
}
