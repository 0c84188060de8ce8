package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypePin   = "pin"
	TypeUnpin = "unpin"
	TypePins  = "pins"
)

// Pin pins a message, for all members of its conversation.
type Pin struct {
	ID   uint64
	Conv event.Conv
	Ref  event.ID
}

// Type returns "pin".
func (*Pin) Type() string { return TypePin }

// RequestID returns the id.
func (f *Pin) RequestID() uint64 { return f.ID }

func (f *Pin) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePin)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = idField(dst, "ref", f.Ref)
	return append(dst, '}')
}

func (f *Pin) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Ref = r.ref()
	return r.err
}

// Unpin reverts Pin.
type Unpin struct {
	ID   uint64
	Conv event.Conv
	Ref  event.ID
}

// Type returns "unpin".
func (*Unpin) Type() string { return TypeUnpin }

// RequestID returns the id.
func (f *Unpin) RequestID() uint64 { return f.ID }

func (f *Unpin) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeUnpin)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = idField(dst, "ref", f.Ref)
	return append(dst, '}')
}

func (f *Unpin) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Ref = r.ref()
	return r.err
}

// ListPins requests the pinned messages of a conversation, the latest pinned first.
type ListPins struct {
	ID    uint64
	Conv  event.Conv
	After event.ID // the last message of the previous page; zero for the first page
	Limit int
}

// Type returns "pins".
func (*ListPins) Type() string { return TypePins }

// RequestID returns the id.
func (f *ListPins) RequestID() uint64 { return f.ID }

func (f *ListPins) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePins)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	if !f.After.IsZero() {
		dst = idField(dst, "after", f.After)
	}
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *ListPins) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.After = r.optID("after")
	f.Limit = r.limit()
	return r.err
}
