package wire

import "github.com/parley-chat/parley/region/event"

// ClientFrame is a frame from a client: a pointer to a struct of this package, such as *Send.
type ClientFrame interface {
	// Type returns the frame's t.
	Type() string
	// RequestID returns the frame's id, or 0 for frames without an answer.
	RequestID() uint64
	appendTo(dst []byte) []byte
}

// Hello opens a session, or renews its token.
type Hello struct {
	ID      uint64
	Token   string
	Device  string
	Cursors []ConvCursor // without duplicates, the latest active first
	// MergeMarks means that the client supports MarkNotice.Others.
	MergeMarks bool
	// RequestsOnly makes a session that answers requests and receives no events, marks or typing notices. It costs the
	// server less, and its user is not shown as online. Regions of earlier versions ignore the field.
	RequestsOnly bool
}

// ConvCursor is the position up to which a client has the events of a conversation.
type ConvCursor struct {
	Conv   event.Conv
	Cursor event.Cursor
}

// Send sends an event to a conversation.
type Send struct {
	ID   uint64
	Conv event.Conv
	Key  string
	Kind string // one of the four kinds that clients can send
	Text string
	Data []byte
	Ref  event.ID
	// Thread is the Thread of the event in Ref. It is needed only if this region does not have that event.
	Thread event.ID
	// Mentions are users of the conversation, or event.MentionRoom, without duplicates.
	Mentions []string
	// Files are the IDs of uploaded files, for a message.
	Files []string
	// Forward is the message whose text and files this one repeats. Its author becomes event.Event.Forwarded.
	Forward Original
}

// Original is a message of any conversation of the user.
type Original struct {
	Conv event.Conv
	Ref  event.ID
}

// OpenFile asks whether the user may download a file of a conversation.
type OpenFile struct {
	ID   uint64
	Conv event.Conv
	File string
}

// History requests a page of events.
type History struct {
	ID     uint64
	Conv   event.Conv
	Before event.ID     // zero if absent
	After  event.Cursor // valid if Onward is set
	Onward bool         // after is present; an empty cursor starts at the oldest event
	Thread event.ID     // only the events of the thread to which this event belongs; zero for all
	Limit  int
}

// List requests the user's conversations, the latest active first.
type List struct {
	ID    uint64
	After event.Conv // the last conversation of the previous page; zero for the first page
	Limit int
}

// Info requests the description of a conversation.
type Info struct {
	ID   uint64
	Conv event.Conv
}

// Create creates a room, or returns the direct conversation with a user.
type Create struct {
	ID      uint64
	Kind    string // event.ConvDM or event.ConvRoom
	Name    string
	Members []string // without duplicates; the sender is always added
	Key     string   // the same user and key always result in the same room; "" for none
	Zone    string   // pins the room to one of Welcome.Zones, for good; "" for none
}

// Members requests the members of a conversation.
type Members struct {
	ID    uint64
	Conv  event.Conv
	After string // the last user of the previous page; "" for the first page
	Limit int
}

// Add adds users to a room.
type Add struct {
	ID    uint64
	Conv  event.Conv
	Users []string // without duplicates
}

// Remove removes users from a room.
type Remove struct {
	ID    uint64
	Conv  event.Conv
	Users []string // without duplicates
}

// Rename changes the name of a room.
type Rename struct {
	ID   uint64
	Conv event.Conv
	Name string // "" removes the name
}

// Topic changes the topic of a room.
type Topic struct {
	ID    uint64
	Conv  event.Conv
	Topic string // "" removes the topic
}

// Pin pins a message, for all members of its conversation.
type Pin struct {
	ID   uint64
	Conv event.Conv
	Ref  event.ID
}

// Unpin reverts Pin.
type Unpin struct {
	ID   uint64
	Conv event.Conv
	Ref  event.ID
}

// ListPins requests the pinned messages of a conversation, the latest pinned first.
type ListPins struct {
	ID    uint64
	Conv  event.Conv
	After event.ID // the last message of the previous page; zero for the first page
	Limit int
}

// Role changes the role of members of a room.
type Role struct {
	ID    uint64
	Conv  event.Conv
	Users []string // without duplicates
	Role  string   // event.RoleOwner or event.RoleMember
}

// Block prevents the other user of a direct conversation from writing there and from seeing this user's presence.
type Block struct {
	ID   uint64
	Conv event.Conv
}

// Unblock reverts Block.
type Unblock struct {
	ID   uint64
	Conv event.Conv
}

// AddBot creates an account for a program. Its token can be limited to conversations, and to reading or writing.
type AddBot struct {
	ID     uint64
	Name   string
	Convs  []event.Conv // the bot is added to them; none for no limit
	Access string       // AccessRead, AccessWrite, or "" for both
	// Adopt is the user name of a bot whose creator has left the rooms in Convs, or "". The new bot takes its place
	// there, with its profile and, unless Access is set, its access.
	Adopt string
}

// ListBots requests the user's bots.
type ListBots struct {
	ID uint64
}

// RemoveBot ends a bot's access, and removes it from its conversations.
type RemoveBot struct {
	ID   uint64
	Name string
}

// The values of AddBot.Access.
const (
	AccessRead  = "read"
	AccessWrite = "write"
)

// Mark reports how far the user has read.
type Mark struct {
	Conv event.Conv
	Upto event.Cursor
}

// Typing reports that the user is typing.
type Typing struct {
	Conv event.Conv
}

// Watch subscribes to the presence of users. The server sends the current presence and each change.
type Watch struct {
	ID    uint64
	Users []string // without duplicates
}

// Unwatch ends the subscription of Watch.
type Unwatch struct {
	ID    uint64
	Users []string // without duplicates
}

// Ping requests a Pong.
type Ping struct {
	ID   uint64
	RTT  map[string]float64 // round-trip times that the client has measured, in milliseconds by region
	Away bool               // the user is not looking at this client
}

// The values of t in client frames.
const (
	TypeHello     = "hello"
	TypeSend      = "send"
	TypeHistory   = "history"
	TypeList      = "list"
	TypeInfo      = "info"
	TypeCreate    = "create"
	TypeMembers   = "members"
	TypeAdd       = "add"
	TypeRemove    = "remove"
	TypeRename    = "rename"
	TypeTopic     = "topic"
	TypePin       = "pin"
	TypeUnpin     = "unpin"
	TypePins      = "pins"
	TypeRole      = "role"
	TypeBlock     = "block"
	TypeUnblock   = "unblock"
	TypeAddBot    = "add_bot"
	TypeListBots  = "list_bots"
	TypeRemoveBot = "remove_bot"
	TypeFile      = "file"
	TypeMark      = "mark"
	TypeTyping    = "typing"
	TypeWatch     = "watch"
	TypeUnwatch   = "unwatch"
	TypePing      = "ping"

	TypeProfile     = "profile"
	TypeUsers       = "users"
	TypeFind        = "find"
	TypeInvite      = "invite"
	TypeInvitations = "invitations"
	TypeUninvite    = "uninvite"
	TypeJoin        = "join"

	TypeSearch = "search"
	TypePush   = "push"
	TypeUnpush = "unpush"
	TypeNotify = "notify"
)

// Type returns "hello".
func (*Hello) Type() string { return TypeHello }

// Type returns "send".
func (*Send) Type() string { return TypeSend }

// Type returns "history".
func (*History) Type() string { return TypeHistory }

// Type returns "list".
func (*List) Type() string { return TypeList }

// Type returns "info".
func (*Info) Type() string { return TypeInfo }

// Type returns "create".
func (*Create) Type() string { return TypeCreate }

// Type returns "members".
func (*Members) Type() string { return TypeMembers }

// Type returns "add".
func (*Add) Type() string { return TypeAdd }

// Type returns "remove".
func (*Remove) Type() string { return TypeRemove }

// Type returns "rename".
func (*Rename) Type() string { return TypeRename }

// Type returns "topic".
func (*Topic) Type() string { return TypeTopic }

// Type returns "pin".
func (*Pin) Type() string { return TypePin }

// Type returns "unpin".
func (*Unpin) Type() string { return TypeUnpin }

// Type returns "pins".
func (*ListPins) Type() string { return TypePins }

// Type returns "role".
func (*Role) Type() string { return TypeRole }

// Type returns "block".
func (*Block) Type() string { return TypeBlock }

// Type returns "unblock".
func (*Unblock) Type() string { return TypeUnblock }

// Type returns "add_bot".
func (*AddBot) Type() string { return TypeAddBot }

// Type returns "list_bots".
func (*ListBots) Type() string { return TypeListBots }

// Type returns "remove_bot".
func (*RemoveBot) Type() string { return TypeRemoveBot }

// Type returns "file".
func (*OpenFile) Type() string { return TypeFile }

// Type returns "mark".
func (*Mark) Type() string { return TypeMark }

// Type returns "typing".
func (*Typing) Type() string { return TypeTyping }

// Type returns "watch".
func (*Watch) Type() string { return TypeWatch }

// Type returns "unwatch".
func (*Unwatch) Type() string { return TypeUnwatch }

// Type returns "ping".
func (*Ping) Type() string { return TypePing }

// RequestID returns the id.
func (f *Hello) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Send) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *History) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *List) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Info) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Create) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Members) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Add) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Remove) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Rename) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Topic) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Pin) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Unpin) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *ListPins) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Role) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Block) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Unblock) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *AddBot) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *ListBots) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *RemoveBot) RequestID() uint64 { return f.ID }

// RequestID returns id.
func (f *OpenFile) RequestID() uint64 { return f.ID }

// RequestID returns 0: there is no answer.
func (*Mark) RequestID() uint64 { return 0 }

// RequestID returns 0: there is no answer.
func (*Typing) RequestID() uint64 { return 0 }

// RequestID returns the id.
func (f *Watch) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Unwatch) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Ping) RequestID() uint64 { return f.ID }
