package wire

import "github.com/parley-chat/parley/region/event"

// DecodeServer decodes a frame from a server. It checks the format of the fields, but not limits that a later version
// may raise, and accepts unknown kinds, codes and roles. Its errors are ErrNotUTF8 and *Error.
func DecodeServer(msg []byte) (ServerFrame, error) {
	fields, err := readObject(msg)
	if err != nil {
		return nil, err
	}
	r := reader{fields: fields}
	f := r.serverFrame()
	if r.err != nil {
		return nil, r.err
	}
	return f, nil
}

func (r *reader) serverFrame() ServerFrame {
	switch t := r.frameType(); t {
	case TypeEvent:
		return &Event{Event: r.event()}
	case TypeSent:
		return &Sent{Re: r.positive("re"), Conv: r.conv("conv"), ID: r.ownID(), Stamp: r.stamp(), Dup: r.boolean("dup")}
	case TypePage:
		return r.page()
	case TypeWelcome:
		return r.welcome()
	case TypeConversations:
		return &Conversations{Re: r.positive("re"), Conversations: objects(r, "conversations", (*reader).conversation), More: r.boolean("more")}
	case TypeConversation:
		return r.conversation()
	case TypeMembers:
		return &MembersReply{Re: r.positive("re"), Conv: r.conv("conv"), Members: objects(r, "members", (*reader).member), More: r.boolean("more")}
	case TypeBot:
		return r.bot()
	case TypeBots:
		return &Bots{Re: r.positive("re"), Bots: objects(r, "bots", (*reader).bot)}
	case TypeProfile:
		p := r.profile()
		return &p
	case TypeProfiles:
		return &Profiles{Re: r.positive("re"), Users: objects(r, "users", (*reader).profile)}
	case TypeInvitation:
		return r.invitation()
	case TypeInvitations:
		return &Invitations{Re: r.positive("re"), Invitations: objects(r, "invitations", (*reader).invitation), Unreachable: r.strings("unreachable")}
	case TypeFound:
		return r.found()
	case TypeNotify:
		return r.notifications()
	case TypeGap:
		return &Gap{Conv: r.conv("conv"), Head: r.cursor("head")}
	case TypeMark:
		return r.markNotice()
	case TypeTyping:
		return &TypingNotice{Conv: r.conv("conv"), From: r.str("from", anySize)}
	case TypePresence:
		return &Presence{User: r.str("user", anySize), Status: r.str("status", anySize), Since: r.number("since"), Unreachable: r.boolean("unreachable")}
	case TypePong:
		return &Pong{Re: r.positive("re"), Now: r.number("now")}
	case TypeOK:
		return &OK{Re: r.positive("re"), Now: r.number("now")}
	case TypeError:
		return &Error{Re: r.optRe(), Conv: r.optConv("conv"), Code: r.str("code", anySize),
			Message: r.optStr("message", anySize), RetryMS: r.number("retry_ms")}
	case TypeGoaway:
		return &Goaway{Reason: r.optStr("reason", anySize), RetryMS: r.number("retry_ms"), Regions: objects(r, "regions", (*reader).place)}
	default:
		return &Unknown{T: t, Re: r.optRe()}
	}
}

// optRe reads the re of a frame that may answer no request.
func (r *reader) optRe() uint64 { return uint64(r.number("re")) } //nolint:gosec // from 0

// number reads a count or a time. It returns 0 if the field is missing.
func (r *reader) number(name string) int64 { return r.integer(name, 0, MaxInt, 0) }

func (r *reader) ownID() event.ID {
	r.need("origin")
	origin := parsed(r, "origin", func(s string) (string, error) { return s, event.CheckOrigin(s) })
	return event.ID{Origin: origin, Seq: r.positive("seq")}
}

func (r *reader) stamp() event.Stamp {
	r.need("ts")
	r.need("n")
	return event.Stamp{
		TS: r.number("ts"), N: uint16(r.integer("n", 0, 1<<16-1, 0)), Epoch: uint16(r.integer("epoch", 0, event.MaxEpoch, 0)), //nolint:gosec // within 16 bits
	}
}

func (r *reader) event() *event.Event {
	id := r.ownID()
	return &event.Event{
		Conv:   r.conv("conv"),
		Origin: id.Origin,
		Seq:    id.Seq,
		Stamp:  r.stamp(),
		From:   r.str("from", anySize),
		Key:    r.str("key", anySize),
		Kind:   r.str("kind", anySize),
		Text:   r.optStr("text", anySize),
		Data:   r.data("data"),
		Ref:    r.optID("ref"),

		Thread:   r.optID("thread"),
		Mentions: r.strings("mentions"),
		Files:    objects(r, "files", (*reader).eventFile),

		Forwarded: r.optStr("forwarded", anySize),
	}
}

func (r *reader) page() *Page {
	p := &Page{Re: r.positive("re"), Conv: r.conv("conv"), More: r.boolean("more")}
	p.Events = objects(r, "events", func(r *reader) *event.Event {
		e := r.event()
		if n := r.number("replies"); n > 0 {
			if p.Replies == nil {
				p.Replies = make(map[event.ID]int)
			}
			p.Replies[e.ID()] = int(n)
		}
		return e
	})
	return p
}

func (r *reader) welcome() *Welcome {
	w := &Welcome{
		Re:            r.positive("re"),
		User:          r.str("user", anySize),
		Session:       r.str("session", anySize),
		Region:        r.str("region", anySize),
		Home:          r.str("home", anySize),
		Node:          r.str("node", anySize),
		HeartbeatMS:   int64(r.positive("heartbeat_ms")), //nolint:gosec // up to MaxInt
		Conversations: objects(r, "conversations", (*reader).conversation),
		More:          r.boolean("more"),
		Limits:        object(r, "limits", r.opt("limits"), (*reader).limits),
	}
	w.PushKey, w.Zones = r.optStr("push_key", anySize), r.strings("zones")
	if better := r.opt("better"); better != nil {
		place := object(r, "better", better, (*reader).place)
		w.Better = &place
	}
	return w
}

func (r *reader) limits() Limits {
	return Limits{
		FrameBytes:     int(r.number("frame_bytes")),
		TextBytes:      int(r.number("text_bytes")),
		DataBytes:      int(r.number("data_bytes")),
		SendsPerSecond: int(r.number("sends_per_second")),
		SendBurst:      int(r.number("send_burst")),
		FileBytes:      r.number("file_bytes"),
	}
}

func (r *reader) conversation() *Conversation {
	c := &Conversation{
		Re:          r.optRe(),
		ID:          r.conv("id"),
		Kind:        r.str("kind", anySize),
		Name:        r.optStr("name", anySize),
		Topic:       r.optStr("topic", anySize),
		Zone:        r.optStr("zone", anySize),
		Members:     objects(r, "members", (*reader).member),
		MemberCount: int(r.number("member_count")),
		Head:        r.cursor("head"),
		Read:        r.optCursor("read"),
		Last:        object(r, "last", r.opt("last"), (*reader).event),
		Role:        r.optStr("role", anySize),
		Blocked:     r.boolean("blocked"),
	}
	if value := r.opt("unread"); value != nil {
		unread := object(r, "unread", value, func(r *reader) Unread {
			return Unread{Messages: int(r.number("messages")), Mentions: int(r.number("mentions")), More: r.boolean("more"), Upto: r.optCursor("upto")}
		})
		c.Unread = &unread
	}
	return c
}

func (r *reader) member() Member {
	return Member{User: r.str("user", anySize), Home: r.optStr("home", anySize), Role: r.optStr("role", anySize)}
}

func (r *reader) markNotice() *MarkNotice {
	f := &MarkNotice{Conv: r.conv("conv"), From: r.str("from", anySize), Upto: r.cursor("upto"), Others: objects(r, "others", (*reader).memberMark)}
	if settings := r.opt("dm_settings"); settings != nil {
		is := object(r, "dm_settings", settings, func(r *reader) DMSettings { return DMSettings{Left: r.boolean("left"), Blocked: r.boolean("blocked")} })
		f.DMSettings = &is
	}
	return f
}

func (r *reader) memberMark() MemberMark {
	return MemberMark{From: r.str("from", anySize), Upto: r.cursor("upto")}
}

func (r *reader) place() Place {
	return Place{Name: r.str("name", anySize), URL: r.str("url", anySize)}
}

func (r *reader) bot() *Bot {
	return &Bot{
		Re: r.optRe(), Name: r.str("name", anySize), User: r.str("user", anySize), Token: r.optStr("token", anySize), Convs: r.convs("convs", anySize),
		Access: r.optStr("access", anySize), Created: r.number("created"),
	}
}
