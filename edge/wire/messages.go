package wire

import "github.com/parley-chat/parley/region/event"

// kind reads the kind of an event. It refuses unknown kinds: they would be stored forever, and a later version may give
// them a meaning.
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

func (r *reader) checkSendFiles(f *Send) {
	if len(f.Files) > 0 && f.Kind != event.KindMessage {
		r.fail("files", CodeBadRequest, "not allowed with kind %s: only messages can have files", f.Kind)
	}
}

func (r *reader) checkInThread(f *Send) {
	if f.InThread && (f.Kind != event.KindMessage || f.Ref.IsZero()) {
		r.fail("in_thread", CodeBadRequest, "only replies can stay in a thread: want a message with a ref")
	}
}

// keptFields reads the fields that an event of some kind keeps.
func (r *reader) keptFields(kind string) []string {
	fields := r.strings("keep")
	if len(fields) > 0 && kind != event.KindEdit {
		r.fail("keep", CodeBadRequest, "not allowed with kind %s: only edits keep fields", kind)
	}
	for _, field := range fields {
		if field != "text" && field != "data" && field != "mentions" {
			r.fail("keep", CodeBadRequest, "%.40q: want text, data or mentions", field)
		}
	}
	return fields
}

func (r *reader) checkForward(f *Send) {
	if f.Forward.Ref.IsZero() {
		return
	}
	if f.Kind != event.KindMessage {
		r.fail("forward", CodeBadRequest, "not allowed with kind %s: only messages can be forwarded", f.Kind)
	}
	if len(f.Data) > 0 {
		r.fail("data", CodeBadRequest, "not allowed with forward: only text and files can be forwarded")
	}
}

func (r *reader) checkSend(f *Send) {
	if err := event.CheckKey(f.Key); err != nil {
		r.bad("key", err)
	}
	if f.Ref.IsZero() && f.Kind != event.KindMessage {
		r.fail("ref", CodeBadRequest, "missing: want the ID of the event that the %s applies to", f.Kind)
	}
}

// AppendEvent appends e as an event frame. Its fields have a fixed order, which begins with t, conv, origin and seq.
// Optional fields are omitted if they are empty.
func AppendEvent(dst []byte, e *event.Event) []byte { return (&Event{Event: e}).appendTo(dst) }

// event reads an event frame within another frame.
func (r *reader) event() *event.Event {
	var f Event
	r.err = f.decode(*r)
	return f.Event
}

// stampTime reads the ts of a stamp. Unlike other numbers from a server, ts and n must be present.
func (r *reader) stampTime() int64 {
	r.need("ts")
	r.need("n")
	return r.number("ts")
}
