package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeReport = "report"
	TypeBan    = "ban"
	TypeUnban  = "unban"
	TypeBans   = "bans"
)

// Report asks the administrators to review a message.
type Report struct {
	ID     uint64
	Conv   event.Conv
	Ref    event.ID
	Reason string // such as event.ReasonSpam
	Text   string // what the reporter has decrypted; only in an encrypted conversation
}

// Type returns "report".
func (*Report) Type() string { return TypeReport }

// RequestID returns the id.
func (f *Report) RequestID() uint64 { return f.ID }

func (f *Report) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeReport)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = idField(dst, "ref", f.Ref)
	dst = strField(dst, "reason", f.Reason)
	dst = optStrField(dst, "text", f.Text)
	return append(dst, '}')
}

func (f *Report) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Ref = r.ref()
	r.need("reason")
	f.Reason = r.checked("reason", event.CheckReason)
	f.Text = r.optStr("text", event.MaxText)
	return r.err
}

// Ban removes a user and their bots from a room, and keeps them out.
type Ban struct {
	ID   uint64
	Conv event.Conv
	User string
}

// Type returns "ban".
func (*Ban) Type() string { return TypeBan }

// RequestID returns the id.
func (f *Ban) RequestID() uint64 { return f.ID }

func (f *Ban) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeBan)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "user", f.User)
	return append(dst, '}')
}

func (f *Ban) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	r.need("user")
	f.User = r.checked("user", event.CheckUser)
	return r.err
}

// Unban lifts a ban. It does not add the user to the room.
type Unban struct {
	ID   uint64
	Conv event.Conv
	User string
}

// Type returns "unban".
func (*Unban) Type() string { return TypeUnban }

// RequestID returns the id.
func (f *Unban) RequestID() uint64 { return f.ID }

func (f *Unban) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeUnban)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = strField(dst, "user", f.User)
	return append(dst, '}')
}

func (f *Unban) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	r.need("user")
	f.User = r.checked("user", event.CheckUser)
	return r.err
}

// ListBans requests the users who are banned from a room, sorted by name.
type ListBans struct {
	ID    uint64
	Conv  event.Conv
	After string // the last user of the previous page; "" for the first page
	Limit int
}

// Type returns "bans".
func (*ListBans) Type() string { return TypeBans }

// RequestID returns the id.
func (f *ListBans) RequestID() uint64 { return f.ID }

func (f *ListBans) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeBans)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	dst = optStrField(dst, "after", f.After)
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *ListBans) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.After = r.checked("after", event.CheckUser)
	f.Limit = r.limit()
	return r.err
}

// Bans answers a ListBans.
type Bans struct {
	Re   uint64
	Conv event.Conv
	Bans []BannedUser
	More bool
}

// Type returns "bans".
func (*Bans) Type() string { return TypeBans }

// Answers returns re.
func (f *Bans) Answers() uint64 { return f.Re }

func (f *Bans) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeBans)
	dst = intField(dst, "re", f.Re)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "bans", f.Bans, appendBannedUser)
	dst = boolField(dst, "more", f.More)
	return append(dst, '}')
}

func (f *Bans) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Conv = r.conv("conv")
	f.Bans = objects(&r, "bans", (*reader).bannedUser)
	f.More = r.boolean("more")
	return r.err
}

// BannedUser is a ban in force.
type BannedUser struct {
	User string
	By   string // an owner, or event.Administrator
	TS   int64  // Unix milliseconds
}

func appendBannedUser(dst []byte, b BannedUser) []byte {
	dst = appendString(append(dst, `{"user":`...), b.User)
	dst = strField(dst, "by", b.By)
	dst = intField(dst, "ts", b.TS)
	return append(dst, '}')
}

func (r *reader) bannedUser() BannedUser {
	return BannedUser{User: r.str("user", anySize), By: r.str("by", anySize), TS: r.number("ts")}
}
