package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeConfigure  = "configure"
	TypeDeleteRoom = "delete_room"
)

// Configure changes the settings of a room. A nil field keeps its setting.
type Configure struct {
	ID           uint64
	Conv         event.Conv
	Public       *bool // everybody can find and join the room
	Announcement *bool // only owners can post
	Archived     *bool // the room is read-only
}

// Type returns "configure".
func (*Configure) Type() string { return TypeConfigure }

// RequestID returns the id.
func (f *Configure) RequestID() uint64 { return f.ID }

func (f *Configure) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeConfigure)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = settingField(dst, "public", f.Public)
	dst = settingField(dst, "announcement", f.Announcement)
	dst = settingField(dst, "archived", f.Archived)
	return append(dst, '}')
}

func (f *Configure) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Public = r.setting("public")
	f.Announcement = r.setting("announcement")
	f.Archived = r.setting("archived")
	if f.Public == nil && f.Announcement == nil && f.Archived == nil {
		r.fail("public", CodeBadRequest, "missing: want at least one of public, announcement and archived")
	}
	return r.err
}

func settingField(dst []byte, field string, value *bool) []byte {
	if value == nil {
		return dst
	}
	return boolField(dst, field, *value)
}

// setting reads a boolean. It returns nil if the field is missing.
func (r *reader) setting(name string) *bool {
	if r.opt(name) == nil {
		return nil
	}
	return new(r.boolean(name))
}

// DeleteRoom deletes a room with all its messages and files, for all members.
type DeleteRoom struct {
	ID   uint64
	Conv event.Conv
}

// Type returns "delete_room".
func (*DeleteRoom) Type() string { return TypeDeleteRoom }

// RequestID returns the id.
func (f *DeleteRoom) RequestID() uint64 { return f.ID }

func (f *DeleteRoom) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeDeleteRoom)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	return append(dst, '}')
}

func (f *DeleteRoom) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	return r.err
}
