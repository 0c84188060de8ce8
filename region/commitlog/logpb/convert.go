package logpb

import (
	"github.com/parley-chat/parley/region/event"
)

// FromEvent converts an event to its stored form.
func FromEvent(e *event.Event) *Event {
	return &Event{
		Conv:         e.Conv[:],
		Origin:       e.Origin,
		Seq:          e.Seq,
		Ts:           e.Stamp.Packed(),
		N:            uint32(e.Stamp.N),
		From:         e.From,
		Key:          e.Key,
		Kind:         e.Kind,
		Text:         e.Text,
		Data:         e.Data,
		Files:        FromFiles(e.Files),
		RefOrigin:    e.Ref.Origin,
		RefSeq:       e.Ref.Seq,
		Members:      FromMembers(e.Members),
		ContentHash:  e.Said,
		Before:       FromCursor(e.Before),
		Stored:       e.Stored,
		Mentions:     e.Mentions,
		ThreadOrigin: e.Thread.Origin,
		ThreadSeq:    e.Thread.Seq,
		Forwarded:    e.Forwarded,
		InThread:     e.InThread,
		Basis:        e.Basis,
		Imported:     e.Imported,
	}
}

// Event converts x to an event.Event. It does not validate the fields: the caller must do so with Check if x comes from
// a client or another region.
func (x *Event) Event() (*event.Event, error) {
	conv, err := event.ConvFromBytes(x.GetConv())
	if err != nil {
		return nil, err
	}

	return &event.Event{
		Conv:      conv,
		Origin:    x.GetOrigin(),
		Seq:       x.GetSeq(),
		Stamp:     ToStamp(x.GetTs(), x.GetN()),
		From:      x.GetFrom(),
		Key:       x.GetKey(),
		Kind:      x.GetKind(),
		Text:      x.GetText(),
		Data:      x.GetData(),
		Files:     ToFiles(x.GetFiles()),
		Ref:       event.ID{Origin: x.GetRefOrigin(), Seq: x.GetRefSeq()},
		Members:   ToMembers(x.GetMembers()),
		Said:      x.GetContentHash(),
		Before:    ToCursor(x.GetBefore()),
		Stored:    x.GetStored(),
		Mentions:  x.GetMentions(),
		Thread:    event.ID{Origin: x.GetThreadOrigin(), Seq: x.GetThreadSeq()},
		Forwarded: x.GetForwarded(),
		InThread:  x.GetInThread(),
		Basis:     x.GetBasis(),
		Imported:  x.GetImported(),
	}, nil
}

// MarshalContent encodes only the content of an event.
func MarshalContent(e *event.Event) ([]byte, error) {
	x := FromEvent(new(event.Event).WithContentOf(e))
	x.Conv = nil
	return x.MarshalVT()
}

// UnmarshalContent returns an event with the content that MarshalContent has encoded.
func UnmarshalContent(encoded []byte) (*event.Event, error) {
	x := &Event{Conv: new(event.Conv)[:]}
	if err := x.UnmarshalVT(encoded); err != nil {
		return nil, err
	}
	return x.Event()
}

// FromFiles converts files to their stored form.
func FromFiles(files []event.File) []*File {
	if len(files) == 0 {
		return nil
	}

	out := make([]*File, len(files))
	for i, f := range files {
		out[i] = &File{
			Id:      f.ID,
			Name:    f.Name,
			Type:    f.Type,
			Size:    f.Size,
			Width:   uint32(f.Width),
			Height:  uint32(f.Height),
			Preview: f.Preview,
		}
	}
	return out
}

// ToFiles is the inverse of FromFiles.
func ToFiles(files []*File) []event.File {
	if len(files) == 0 {
		return nil
	}

	out := make([]event.File, len(files))
	for i, f := range files {
		out[i] = event.File{
			ID:      f.GetId(),
			Name:    f.GetName(),
			Type:    f.GetType(),
			Size:    f.GetSize(),
			Width:   int(f.GetWidth()),
			Height:  int(f.GetHeight()),
			Preview: f.GetPreview(),
		}
	}
	return out
}

// ToStamp returns the stamp for a stored time (see event.Stamp.Packed) and counter.
func ToStamp(ts int64, n uint32) event.Stamp {
	return event.Unpack(ts, uint16(n))
}

// FromMembers converts members to their stored form.
func FromMembers(members []event.Member) []*Member {
	if len(members) == 0 {
		return nil
	}
	out := make([]*Member, len(members))
	for i, m := range members {
		out[i] = &Member{User: m.User, Home: m.Home, Role: m.Role}
	}
	return out
}

// ToMembers is the inverse of FromMembers.
func ToMembers(members []*Member) []event.Member {
	if len(members) == 0 {
		return nil
	}
	out := make([]event.Member, len(members))
	for i, m := range members {
		out[i] = event.Member{User: m.GetUser(), Home: m.GetHome(), Role: m.GetRole()}
	}
	return out
}

// ToID returns the event at a position.
func ToID(p *Pos) event.ID { return event.ID{Origin: p.GetOrigin(), Seq: p.GetSeq()} }

// FromID is the inverse of ToID.
func FromID(id event.ID) *Pos { return &Pos{Origin: id.Origin, Seq: id.Seq} }

// FromCursor converts a cursor to its stored form.
func FromCursor(c event.Cursor) []*Pos {
	if len(c) == 0 {
		return nil
	}

	positions := make([]Pos, len(c))
	out := make([]*Pos, len(c))
	for i, p := range c {
		positions[i].Origin = p.Origin
		positions[i].Seq = p.Seq
		out[i] = &positions[i]
	}
	return out
}

// ToCursor is the inverse of FromCursor.
func ToCursor(positions []*Pos) event.Cursor {
	if len(positions) == 0 {
		return nil
	}
	out := make(event.Cursor, len(positions))
	for i, p := range positions {
		out[i] = event.Pos{Origin: p.GetOrigin(), Seq: p.GetSeq()}
	}
	return out
}

// FromIDs returns event IDs in the form in which they are stored and sent.
func FromIDs(ids []event.ID) []*Pos {
	var out []*Pos
	for _, id := range ids {
		out = append(out, &Pos{Origin: id.Origin, Seq: id.Seq})
	}
	return out
}

// ToIDs is the inverse of FromIDs.
func ToIDs(ids []*Pos) []event.ID {
	var out []event.ID
	for _, p := range ids {
		out = append(out, event.ID{Origin: p.GetOrigin(), Seq: p.GetSeq()})
	}
	return out
}
