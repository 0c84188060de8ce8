package wire

import (
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// Frame types, the values of t.
const (
	TypeAddBot    = "add_bot"
	TypeBot       = "bot"
	TypeListBots  = "list_bots"
	TypeBots      = "bots"
	TypeRemoveBot = "remove_bot"
	TypeRenewBot  = "renew_bot"
)

// Limits of AddBot.
const (
	MaxBotName  = 32 // bytes in Name
	MaxBotConvs = 50 // conversations in Convs
)

// The values of AddBot.Access.
const (
	AccessRead  = "read"
	AccessWrite = "write"
)

// AddBot creates an account for a program. Its token can be limited to conversations, and to reading or writing.
type AddBot struct {
	ID     uint64
	Name   string
	Convs  []event.Conv // the bot is added to them; none for no limit
	Access string       // AccessRead, AccessWrite, or "" for both
	// Adopt is the user name of a bot whose creator has left the rooms in Convs, or "". The new bot takes its place
	// there, with its profile and, unless Access is set, its access.
	Adopt string
}

// Type returns "add_bot".
func (*AddBot) Type() string { return TypeAddBot }

// RequestID returns the id.
func (f *AddBot) RequestID() uint64 { return f.ID }

func (f *AddBot) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeAddBot)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "name", f.Name)
	if len(f.Convs) > 0 {
		dst = listField(dst, "convs", f.Convs, appendConv)
	}
	dst = optStrField(dst, "access", f.Access)
	dst = optStrField(dst, "adopt", f.Adopt)
	return append(dst, '}')
}

func (f *AddBot) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Name = r.botName()
	f.Convs = r.convs("convs", MaxBotConvs)
	f.Access = r.access()
	f.Adopt = r.checked("adopt", event.CheckUser)
	return r.err
}

// botName reads the name of a bot, without the prefix with its creator.
func (r *reader) botName() string {
	name := r.str("name", MaxBotName)
	if err := event.CheckUser(name); err != nil {
		r.bad("name", err)
	} else if strings.Contains(name, ":") {
		r.fail("name", CodeBadRequest, "%.80q: want a name without a colon", name)
	}
	return name
}

func (r *reader) access() string {
	if r.opt("access") == nil {
		return ""
	}
	access := r.str("access", anySize)
	if access != AccessRead && access != AccessWrite {
		r.fail("access", CodeBadRequest, `%.80q: want "read" or "write", or omit it for both`, access)
	}
	return access
}

// Bot describes a bot. It answers an add_bot or a renew_bot, or is an item of Bots.
type Bot struct {
	Re      uint64 // 0 within Bots
	Name    string
	User    string       // the bot's user name: that of its creator, a colon and Name
	Token   string       // only in the answer to an add_bot or a renew_bot
	Convs   []event.Conv // to which the token is limited
	Access  string       // AccessRead, AccessWrite, or "" for both
	Created int64        // Unix milliseconds
	// IsShared says that the token isn't limited to the room of a RoomBots. It takes the place of Convs there.
	IsShared bool
	// IsSuspended says that the token ended when the creator was signed out everywhere. See RenewBot.
	IsSuspended bool
}

// Type returns "bot".
func (*Bot) Type() string { return TypeBot }

// Answers returns re.
func (f *Bot) Answers() uint64 { return f.Re }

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
	dst = optBoolField(dst, "shared", f.IsShared)
	dst = optBoolField(dst, "suspended", f.IsSuspended)
	return append(dst, '}')
}

func (f *Bot) decode(r reader) *Error {
	f.Re = r.optRe()
	f.Name = r.str("name", anySize)
	f.User = r.str("user", anySize)
	f.Token = r.optStr("token", anySize)
	f.Convs = r.convs("convs", anySize)
	f.Access = r.optStr("access", anySize)
	f.Created = r.number("created")
	f.IsShared = r.boolean("shared")
	f.IsSuspended = r.boolean("suspended")
	return r.err
}

// ListBots requests the user's bots.
type ListBots struct {
	ID uint64
}

// Type returns "list_bots".
func (*ListBots) Type() string { return TypeListBots }

// RequestID returns the id.
func (f *ListBots) RequestID() uint64 { return f.ID }

func (f *ListBots) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeListBots)
	dst = intField(dst, "id", f.ID)
	return append(dst, '}')
}

func (f *ListBots) decode(r reader) *Error {
	f.ID = r.positive("id")
	return r.err
}

// Bots answers a list_bots or a room_bots.
type Bots struct {
	Re   uint64
	Bots []*Bot
	Next string // RoomBots.After for the next page, or "" on the last one
}

// Type returns "bots".
func (*Bots) Type() string { return TypeBots }

// Answers returns re.
func (f *Bots) Answers() uint64 { return f.Re }

func (f *Bots) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeBots)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "bots", f.Bots, appendNested)
	dst = optStrField(dst, "next", f.Next)
	return append(dst, '}')
}

func (f *Bots) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Bots = objects(&r, "bots", nested[Bot])
	f.Next = r.optStr("next", anySize)
	return r.err
}

// RemoveBot ends a bot's access, and removes it from its conversations.
type RemoveBot struct {
	ID   uint64
	Name string
}

// Type returns "remove_bot".
func (*RemoveBot) Type() string { return TypeRemoveBot }

// RequestID returns the id.
func (f *RemoveBot) RequestID() uint64 { return f.ID }

func (f *RemoveBot) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRemoveBot)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "name", f.Name)
	return append(dst, '}')
}

func (f *RemoveBot) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Name = r.botName()
	return r.err
}

// RenewBot gives a suspended bot a new token. The bot keeps its conversations and its scope.
type RenewBot struct {
	ID   uint64
	Name string
}

// Type returns "renew_bot".
func (*RenewBot) Type() string { return TypeRenewBot }

// RequestID returns the id.
func (f *RenewBot) RequestID() uint64 { return f.ID }

func (f *RenewBot) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeRenewBot)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "name", f.Name)
	return append(dst, '}')
}

func (f *RenewBot) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Name = r.botName()
	return r.err
}
