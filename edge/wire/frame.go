package wire

// ClientFrame is a frame from a client: a pointer to a struct of this package, such as *Send.
type ClientFrame interface {
	// Type returns the frame's t.
	Type() string
	// RequestID returns the frame's id, or 0 for frames without a response.
	RequestID() uint64
	codec
}

// ServerFrame is a frame from a server: a pointer to a struct of this package, such as *Event or *Error.
type ServerFrame interface {
	// Type returns the frame's t.
	Type() string
	// Answers returns the frame's re: the id of the request that it answers, or 0.
	Answers() uint64
	codec
}

// codec converts a frame to and from JSON.
type codec interface {
	// appendTo appends the frame as a JSON object.
	appendTo(dst []byte) []byte
	// decode sets and validates the fields of an empty frame, and returns r.err. It takes the reader by value because a
	// pointer that is passed through an interface would cost an allocation for each frame.
	decode(r reader) *Error
}

// clientTypes lists the frames that clients send, by their t.
var clientTypes = map[string]func() ClientFrame{
	TypeActivity:    func() ClientFrame { return new(ListActivity) },
	TypeAdd:         func() ClientFrame { return new(Add) },
	TypeAddBot:      func() ClientFrame { return new(AddBot) },
	TypeAddRecords:  func() ClientFrame { return new(AddRecords) },
	TypeBan:         func() ClientFrame { return new(Ban) },
	TypeBans:        func() ClientFrame { return new(ListBans) },
	TypeBlock:       func() ClientFrame { return new(Block) },
	TypeCall:        func() ClientFrame { return new(ReportCall) },
	TypeConfigure:   func() ClientFrame { return new(Configure) },
	TypeCreate:      func() ClientFrame { return new(Create) },
	TypeDeleteRoom:  func() ClientFrame { return new(DeleteRoom) },
	TypeFile:        func() ClientFrame { return new(OpenFile) },
	TypeFind:        func() ClientFrame { return new(Find) },
	TypeHello:       func() ClientFrame { return new(Hello) },
	TypeHistory:     func() ClientFrame { return new(History) },
	TypeICE:         func() ClientFrame { return new(GetICE) },
	TypeInfo:        func() ClientFrame { return new(Info) },
	TypeInvitations: func() ClientFrame { return new(ListInvitations) },
	TypeInvite:      func() ClientFrame { return new(Invite) },
	TypeJoin:        func() ClientFrame { return new(Join) },
	TypeJoinRoom:    func() ClientFrame { return new(JoinRoom) },
	TypeList:        func() ClientFrame { return new(List) },
	TypeListBots:    func() ClientFrame { return new(ListBots) },
	TypeMark:        func() ClientFrame { return new(Mark) },
	TypeMembers:     func() ClientFrame { return new(Members) },
	TypeNotify:      func() ClientFrame { return new(Notify) },
	TypePin:         func() ClientFrame { return new(Pin) },
	TypePing:        func() ClientFrame { return new(Ping) },
	TypePins:        func() ClientFrame { return new(ListPins) },
	TypeProfile:     func() ClientFrame { return new(SetProfile) },
	TypePush:        func() ClientFrame { return new(Push) },
	TypeRecords:     func() ClientFrame { return new(GetRecords) },
	TypeRemove:      func() ClientFrame { return new(Remove) },
	TypeRoomBots:    func() ClientFrame { return new(RoomBots) },
	TypeRevokeBot:   func() ClientFrame { return new(RevokeBot) },
	TypeRemoveBot:   func() ClientFrame { return new(RemoveBot) },
	TypeRenewBot:    func() ClientFrame { return new(RenewBot) },
	TypeRename:      func() ClientFrame { return new(Rename) },
	TypeReport:      func() ClientFrame { return new(Report) },
	TypeRole:        func() ClientFrame { return new(Role) },
	TypeRooms:       func() ClientFrame { return new(ListRooms) },
	TypeSearch:      func() ClientFrame { return new(Search) },
	TypeSend:        func() ClientFrame { return new(Send) },
	TypeSignal:      func() ClientFrame { return new(Signal) },
	TypeThread:      func() ClientFrame { return new(UpdateThread) },
	TypeThreads:     func() ClientFrame { return new(ListThreads) },
	TypeTopic:       func() ClientFrame { return new(Topic) },
	TypeTyping:      func() ClientFrame { return new(Typing) },
	TypeUnban:       func() ClientFrame { return new(Unban) },
	TypeUnblock:     func() ClientFrame { return new(Unblock) },
	TypeUninvite:    func() ClientFrame { return new(Uninvite) },
	TypeUnpin:       func() ClientFrame { return new(Unpin) },
	TypeUnpush:      func() ClientFrame { return new(Unpush) },
	TypeUnwatch:     func() ClientFrame { return new(Unwatch) },
	TypeUsers:       func() ClientFrame { return new(GetProfiles) },
	TypeWatch:       func() ClientFrame { return new(Watch) },
}

// serverTypes lists the frames that servers send, by their t.
var serverTypes = map[string]func() ServerFrame{
	TypeActivity:      func() ServerFrame { return new(Activity) },
	TypeBans:          func() ServerFrame { return new(Bans) },
	TypeBot:           func() ServerFrame { return new(Bot) },
	TypeBots:          func() ServerFrame { return new(Bots) },
	TypeConversation:  func() ServerFrame { return new(Conversation) },
	TypeConversations: func() ServerFrame { return new(Conversations) },
	TypeError:         func() ServerFrame { return new(Error) },
	TypeEvent:         func() ServerFrame { return new(Event) },
	TypeFound:         func() ServerFrame { return new(Found) },
	TypeGap:           func() ServerFrame { return new(Gap) },
	TypeGoaway:        func() ServerFrame { return new(Goaway) },
	TypeICE:           func() ServerFrame { return new(ICE) },
	TypeInvitation:    func() ServerFrame { return new(Invitation) },
	TypeInvitations:   func() ServerFrame { return new(Invitations) },
	TypeMark:          func() ServerFrame { return new(MarkNotice) },
	TypeMembers:       func() ServerFrame { return new(MembersReply) },
	TypeNotify:        func() ServerFrame { return new(Notifications) },
	TypeOK:            func() ServerFrame { return new(OK) },
	TypeOutage:        func() ServerFrame { return new(Outage) },
	TypePage:          func() ServerFrame { return new(Page) },
	TypePong:          func() ServerFrame { return new(Pong) },
	TypePresence:      func() ServerFrame { return new(Presence) },
	TypeProfile:       func() ServerFrame { return new(Profile) },
	TypeProfiles:      func() ServerFrame { return new(Profiles) },
	TypeRecords:       func() ServerFrame { return new(Records) },
	TypeRooms:         func() ServerFrame { return new(Rooms) },
	TypeSent:          func() ServerFrame { return new(Sent) },
	TypeSignal:        func() ServerFrame { return new(SignalNotice) },
	TypeThread:        func() ServerFrame { return new(Thread) },
	TypeThreadMark:    func() ServerFrame { return new(ThreadMark) },
	TypeThreads:       func() ServerFrame { return new(Threads) },
	TypeTyping:        func() ServerFrame { return new(TypingNotice) },
	TypeWelcome:       func() ServerFrame { return new(Welcome) },

	TypeRecordsChanged: func() ServerFrame { return new(RecordsChanged) },
}

// AppendClient appends the message of a client's frame.
func AppendClient(dst []byte, f ClientFrame) []byte { return f.appendTo(dst) }

// AppendServer appends the message of a server's frame.
func AppendServer(dst []byte, f ServerFrame) []byte { return f.appendTo(dst) }

// DecodeClient decodes a frame from a client. Its errors are ErrNotUTF8 and *Error, with Re and Conv if the frame's id
// and conv are valid.
func DecodeClient(msg []byte) (ClientFrame, error) {
	fields, err := readObject(msg)
	if err != nil {
		return nil, err
	}
	r := reader{fields: fields, msg: msg}
	t := r.frameType()
	if newFrame, ok := clientTypes[t]; ok {
		f := newFrame()
		if r.err = f.decode(r); r.err == nil {
			return f, nil
		}
	} else {
		r.fail("t", CodeUnsupported, "unknown frame type %.80q", t)
	}
	about := reader{fields: fields} // reads the request and the conversation that the error is about
	r.err.Re = about.positive("id")
	about.err = nil
	r.err.Conv = about.conv("conv")
	return nil, r.err
}

// DecodeServer decodes a frame from a server. It checks the format of the fields, but not limits that a later version
// may raise, and accepts unknown kinds, codes and roles. Its errors are ErrNotUTF8 and *Error.
func DecodeServer(msg []byte) (ServerFrame, error) {
	fields, err := readObject(msg)
	if err != nil {
		return nil, err
	}
	r := reader{fields: fields}
	t := r.frameType()
	var f ServerFrame
	if newFrame, ok := serverTypes[t]; ok {
		f = newFrame()
	} else {
		f = &Unknown{T: t}
	}
	if err := f.decode(r); err != nil {
		return nil, err
	}
	return f, nil
}

// Unknown is a frame whose type this version does not know. Clients ignore it.
type Unknown struct {
	T  string
	Re uint64
}

// Type returns what the server sent.
func (f *Unknown) Type() string { return f.T }

// Answers returns re, 0 where it had none.
func (f *Unknown) Answers() uint64 { return f.Re }

func (f *Unknown) appendTo(dst []byte) []byte {
	dst = append(dst, `{"t":`...)
	dst = appendString(dst, f.T)
	dst = optIntField(dst, "re", f.Re)
	return append(dst, '}')
}

func (f *Unknown) decode(r reader) *Error {
	f.Re = r.optRe()
	return r.err
}
