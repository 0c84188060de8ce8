package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeSend  = "send"
	TypeSent  = "sent"
	TypeEvent = "event"
)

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
	// InThread keeps a reply in its thread. Without it, the room shows the reply too.
	InThread bool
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

// Type returns "send".
func (*Send) Type() string { return TypeSend }

// RequestID returns the id.
func (f *Send) RequestID() uint64 { return f.ID }

func (f *Send) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeSend)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "key", f.Key)
	if f.Kind != event.KindMessage {
		dst = optStrField(dst, "kind", f.Kind)
	}
	dst = appendContent(dst, f.Text, f.Data, f.Ref, f.Thread, f.Mentions)
	dst = optBoolField(dst, "in_thread", f.InThread)
	if len(f.Files) > 0 {
		dst = listField(dst, "files", f.Files, appendFileID)
	}
	if !f.Forward.Ref.IsZero() {
		dst = appendConv(append(appendName(dst, "forward"), `{"conv":`...), f.Forward.Conv)
		dst = append(idField(dst, "ref", f.Forward.Ref), '}')
	}
	return append(dst, '}')
}

func (f *Send) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Key = r.str("key", anySize)
	f.Kind = r.kind()
	f.Text = r.optStr("text", event.MaxText)
	f.Data = r.data("data")
	f.Ref = r.optID("ref")
	f.Files = r.fileIDs()
	if len(f.Files) > 0 && f.Kind != event.KindMessage {
		r.fail("files", CodeBadRequest, "not allowed with kind %s: only messages can have files", f.Kind)
	}
	f.Thread = r.optID("thread")
	if f.InThread = r.boolean("in_thread"); f.InThread && (f.Kind != event.KindMessage || f.Ref.IsZero()) {
		r.fail("in_thread", CodeBadRequest, "only replies can stay in a thread: want a message with a ref")
	}
	if original := r.opt("forward"); original != nil {
		f.Forward = object(&r, "forward", original, (*reader).original)
		if f.Kind != event.KindMessage {
			r.fail("forward", CodeBadRequest, "not allowed with kind %s: only messages can be forwarded", f.Kind)
		}
		if len(f.Data) > 0 {
			r.fail("data", CodeBadRequest, "not allowed with forward: only text and files can be forwarded")
		}
	}
	if r.opt("mentions") != nil {
		f.Mentions = r.users("mentions", 0, event.MaxMentions)
	}
	if err := event.CheckKey(f.Key); err != nil {
		r.bad("key", err)
	}
	if f.Ref.IsZero() && f.Kind != event.KindMessage {
		r.fail("ref", CodeBadRequest, "missing: want the ID of the event that the %s applies to", f.Kind)
	}
	return r.err
}

// kind reads the kind of an event. It refuses unknown kinds: they would be stored for ever, and a later version may
// give them a meaning.
func (r *reader) kind() string {
	if r.opt("kind") == nil {
		return event.KindMessage
	}
	kind := r.str("kind", anySize)
	for _, known := range [...]string{event.KindMessage, event.KindEdit, event.KindDelete, event.KindReaction} {
		if kind == known {
			return known
		}
	}
	r.fail("kind", CodeBadRequest, "%.80q cannot be sent: want message, edit, delete or reaction", kind)
	return ""
}

func (r *reader) original() Original {
	return Original{Conv: r.conv("conv"), Ref: r.ref()}
}

// Sent confirms that a majority of the voters in the event's region has stored the event on disk.
type Sent struct {
	Re    uint64
	Conv  event.Conv
	ID    event.ID
	Stamp event.Stamp
	Dup   bool // the key was used before, and this is the earlier event
}

// Type returns "sent".
func (*Sent) Type() string { return TypeSent }

// Answers returns re.
func (f *Sent) Answers() uint64 { return f.Re }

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

func (f *Sent) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Conv = r.conv("conv")
	f.ID = r.ownID()
	f.Stamp = r.stamp()
	f.Dup = r.boolean("dup")
	return r.err
}

// Event carries an event.
type Event struct {
	Event *event.Event
}

// Type returns "event".
func (*Event) Type() string { return TypeEvent }

// Answers returns 0.
func (*Event) Answers() uint64 { return 0 }

func (f *Event) appendTo(dst []byte) []byte { return AppendEvent(dst, f.Event) }

func (f *Event) decode(r reader) *Error {
	f.Event = r.event()
	return r.err
}

// AppendEvent appends e as an event frame. The order of the fields is t, conv, origin, seq, ts, n, epoch, from, key,
// kind, text, data, ref, thread, mentions, files, forwarded, in_thread, imported. If epoch, or a field from text on,
// is empty, it is omitted.
func AppendEvent(dst []byte, e *event.Event) []byte {
	dst = beginFrame(dst, TypeEvent)
	dst = convField(dst, "conv", e.Conv)
	dst = strField(dst, "origin", e.Origin)
	dst = intField(dst, "seq", e.Seq)
	dst = stampFields(dst, e.Stamp)
	dst = strField(dst, "from", e.From)
	dst = strField(dst, "key", e.Key)
	dst = strField(dst, "kind", e.Kind)
	dst = appendContent(dst, e.Text, e.Data, e.Ref, e.Thread, e.Mentions)
	if len(e.Files) > 0 {
		dst = listField(dst, "files", e.Files, appendFile)
	}
	dst = optStrField(dst, "forwarded", e.Forwarded)
	dst = optBoolField(dst, "in_thread", e.InThread)
	dst = optBoolField(dst, "imported", e.Imported)
	return append(dst, '}')
}

func stampFields(dst []byte, s event.Stamp) []byte {
	dst = intField(dst, "ts", s.TS)
	dst = intField(dst, "n", int(s.N))
	return optIntField(dst, "epoch", int(s.Epoch))
}

// appendContent appends the content and omits empty fields.
func appendContent(dst []byte, text string, data []byte, ref, thread event.ID, mentions []string) []byte {
	dst = optStrField(dst, "text", text)
	if len(data) > 0 {
		dst = dataField(dst, "data", data)
	}
	if !ref.IsZero() {
		dst = idField(dst, "ref", ref)
	}
	if !thread.IsZero() {
		dst = idField(dst, "thread", thread)
	}
	if len(mentions) > 0 {
		dst = listField(dst, "mentions", mentions, appendString)
	}
	return dst
}

func (r *reader) event() *event.Event {
	id := r.ownID()
	return &event.Event{
		Conv:      r.conv("conv"),
		Origin:    id.Origin,
		Seq:       id.Seq,
		Stamp:     r.stamp(),
		From:      r.str("from", anySize),
		Key:       r.str("key", anySize),
		Kind:      r.str("kind", anySize),
		Text:      r.optStr("text", anySize),
		Data:      r.data("data"),
		Ref:       r.optID("ref"),
		Thread:    r.optID("thread"),
		InThread:  r.boolean("in_thread"),
		Mentions:  r.strings("mentions"),
		Files:     objects(r, "files", (*reader).eventFile),
		Forwarded: r.optStr("forwarded", anySize),
		Imported:  r.boolean("imported"),
	}
}

// ownID reads the ID of the event that the frame describes, from the fields origin and seq.
func (r *reader) ownID() event.ID {
	r.need("origin")
	return event.ID{Origin: r.checked("origin", event.CheckOrigin), Seq: r.positive("seq")}
}

func (r *reader) stamp() event.Stamp {
	r.need("ts")
	r.need("n")
	return event.Stamp{
		TS:    r.number("ts"),
		N:     uint16(r.integer("n", 0, 1<<16-1, 0)),
		Epoch: uint16(r.integer("epoch", 0, event.MaxEpoch, 0)),
	}
}
