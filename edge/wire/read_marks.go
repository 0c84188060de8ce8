package wire

import "github.com/parley-chat/parley/region/event"

// TypeMark is the frame type, the value of t.
const TypeMark = "mark"

// Mark reports how far the user has read.
type Mark struct {
	Conv event.Conv
	Upto event.Cursor
	// RoomOnly leaves replies with event.Event.InThread unread. A client that hides them from the room must set it.
	RoomOnly bool
}

// Type returns "mark".
func (*Mark) Type() string { return TypeMark }

// RequestID returns 0: there is no answer.
func (*Mark) RequestID() uint64 { return 0 }

func (f *Mark) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeMark)
	dst = convField(dst, "conv", f.Conv)
	dst = cursorField(dst, "upto", f.Upto)
	dst = optBoolField(dst, "room_only", f.RoomOnly)
	return append(dst, '}')
}

func (f *Mark) decode(r reader) *Error {
	f.Conv = r.conv("conv")
	f.Upto = r.cursor("upto")
	f.RoomOnly = r.boolean("room_only")
	return r.err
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

// Type returns "mark".
func (*MarkNotice) Type() string { return TypeMark }

// Answers returns 0.
func (*MarkNotice) Answers() uint64 { return 0 }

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

func (f *MarkNotice) decode(r reader) *Error {
	f.Conv = r.conv("conv")
	f.From = r.str("from", anySize)
	f.Upto = r.cursor("upto")
	f.Others = objects(&r, "others", (*reader).memberMark)
	f.DMSettings = optObject(&r, "dm_settings", (*reader).dmSettings)
	return r.err
}

// MemberMark is how far a member has read.
type MemberMark struct {
	From string
	Upto event.Cursor
}

func appendMemberMark(dst []byte, m MemberMark) []byte {
	dst = appendString(append(dst, `{"from":`...), m.From)
	dst = cursorField(dst, "upto", m.Upto)
	return append(dst, '}')
}

func (r *reader) memberMark() MemberMark {
	return MemberMark{From: r.str("from", anySize), Upto: r.cursor("upto")}
}
