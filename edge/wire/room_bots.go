package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeRoomBots  = "room_bots"
	TypeRevokeBot = "revoke_bot"
)

// RoomBots requests the bots in a room, whoever created them, sorted by username.
type RoomBots struct {
	ID    uint64
	Conv  event.Conv
	After string // Bots.Next of the previous page
}

// Type returns "room_bots".
func (*RoomBots) Type() string { return TypeRoomBots }

// RequestID returns the id.
func (f *RoomBots) RequestID() uint64 { return f.ID }

func (f *RoomBots) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRoomBots)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = optStrField(dst, "after", f.After)
	return append(dst, '}')
}

func (f *RoomBots) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.After = r.checked("after", event.CheckUser)
	return r.err
}

// RevokeBot deletes a bot whose token is limited to one room. Every owner of that room may send it.
type RevokeBot struct {
	ID   uint64
	Conv event.Conv
	User string // the bot's username
}

// Type returns "revoke_bot".
func (*RevokeBot) Type() string { return TypeRevokeBot }

// RequestID returns the id.
func (f *RevokeBot) RequestID() uint64 { return f.ID }

func (f *RevokeBot) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRevokeBot)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "user", f.User)
	return append(dst, '}')
}

func (f *RevokeBot) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	r.need("user")
	f.User = r.checked("user", event.CheckUser)
	return r.err
}
