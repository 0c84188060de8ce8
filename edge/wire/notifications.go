package wire

import (
	"errors"
	"net/mail"
	"regexp"

	"github.com/parley-chat/parley/region/event"
)

// TypeNotify is the frame type, the value of t.
const TypeNotify = "notify"

// Size limits of a time zone's name and of an email address, in bytes.
const (
	MaxZone  = 64
	MaxEmail = 254
)

// The values of a level: which messages of a conversation notify the user.
const (
	LevelAll      = "all"
	LevelMentions = "mentions"
	LevelNone     = "none"
	// LevelDefault removes the chosen level. A conversation without a level has that of all conversations. If the user
	// has chosen none for these either, it is LevelAll in direct conversations and LevelMentions in rooms.
	LevelDefault = "default"
)

var (
	timeOfDay = regexp.MustCompile(`^([01][0-9]|2[0-3]):[0-5][0-9]$`)
	emailCode = regexp.MustCompile(`^[0-9]{6}$`)
	address   = regexp.MustCompile(`^[^\s@<>"(),:;\\]+@[^\s@<>"(),:;\\]+$`)
)

// Notify changes the user's settings for conversations, and when and how the user is notified. It requests all of these
// settings. Fields that are missing keep their value.
type Notify struct {
	ID    uint64
	Conv  event.Conv // to which Level applies; zero for all conversations without a level of their own
	Level string     // LevelAll, LevelMentions, LevelNone, LevelDefault, or "" to keep it
	// Favourite and MarkedUnread change these settings of Conv; nil to keep them.
	Favourite    *bool
	MarkedUnread *bool
	Quiet        *QuietHours
	Email        *string // "" for no email
	// EmailCode is the code that the server has sent to the address. It confirms the address; "" if it is missing.
	EmailCode string
	// Ref is a message of Conv: the first unread one with MarkedUnread, or the one to which Saved applies.
	Ref   event.ID
	Saved *bool // adds Ref to the user's saved messages, or removes it
}

// Type returns "notify".
func (*Notify) Type() string { return TypeNotify }

// RequestID returns the id.
func (f *Notify) RequestID() uint64 { return f.ID }

func (f *Notify) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeNotify)
	dst = intField(dst, "id", f.ID)
	if !f.Conv.IsZero() {
		dst = convField(dst, "conv", f.Conv)
	}
	dst = optStrField(dst, "level", f.Level)
	if f.Favourite != nil {
		dst = boolField(dst, "favourite", *f.Favourite)
	}
	if f.MarkedUnread != nil {
		dst = boolField(dst, "marked_unread", *f.MarkedUnread)
	}
	if f.Quiet != nil {
		dst = f.Quiet.appendTo(appendName(dst, "quiet"))
	}
	if f.Email != nil {
		dst = strField(dst, "email", *f.Email)
	}
	dst = optStrField(dst, "email_code", f.EmailCode)
	if !f.Ref.IsZero() {
		dst = idField(dst, "ref", f.Ref)
	}
	dst = settingField(dst, "saved", f.Saved)
	return append(dst, '}')
}

func (f *Notify) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.optConv("conv")
	f.Level = r.level("level", r.opt("level"))
	f.Favourite = r.convSetting("favourite")
	f.MarkedUnread = r.convSetting("marked_unread")
	if f.Saved = r.convSetting("saved"); f.Saved != nil || r.opt("ref") != nil {
		f.Ref = r.ref()
	}
	if !f.Conv.IsZero() && f.Level == "" && f.Favourite == nil && f.MarkedUnread == nil && f.Saved == nil {
		r.fail("level", CodeBadRequest,
			`missing: with conv, want "all", "mentions", "none" or "default", or set favourite, marked_unread or saved`)
	}
	f.Quiet = optObject(&r, "quiet", (*reader).quietHours)
	if f.Quiet == nil && r.isNull("quiet") {
		f.Quiet = &QuietHours{}
	}
	if r.opt("email") != nil {
		f.Email = new(r.checked("email", checkEmail))
	}
	f.EmailCode = r.checked("email_code", checkEmailCode)
	return r.err
}

func (r *reader) level(name string, value []byte) string {
	if value == nil {
		return ""
	}
	level := r.text(name, value, anySize)
	switch level {
	case "":
		return LevelDefault
	case LevelAll, LevelMentions, LevelNone, LevelDefault:
	default:
		r.fail(name, CodeBadRequest, `%.80q: want "all", "mentions", "none" or "default"`, level)
	}
	return level
}

// convSetting reads an optional boolean that applies to conv.
func (r *reader) convSetting(name string) *bool {
	if r.opt(name) == nil {
		return nil
	}
	r.need("conv")
	return new(r.boolean(name))
}

// checkEmail accepts a plain address, and "" for none.
func checkEmail(s string) error {
	if s == "" {
		return nil
	}
	if a, err := mail.ParseAddress(s); err != nil || a.Address != s || len(s) > MaxEmail || !address.MatchString(s) {
		return errors.New("want a single email address, such as bob@example.net")
	}
	return nil
}

func checkEmailCode(s string) error {
	if !emailCode.MatchString(s) {
		return errors.New("want the six-digit code from the confirmation email")
	}
	return nil
}

// Notifications answers a Notify, or has the settings after another client of the user has changed them.
type Notifications struct {
	Re uint64 // 0 if it answers no request
	// Level applies to conversations that are not in Convs. "" means LevelAll in direct conversations and LevelMentions
	// in rooms.
	Level string
	Convs []ConvLevel
	Quiet *QuietHours // nil for none
	Email *string     // "" for no email; nil if the server sends none
	// EmailConfirmed reports whether the user has confirmed the address. Until then the server sends no digests.
	EmailConfirmed bool
	Favourites     []event.Conv
	MarkedUnread   []event.Conv // shown as unread, whatever the user has read
	Changed        int64        // of the latest change, or 0. The highest counts, and of equal ones the last to arrive
	Saved          []Bookmark   // the messages that the user has saved for later, the latest saved last
	UnreadFrom     []Bookmark   // the first unread message of those in MarkedUnread that have one
}

// Bookmark names a message.
type Bookmark struct {
	Conv event.Conv
	Ref  event.ID
}

func appendBookmark(dst []byte, b Bookmark) []byte {
	return append(idField(appendConv(append(dst, `{"conv":`...), b.Conv), "ref", b.Ref), '}')
}

func (r *reader) bookmark() Bookmark { return Bookmark{Conv: r.conv("conv"), Ref: r.ref()} }

// ConvLevel is the level of one conversation.
type ConvLevel struct {
	Conv  event.Conv
	Level string
}

// Type returns "notify".
func (*Notifications) Type() string { return TypeNotify }

// Answers returns re.
func (f *Notifications) Answers() uint64 { return f.Re }

func (f *Notifications) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeNotify)
	dst = optIntField(dst, "re", f.Re)
	dst = optStrField(dst, "level", f.Level)
	dst = append(appendName(dst, "convs"), '{')
	for i, c := range f.Convs {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = appendString(append(appendConv(dst, c.Conv), ':'), c.Level)
	}
	dst = append(dst, '}')
	if f.Quiet != nil {
		dst = f.Quiet.appendTo(appendName(dst, "quiet"))
	}
	if f.Email != nil {
		dst = strField(dst, "email", *f.Email)
	}
	dst = optBoolField(dst, "email_confirmed", f.EmailConfirmed)
	if len(f.Favourites) > 0 {
		dst = listField(dst, "favourites", f.Favourites, appendConv)
	}
	if len(f.MarkedUnread) > 0 {
		dst = listField(dst, "marked_unread", f.MarkedUnread, appendConv)
	}
	dst = optIntField(dst, "changed", f.Changed)
	if len(f.Saved) > 0 {
		dst = listField(dst, "saved", f.Saved, appendBookmark)
	}
	if len(f.UnreadFrom) > 0 {
		dst = listField(dst, "unread_from", f.UnreadFrom, appendBookmark)
	}
	return append(dst, '}')
}

func (f *Notifications) decode(r reader) *Error {
	f.Re = r.optRe()
	f.Level = r.optStr("level", anySize)
	f.EmailConfirmed = r.boolean("email_confirmed")
	f.Favourites = r.convs("favourites", anySize)
	f.MarkedUnread = r.convs("marked_unread", anySize)
	f.Changed = r.number("changed")
	f.Saved = objects(&r, "saved", (*reader).bookmark)
	f.UnreadFrom = objects(&r, "unread_from", (*reader).bookmark)
	if r.opt("email") != nil {
		f.Email = new(r.str("email", anySize))
	}
	for name, value := range elements(r.container("convs", r.opt("convs"), '{')) {
		conv, err := parseConv(unquote(name))
		if err != nil {
			r.bad("convs", err)
		}
		f.Convs = append(f.Convs, ConvLevel{Conv: conv, Level: r.text("convs", value, anySize)})
	}
	f.Quiet = optObject(&r, "quiet", (*reader).quietHours)
	return r.err
}

// QuietHours are the times of the day between which a user is not notified. The zero value means none.
type QuietHours struct {
	From string // such as 22:00
	To   string
	Zone string // such as Europe/Berlin
}

func (q *QuietHours) appendTo(dst []byte) []byte {
	if *q == (QuietHours{}) {
		return append(dst, "{}"...)
	}
	dst = appendString(append(dst, `{"from":`...), q.From)
	dst = strField(dst, "to", q.To)
	dst = strField(dst, "zone", q.Zone)
	return append(dst, '}')
}

func (r *reader) quietHours() QuietHours {
	if len(r.fields) == 0 {
		return QuietHours{}
	}
	q := QuietHours{From: r.str("from", anySize), To: r.str("to", anySize), Zone: r.str("zone", MaxZone)}
	for _, x := range [][2]string{{"from", q.From}, {"to", q.To}} {
		if !timeOfDay.MatchString(x[1]) {
			r.fail(x[0], CodeBadRequest, "%.80q: want a time such as 22:00", x[1])
		}
	}
	if q.From == q.To {
		r.fail("to", CodeBadRequest, `equal to from: want a different time, or level "none" to mute all day`)
	}
	return q
}
