package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeRooms    = "rooms"
	TypeJoinRoom = "join_room"
)

const (
	maxRoomQuery  = 200  // bytes
	maxRoomCursor = 8192 // two names, which Unicode normalization can make 11 times as long
)

// ListRooms requests a page of the public rooms of all regions, sorted by name.
type ListRooms struct {
	ID    uint64
	Query string // words that must all occur in the name or topic; "" for all rooms
	After string // Rooms.Next of the previous page; "" for the first page
	Limit int
}

// Type returns "rooms".
func (*ListRooms) Type() string { return TypeRooms }

// RequestID returns the id.
func (f *ListRooms) RequestID() uint64 { return f.ID }

func (f *ListRooms) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRooms)
	dst = intField(dst, "id", f.ID)
	dst = optStrField(dst, "query", f.Query)
	dst = optStrField(dst, "after", f.After)
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *ListRooms) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Query = r.optStr("query", maxRoomQuery)
	f.After = r.optStr("after", maxRoomCursor)
	f.Limit = r.limit()
	return r.err
}

// Rooms answers a ListRooms.
type Rooms struct {
	Re          uint64
	Rooms       []Room
	Next        string   // ListRooms.After for the next page; "" on the last one
	Unreachable []string // regions that did not answer, and whose rooms may be missing
}

// Type returns "rooms".
func (*Rooms) Type() string { return TypeRooms }

// Answers returns re.
func (f *Rooms) Answers() uint64 { return f.Re }

func (f *Rooms) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRooms)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "rooms", f.Rooms, appendRoom)
	dst = optStrField(dst, "next", f.Next)
	if len(f.Unreachable) > 0 {
		dst = listField(dst, "unreachable", f.Unreachable, appendString)
	}
	return append(dst, '}')
}

func (f *Rooms) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Rooms = objects(&r, "rooms", (*reader).room)
	f.Next = r.optStr("next", anySize)
	f.Unreachable = r.strings("unreachable")
	return r.err
}

// Room describes a public room to users who may join it.
type Room struct {
	ID           event.Conv
	Name         string
	Topic        string
	Zone         string // to which the room is pinned; "" for none
	MemberCount  int
	Announcement bool // only owners can post
	Joined       bool // this user is a member
}

func appendRoom(dst []byte, room Room) []byte {
	dst = appendConv(append(dst, `{"id":`...), room.ID)
	dst = strField(dst, "name", room.Name)
	dst = optStrField(dst, "topic", room.Topic)
	dst = optStrField(dst, "zone", room.Zone)
	dst = intField(dst, "member_count", room.MemberCount)
	dst = optBoolField(dst, "announcement", room.Announcement)
	dst = optBoolField(dst, "joined", room.Joined)
	return append(dst, '}')
}

func (r *reader) room() Room {
	return Room{
		ID:           r.conv("id"),
		Name:         r.optStr("name", anySize),
		Topic:        r.optStr("topic", anySize),
		Zone:         r.optStr("zone", anySize),
		MemberCount:  int(r.number("member_count")),
		Announcement: r.boolean("announcement"),
		Joined:       r.boolean("joined"),
	}
}

// JoinRoom adds the user to a public room. The response is a Conversation.
type JoinRoom struct {
	ID   uint64
	Conv event.Conv
}

// Type returns "join_room".
func (*JoinRoom) Type() string { return TypeJoinRoom }

// RequestID returns the id.
func (f *JoinRoom) RequestID() uint64 { return f.ID }

func (f *JoinRoom) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeJoinRoom)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	return append(dst, '}')
}

func (f *JoinRoom) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	return r.err
}
