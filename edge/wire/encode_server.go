package wire

import "strconv"

// AppendServer appends the message of a server's frame.
func AppendServer(dst []byte, f ServerFrame) []byte { return f.appendTo(dst) }

func (f *Welcome) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeWelcome)
	dst = intField(dst, "re", f.Re)
	dst = strField(dst, "user", f.User)
	dst = strField(dst, "session", f.Session)
	dst = strField(dst, "region", f.Region)
	dst = strField(dst, "home", f.Home)
	dst = strField(dst, "node", f.Node)
	dst = intField(dst, "heartbeat_ms", f.HeartbeatMS)
	dst = listField(dst, "conversations", f.Conversations, appendConversation)
	dst = boolField(dst, "more", f.More)
	dst = append(appendName(dst, "limits"), `{"frame_bytes":`...)
	dst = strconv.AppendInt(dst, int64(f.Limits.FrameBytes), 10)
	dst = intField(dst, "text_bytes", f.Limits.TextBytes)
	dst = intField(dst, "data_bytes", f.Limits.DataBytes)
	dst = intField(dst, "sends_per_second", f.Limits.SendsPerSecond)
	dst = intField(dst, "send_burst", f.Limits.SendBurst)
	dst = optIntField(dst, "file_bytes", f.Limits.FileBytes)
	dst = append(dst, '}')
	dst = optStrField(dst, "push_key", f.PushKey)
	if len(f.Zones) > 0 {
		dst = listField(dst, "zones", f.Zones, appendString)
	}
	if f.Better != nil {
		dst = appendPlace(appendName(dst, "better"), *f.Better)
	}
	return append(dst, '}')
}

func (f *Conversations) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeConversations)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "conversations", f.Conversations, appendConversation)
	dst = boolField(dst, "more", f.More)
	return append(dst, '}')
}

// appendConversation appends an item of a list. It has the same fields as the frame that announces a conversation.
func appendConversation(dst []byte, f *Conversation) []byte { return f.appendTo(dst) }

func (f *Conversation) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeConversation)
	dst = optIntField(dst, "re", f.Re)
	dst = convField(dst, "id", f.ID)
	dst = strField(dst, "kind", f.Kind)
	dst = strField(dst, "name", f.Name)
	dst = optStrField(dst, "topic", f.Topic)
	dst = optStrField(dst, "zone", f.Zone)
	if len(f.Members) > 0 {
		dst = listField(dst, "members", f.Members, appendMember)
	}
	dst = intField(dst, "member_count", f.MemberCount)
	dst = cursorField(dst, "head", f.Head)
	dst = cursorField(dst, "read", f.Read)
	if f.Last != nil {
		dst = AppendEvent(appendName(dst, "last"), f.Last)
	}
	dst = optStrField(dst, "role", f.Role)
	dst = optBoolField(dst, "blocked", f.Blocked)
	if u := f.Unread; u != nil {
		dst = strconv.AppendInt(append(appendName(dst, "unread"), `{"messages":`...), int64(u.Messages), 10)
		dst = optBoolField(optIntField(dst, "mentions", u.Mentions), "more", u.More)
		if len(u.Upto) > 0 {
			dst = cursorField(dst, "upto", u.Upto)
		}
		dst = append(dst, '}')
	}
	return append(dst, '}')
}

func (f *MembersReply) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeMembers)
	dst = intField(dst, "re", f.Re)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "members", f.Members, appendMember)
	dst = boolField(dst, "more", f.More)
	return append(dst, '}')
}

func appendMember(dst []byte, m Member) []byte {
	dst = appendString(append(dst, `{"user":`...), m.User)
	dst = strField(dst, "home", m.Home)
	dst = optStrField(dst, "role", m.Role)
	return append(dst, '}')
}

func (f *Event) appendTo(dst []byte) []byte { return AppendEvent(dst, f.Event) }

func (f *Sent) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeSent)
	dst = intField(dst, "re", f.Re)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "origin", f.ID.Origin)
	dst = intField(dst, "seq", f.ID.Seq)
	dst = stampFields(dst, f.Stamp)
	dst = optBoolField(dst, "dup", f.Dup)
	return append(dst, '}')
}

func (f *Gap) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeGap)
	dst = convField(dst, "conv", f.Conv)
	dst = cursorField(dst, "head", f.Head)
	return append(dst, '}')
}

func (f *MarkNotice) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeMark)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "from", f.From)
	dst = cursorField(dst, "upto", f.Upto)
	if len(f.Others) > 0 {
		dst = listField(dst, "others", f.Others, appendMemberMark)
	}
	if f.DMSettings != nil {
		dst = appendDMSettings(appendName(dst, "dm_settings"), *f.DMSettings)
	}
	return append(dst, '}')
}

func appendDMSettings(dst []byte, s DMSettings) []byte {
	dst = strconv.AppendBool(append(dst, `{"left":`...), s.Left)
	dst = boolField(dst, "blocked", s.Blocked)
	return append(dst, '}')
}

func appendMemberMark(dst []byte, m MemberMark) []byte {
	dst = appendString(append(dst, `{"from":`...), m.From)
	dst = cursorField(dst, "upto", m.Upto)
	return append(dst, '}')
}

func (f *TypingNotice) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeTyping)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "from", f.From)
	return append(dst, '}')
}

func (f *Presence) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePresence)
	dst = strField(dst, "user", f.User)
	dst = strField(dst, "status", f.Status)
	dst = intField(dst, "since", f.Since)
	dst = optBoolField(dst, "unreachable", f.Unreachable)
	return append(dst, '}')
}

func (f *Pong) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePong)
	dst = intField(dst, "re", f.Re)
	dst = optIntField(dst, "now", f.Now)
	return append(dst, '}')
}

func (f *OK) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeOK)
	dst = intField(dst, "re", f.Re)
	dst = optIntField(dst, "now", f.Now)
	return append(dst, '}')
}

func (e *Error) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeError)
	dst = optIntField(dst, "re", e.Re)
	if !e.Conv.IsZero() {
		dst = convField(dst, "conv", e.Conv)
	}
	dst = strField(dst, "code", e.Code)
	dst = strField(dst, "message", e.Message)
	if e.Retryable() || e.RetryMS > 0 {
		dst = intField(dst, "retry_ms", e.RetryMS)
	}
	return append(dst, '}')
}

func (f *Goaway) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeGoaway)
	dst = strField(dst, "reason", f.Reason)
	dst = intField(dst, "retry_ms", f.RetryMS)
	if len(f.Regions) > 0 {
		dst = listField(dst, "regions", f.Regions, appendPlace)
	}
	return append(dst, '}')
}

func appendPlace(dst []byte, p Place) []byte {
	dst = appendString(append(dst, `{"name":`...), p.Name)
	dst = strField(dst, "url", p.URL)
	return append(dst, '}')
}

func (f *Unknown) appendTo(dst []byte) []byte {
	dst = append(dst, `{"t":`...)
	dst = appendString(dst, f.T)
	dst = optIntField(dst, "re", f.Re)
	return append(dst, '}')
}

func (f *Bot) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeBot)
	dst = optIntField(dst, "re", f.Re)
	dst = strField(dst, "name", f.Name)
	dst = strField(dst, "user", f.User)
	dst = optStrField(dst, "token", f.Token)
	if len(f.Convs) > 0 {
		dst = listField(dst, "convs", f.Convs, appendConv)
	}
	dst = optStrField(dst, "access", f.Access)
	dst = intField(dst, "created", f.Created)
	return append(dst, '}')
}

func appendBot(dst []byte, f *Bot) []byte { return f.appendTo(dst) }

func (f *Bots) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeBots)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "bots", f.Bots, appendBot)
	return append(dst, '}')
}
