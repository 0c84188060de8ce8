package event

// An event's content is what its sender has written. A deletion removes all of it, and a database stores all of it
// encrypted. The other fields outlast a deletion, and stay readable.

// contentFields declares each field of an Event that is content. Add a new one here, as CONTRIBUTING.md describes.
var contentFields = [...]contentField{
	content(func(e *Event) *string { return &e.Text }, trimmed|edited),
	content(func(e *Event) *[]byte { return &e.Data }, trimmed|edited),
	content(func(e *Event) *[]File { return &e.Files }, trimmed),
	content(func(e *Event) *[]string { return &e.Mentions }, edited),
	content(func(e *Event) *string { return &e.Forwarded }, attribution),
}

// traits say what else happens to a field with content.
type traits uint8

const (
	// trimmed fields leave the commit log once the database has them.
	trimmed traits = 1 << iota
	// edited fields take the value that they have in the message's latest edit.
	edited
	// An attribution only describes other content, and doesn't count for HasContent.
	attribution
)

// contentField gives access to one field with content.
type contentField struct {
	traits traits
	isSet  func(*Event) bool
	copy   func(to, from *Event)
}

func content[T string | []byte | []string | []File](field func(*Event) *T, t traits) contentField {
	return contentField{
		traits: t,
		isSet:  func(e *Event) bool { return len(*field(e)) > 0 },
		copy:   func(to, from *Event) { *field(to) = *field(from) },
	}
}

// noContent is the source from which fields are cleared.
var noContent Event

// with returns a copy of e in which the fields that have some traits come from another event.
func (e *Event) with(from *Event, t traits) *Event {
	result := *e
	for _, f := range &contentFields {
		if f.traits&t == t {
			f.copy(&result, from)
		}
	}
	return &result
}

// HasContent reports whether the event has content that a deletion removes. Forwarded alone doesn't count.
func (e *Event) HasContent() bool {
	for _, f := range &contentFields {
		if f.traits&attribution == 0 && f.isSet(e) {
			return true
		}
	}
	return false
}

// IsBare reports whether WithoutContent would remove nothing.
func (e *Event) IsBare() bool {
	for _, f := range &contentFields {
		if f.isSet(e) {
			return false
		}
	}
	return true
}

// WithContentOf returns a copy of e with all the content of another event.
func (e *Event) WithContentOf(other *Event) *Event { return e.with(other, 0) }

// WithoutContent returns a copy of e without its content. Unlike Emptied, it doesn't mark the event as deleted.
func (e *Event) WithoutContent() *Event { return e.WithContentOf(&noContent) }

// WithEdit returns a copy of a message with the content that an edit replaces.
func (e *Event) WithEdit(edit *Event) *Event { return e.with(edit, edited) }

// Emptied returns the event that replaces e after its deletion.
func (e *Event) Emptied() *Event {
	d := e.WithoutContent()
	d.Said, d.Stored = e.ContentHash(), false
	return d
}

// Trimmed returns the event that replaces e in a commit log once the database has it. Its files keep their IDs.
func (e *Event) Trimmed() *Event {
	t := e.with(&noContent, trimmed)
	t.Said, t.Stored = e.ContentHash(), true
	for i := range e.Files {
		t.Files = append(t.Files, File{ID: e.Files[i].ID})
	}
	return t
}

// Restored undoes Trimmed, with the content in the database's copy of the event.
func (e *Event) Restored(stored *Event) *Event {
	r := e.with(stored, trimmed)
	r.Said, r.Stored = 0, false
	return r
}
