package wire

import (
	"crypto/ecdh"
	"encoding/base64"
	"errors"
	"net/mail"
	"regexp"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// This file has the frames of a user's settings for conversations, and of notifications without an active client.

// The values of a level: which messages of a conversation notify the user.
const (
	LevelAll      = "all"
	LevelMentions = "mentions"
	LevelNone     = "none"
	// LevelDefault removes the chosen level. A conversation without a level has that of all conversations. If the user has
	// chosen none for these either, it is LevelAll in direct conversations and LevelMentions in rooms.
	LevelDefault = "default"
)

// Push adds the Web Push subscription of a browser, or replaces its keys.
type Push struct {
	ID           uint64
	Subscription PushSubscription
}

// PushSubscription is what PushManager.subscribe returns in a browser.
type PushSubscription struct {
	Endpoint string
	P256DH   string // the browser's public key, in base64url
	Auth     string // its secret, in base64url
}

// Unpush removes a subscription.
type Unpush struct {
	ID       uint64
	Endpoint string
}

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
	Email        *string // "" for no e-mail
	// EmailCode is the code that the server has sent to the address. It confirms the address; "" if it is missing.
	EmailCode string
}

// QuietHours are the times of the day between which a user is not notified. The zero value means none.
type QuietHours struct {
	From string // such as 22:00
	To   string
	Zone string // such as Europe/Berlin
}

// Notifications answers a Notify, or has the settings after another client of the user has changed them.
type Notifications struct {
	Re    uint64 // 0 if it answers no request
	Level string // of conversations that are not in Convs; "" for LevelAll in direct conversations and LevelMentions in rooms
	Convs []ConvLevel
	Quiet *QuietHours // nil for none
	Email *string     // "" for no e-mail; nil if the server sends none
	// EmailConfirmed reports whether the user has confirmed the address. Until then the server sends no digests.
	EmailConfirmed bool
	Favourites     []event.Conv
	MarkedUnread   []event.Conv // shown as unread, whatever the user has read
	Changed        int64        // of the latest change, or 0. The highest counts, and of equal ones the last to arrive
}

// ConvLevel is the level of one conversation.
type ConvLevel struct {
	Conv  event.Conv
	Level string
}

// Type returns "push".
func (*Push) Type() string { return TypePush }

// Type returns "unpush".
func (*Unpush) Type() string { return TypeUnpush }

// Type returns "notify".
func (*Notify) Type() string { return TypeNotify }

// Type returns "notify".
func (*Notifications) Type() string { return TypeNotify }

// RequestID returns the id.
func (f *Push) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Unpush) RequestID() uint64 { return f.ID }

// RequestID returns the id.
func (f *Notify) RequestID() uint64 { return f.ID }

// Answers returns re.
func (f *Notifications) Answers() uint64 { return f.Re }

func (f *Push) appendTo(dst []byte) []byte {
	dst = intField(beginFrame(dst, TypePush), "id", f.ID)
	dst = appendString(append(appendName(dst, "subscription"), `{"endpoint":`...), f.Subscription.Endpoint)
	dst = appendString(append(appendName(dst, "keys"), `{"p256dh":`...), f.Subscription.P256DH)
	return append(strField(dst, "auth", f.Subscription.Auth), "}}}"...)
}

func (f *Unpush) appendTo(dst []byte) []byte {
	return append(strField(intField(beginFrame(dst, TypeUnpush), "id", f.ID), "endpoint", f.Endpoint), '}')
}

func (f *Notify) appendTo(dst []byte) []byte {
	dst = intField(beginFrame(dst, TypeNotify), "id", f.ID)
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
	return append(optStrField(dst, "email_code", f.EmailCode), '}')
}

func (q *QuietHours) appendTo(dst []byte) []byte {
	if *q == (QuietHours{}) {
		return append(dst, "{}"...)
	}
	dst = appendString(append(dst, `{"from":`...), q.From)
	return append(strField(strField(dst, "to", q.To), "zone", q.Zone), '}')
}

func (f *Notifications) appendTo(dst []byte) []byte {
	dst = optIntField(beginFrame(dst, TypeNotify), "re", f.Re)
	dst = append(appendName(optStrField(dst, "level", f.Level), "convs"), '{')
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
	return append(optIntField(dst, "changed", f.Changed), '}')
}

func (r *reader) push() *Push {
	return &Push{ID: r.positive("id"), Subscription: object(r, "subscription", r.need("subscription"), func(r *reader) PushSubscription {
		s := PushSubscription{Endpoint: r.endpoint()}
		keys := object(r, "keys", r.need("keys"), func(r *reader) [2]string {
			r.need("p256dh")
			r.need("auth")
			return [2]string{parsed(r, "p256dh", parsePublicKey), parsed(r, "auth", parsePushSecret)}
		})
		s.P256DH, s.Auth = keys[0], keys[1]
		return s
	})}
}

// endpoint reads the URL of a push service. The server checks whether it may send requests there.
func (r *reader) endpoint() string {
	endpoint := r.str("endpoint", MaxEndpoint)
	if !strings.HasPrefix(endpoint, "https://") && !strings.HasPrefix(endpoint, "http://") {
		r.fail("endpoint", CodeBadRequest, "want the URL that the browser gives, such as https://push.example.net/x")
	}
	return endpoint
}

func parsePublicKey(s string) (string, error) {
	point, err := decodeBase64URL(s)
	if err == nil {
		_, err = ecdh.P256().NewPublicKey(point)
	}
	if err != nil {
		return "", errors.New("want a public key of P-256 in base64url, as the browser gives it")
	}
	return s, nil
}

func parsePushSecret(s string) (string, error) {
	if secret, err := decodeBase64URL(s); err != nil || len(secret) != 16 {
		return "", errors.New("want 16 bytes in base64url, as the browser gives them")
	}
	return s, nil
}

func decodeBase64URL(s string) ([]byte, error) {
	return base64.RawURLEncoding.DecodeString(strings.TrimRight(s, "="))
}

func (r *reader) notify() *Notify {
	f := &Notify{ID: r.positive("id"), Conv: r.optConv("conv"), Level: r.level("level", r.opt("level"))}
	f.Favourite, f.MarkedUnread = r.convSetting("favourite"), r.convSetting("marked_unread")
	if !f.Conv.IsZero() && f.Level == "" && f.Favourite == nil && f.MarkedUnread == nil {
		r.fail("level", CodeBadRequest, `missing beside conv, want "all", "mentions", "none" or "default", or favourite or marked_unread`)
	}
	if value := r.opt("quiet"); value != nil {
		quiet := object(r, "quiet", value, (*reader).quietHours)
		f.Quiet = &quiet
	} else if r.isNull("quiet") {
		f.Quiet = &QuietHours{}
	}
	if r.opt("email") != nil {
		email := parsed(r, "email", parseEmail)
		f.Email = &email
	}
	if r.opt("email_code") != nil {
		f.EmailCode = parsed(r, "email_code", parseEmailCode)
	}
	return f
}

// convSetting reads an optional boolean that applies to conv.
func (r *reader) convSetting(name string) *bool {
	if r.opt(name) == nil {
		return nil
	}
	r.need("conv")
	on := r.boolean(name)
	return &on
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

var (
	timeOfDay = regexp.MustCompile(`^([01][0-9]|2[0-3]):[0-5][0-9]$`)
	emailCode = regexp.MustCompile(`^[0-9]{6}$`)
	address   = regexp.MustCompile(`^[^\s@<>"(),:;\\]+@[^\s@<>"(),:;\\]+$`)
)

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
		r.fail("to", CodeBadRequest, `the same as from: want another time, or the level "none"`)
	}
	return q
}

// parseEmail accepts a plain address, and "" for none.
func parseEmail(s string) (string, error) {
	if s == "" {
		return "", nil
	}
	if a, err := mail.ParseAddress(s); err != nil || a.Address != s || len(s) > MaxEmail || !address.MatchString(s) {
		return "", errors.New("want one address, such as bob@example.net")
	}
	return s, nil
}

func parseEmailCode(s string) (string, error) {
	if !emailCode.MatchString(s) {
		return "", errors.New("want the six digits in the e-mail")
	}
	return s, nil
}

func (r *reader) notifications() *Notifications {
	f := &Notifications{
		Re: r.optRe(), Level: r.optStr("level", anySize), EmailConfirmed: r.boolean("email_confirmed"),
		Favourites: r.convs("favourites", anySize), MarkedUnread: r.convs("marked_unread", anySize), Changed: r.number("changed"),
	}
	if value := r.opt("email"); value != nil {
		email := r.text("email", value, anySize)
		f.Email = &email
	}
	for name, value := range elements(r.container("convs", r.opt("convs"), '{')) {
		conv, err := parseConv(unquote(name))
		if err != nil {
			r.bad("convs", err)
		}
		f.Convs = append(f.Convs, ConvLevel{Conv: conv, Level: r.text("convs", value, anySize)})
	}
	if value := r.opt("quiet"); value != nil {
		quiet := object(r, "quiet", value, (*reader).quietHours)
		f.Quiet = &quiet
	}
	return f
}
