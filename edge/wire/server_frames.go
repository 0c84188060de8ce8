package wire

import "github.com/parley-chat/parley/region/event"

// ServerFrame is a frame from a server: a pointer to a struct of this package, such as *Event or *Error.
type ServerFrame interface {
	// Type returns the frame's t.
	Type() string
	// Answers returns the frame's re: the id of the request that it answers, or 0.
	Answers() uint64
	appendTo(dst []byte) []byte
}

// Limits are the limits of the node.
type Limits struct {
	FrameBytes     int
	TextBytes      int
	DataBytes      int
	SendsPerSecond int
	SendBurst      int
	FileBytes      int64 // size of a file; 0 if the server takes none
}

// Place is a region and its URL.
type Place struct {
	Name string
	URL  string
}

// Welcome answers a hello.
type Welcome struct {
	Re            uint64
	User          string
	Session       string
	Region        string
	Home          string // the user's home region
	Node          string
	HeartbeatMS   int64
	Conversations []*Conversation // the 200 latest active ones
	More          bool
	Limits        Limits
	Better        *Place   // a region that is closer to the client, or nil
	PushKey       string   // the server's public key for Web Push, in base64url; "" without notifications
	Zones         []string // those to which this user can pin a new room
}

// Conversations answers a list.
type Conversations struct {
	Re            uint64
	Conversations []*Conversation
	More          bool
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
}

// Unread counts the messages of other users that this user has not read.
type Unread struct {
	Messages int
	Mentions int          // the messages among them that mention the user, or the room
	More     bool         // there are further unread events, which were not counted
	Upto     event.Cursor // counts the events up to here; nil for those up to Head
}

// Member is a member of a conversation.
type Member struct {
	User string
	Home string
	Role string // "owner" or "member"; "" in a Conversation
}

// MembersReply answers a members request.
type MembersReply struct {
	Re      uint64
	Conv    event.Conv
	Members []Member
	More    bool
}

// Bot describes a bot. It answers an add_bot, or is an item of Bots.
type Bot struct {
	Re      uint64 // 0 within Bots
	Name    string
	User    string       // the bot's user name: that of its creator, a colon and Name
	Token   string       // only in the answer to an add_bot
	Convs   []event.Conv // to which the token is limited
	Access  string       // AccessRead, AccessWrite, or "" for both
	Created int64        // Unix milliseconds
}

// Bots answers a list_bots.
type Bots struct {
	Re   uint64
	Bots []*Bot
}

// Event carries an event.
type Event struct {
	Event *event.Event
}

// Sent confirms that a majority of the voters in the event's region has stored the event on disk.
type Sent struct {
	Re    uint64
	Conv  event.Conv
	ID    event.ID
	Stamp event.Stamp
	Dup   bool // the key was used before, and this is the earlier event
}

// Page answers a history request. Events are in the order of event.Order.
type Page struct {
	Re     uint64
	Conv   event.Conv
	Events []*event.Event
	More   bool
	// Replies has the number of replies to the events that have any.
	Replies map[event.ID]int
}

// Gap means that the client has missed too many events for a replay. Live events continue after Head.
type Gap struct {
	Conv event.Conv
	Head event.Cursor
}

// MarkNotice reports how far a member has read.
type MarkNotice struct {
	Conv event.Conv
	From string
	Upto event.Cursor
	// Others are the read marks of further members. Only clients that have set Hello.MergeMarks receive them.
	Others []MemberMark
	// DMSettings is sent only to the devices of From, for a direct conversation that this user has left or blocked at
	// some time. Otherwise it is nil.
	DMSettings *DMSettings
}

// DMSettings contains the user's own settings of a direct conversation.
type DMSettings struct {
	Left    bool // the conversation is not listed until there is a new event
	Blocked bool // the user has blocked the other user
}

// MemberMark is how far a member has read.
type MemberMark struct {
	From string
	Upto event.Cursor
}

// TypingNotice reports that a user is typing.
type TypingNotice struct {
	Conv event.Conv
	From string
}

// Values of Presence.Status.
const (
	Online  = "online"
	Away    = "away"
	Offline = "offline"
)

// Presence is the presence of a user.
type Presence struct {
	User   string
	Status string // Online, Away or Offline
	Since  int64  // Unix milliseconds
	// Unreachable means that the presence is unknown, because the user's home region is not reachable. Status is then
	// Offline.
	Unreachable bool
}

// Pong answers a ping.
type Pong struct {
	Re  uint64
	Now int64 // Unix milliseconds; 0 if not sent
}

// OK confirms a request that has no other result.
type OK struct {
	Re  uint64
	Now int64 // Unix milliseconds; 0 if not sent
}

// Goaway announces that the server ends the connection, for example because the node stops or the user has moved. The client
// connects again after RetryMS.
type Goaway struct {
	Reason  string
	RetryMS int64
	Regions []Place // regions to which the client can connect
}

// Unknown is a frame whose type this version does not know. Clients ignore it.
type Unknown struct {
	T  string
	Re uint64
}

// The values of t in server frames that client frames do not use.
const (
	TypeWelcome       = "welcome"
	TypeConversations = "conversations"
	TypeConversation  = "conversation"
	TypeBot           = "bot"
	TypeBots          = "bots"
	TypeEvent         = "event"
	TypeSent          = "sent"
	TypePage          = "page"
	TypeGap           = "gap"
	TypePresence      = "presence"
	TypePong          = "pong"
	TypeOK            = "ok"
	TypeError         = "error"
	TypeGoaway        = "goaway"
	TypeProfiles      = "profiles"
	TypeInvitation    = "invitation"
	TypeFound         = "found"
)

// Type returns "welcome".
func (*Welcome) Type() string { return TypeWelcome }

// Type returns "conversations".
func (*Conversations) Type() string { return TypeConversations }

// Type returns "conversation".
func (*Conversation) Type() string { return TypeConversation }

// Type returns "members".
func (*MembersReply) Type() string { return TypeMembers }

// Type returns "bot".
func (*Bot) Type() string { return TypeBot }

// Type returns "bots".
func (*Bots) Type() string { return TypeBots }

// Type returns "event".
func (*Event) Type() string { return TypeEvent }

// Type returns "sent".
func (*Sent) Type() string { return TypeSent }

// Type returns "page".
func (*Page) Type() string { return TypePage }

// Type returns "gap".
func (*Gap) Type() string { return TypeGap }

// Type returns "mark".
func (*MarkNotice) Type() string { return TypeMark }

// Type returns "typing".
func (*TypingNotice) Type() string { return TypeTyping }

// Type returns "presence".
func (*Presence) Type() string { return TypePresence }

// Type returns "pong".
func (*Pong) Type() string { return TypePong }

// Type returns "ok".
func (*OK) Type() string { return TypeOK }

// Type returns "error".
func (*Error) Type() string { return TypeError }

// Type returns "goaway".
func (*Goaway) Type() string { return TypeGoaway }

// Type returns what the server sent.
func (f *Unknown) Type() string { return f.T }

// Answers returns re.
func (f *Welcome) Answers() uint64 { return f.Re }

// Answers returns re.
func (f *Conversations) Answers() uint64 { return f.Re }

// Answers returns re, 0 for an announcement.
func (f *Conversation) Answers() uint64 { return f.Re }

// Answers returns re.
func (f *MembersReply) Answers() uint64 { return f.Re }

// Answers returns 0.
func (*Event) Answers() uint64 { return 0 }

// Answers returns re.
func (f *Sent) Answers() uint64 { return f.Re }

// Answers returns re.
func (f *Page) Answers() uint64 { return f.Re }

// Answers returns 0.
func (*Gap) Answers() uint64 { return 0 }

// Answers returns 0.
func (*MarkNotice) Answers() uint64 { return 0 }

// Answers returns 0.
func (*TypingNotice) Answers() uint64 { return 0 }

// Answers returns 0: a watch is answered with an OK, before the presence of each user.
func (*Presence) Answers() uint64 { return 0 }

// Answers returns re.
func (f *Pong) Answers() uint64 { return f.Re }

// Answers returns re.
func (f *OK) Answers() uint64 { return f.Re }

// Answers returns re, 0 where the error answers no request.
func (e *Error) Answers() uint64 { return e.Re }

// Answers returns 0.
func (*Goaway) Answers() uint64 { return 0 }

// Answers returns re, 0 where it had none.
func (f *Unknown) Answers() uint64 { return f.Re }

// Answers returns re.
func (f *Bot) Answers() uint64 { return f.Re }

// Answers returns re.
func (f *Bots) Answers() uint64 { return f.Re }
