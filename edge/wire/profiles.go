package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeProfile  = "profile"
	TypeUsers    = "users"
	TypeFind     = "find"
	TypeProfiles = "profiles"
)

// Limits of Find.
const (
	MaxFound    = 50  // the highest Limit
	MaxFindText = 128 // bytes in Text
)

// SetProfile changes the user's own profile. Nil fields keep their value, and empty ones lose it.
type SetProfile struct {
	ID          uint64
	Name        *string
	Picture     *string // a data URL of a PNG, JPEG, GIF or WebP image
	Status      *string
	StatusUntil int64   // when Status expires, in Unix milliseconds; 0 for never
	TimeZone    *string // an IANA name, such as Europe/Berlin
	HidesTime   *bool   // true removes the time zone, and ignores later ones until it is set to false
}

// Type returns "profile".
func (*SetProfile) Type() string { return TypeProfile }

// RequestID returns the id.
func (f *SetProfile) RequestID() uint64 { return f.ID }

func (f *SetProfile) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeProfile)
	dst = intField(dst, "id", f.ID)
	if f.Name != nil {
		dst = strField(dst, "name", *f.Name)
	}
	if f.Picture != nil {
		dst = strField(dst, "picture", *f.Picture)
	}
	if f.Status != nil {
		dst = strField(dst, "status", *f.Status)
	}
	dst = optIntField(dst, "status_until", f.StatusUntil)
	if f.TimeZone != nil {
		dst = strField(dst, "time_zone", *f.TimeZone)
	}
	if f.HidesTime != nil {
		dst = boolField(dst, "hide_time", *f.HidesTime)
	}
	return append(dst, '}')
}

func (f *SetProfile) decode(r reader) *Error {
	f.ID = r.positive("id")
	if r.opt("name") != nil {
		f.Name = new(r.str("name", event.MaxDisplayName))
	}
	if r.opt("picture") != nil {
		f.Picture = new(r.str("picture", event.MaxPicture))
	}
	if r.opt("status") != nil {
		f.Status = new(r.str("status", event.MaxStatus))
	}
	f.StatusUntil = r.number("status_until")
	if r.opt("time_zone") != nil {
		f.TimeZone = new(r.str("time_zone", event.MaxTimeZone))
	}
	if r.opt("hide_time") != nil {
		f.HidesTime = new(r.boolean("hide_time"))
	}
	return r.err
}

// Profile is what others see of a user, besides the user name. It is an item of Profiles, or announces a change.
type Profile struct {
	User    string
	Name    string // "" if the user has set none
	Picture string // the path of the image at the URL of any region; "" for none
	IsBot   bool   // servers set it only in Profiles
	// IsDeactivated means that the user can't sign in. Servers set it only in Profiles.
	IsDeactivated bool

	Status      string // "" for none
	StatusUntil int64  // when Status expires, in Unix milliseconds; 0 for never. No frame announces that
	TimeZone    string // an IANA name; "" if it is unknown or hidden
	HidesTime   bool   // the user doesn't share their local time
}

// Type returns "profile".
func (*Profile) Type() string { return TypeProfile }

// Answers returns 0.
func (*Profile) Answers() uint64 { return 0 }

func (f *Profile) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeProfile)
	return f.appendAfterUser(strField(dst, "user", f.User))
}

func (f *Profile) appendAfterUser(dst []byte) []byte {
	dst = strField(dst, "name", f.Name)
	dst = optStrField(dst, "picture", f.Picture)
	dst = optBoolField(dst, "bot", f.IsBot)
	dst = optBoolField(dst, "deactivated", f.IsDeactivated)
	dst = optStrField(dst, "status", f.Status)
	dst = optIntField(dst, "status_until", f.StatusUntil)
	dst = optStrField(dst, "time_zone", f.TimeZone)
	dst = optBoolField(dst, "hide_time", f.HidesTime)
	return append(dst, '}')
}

func (f *Profile) decode(r reader) *Error {
	*f = r.profile()
	return r.err
}

// GetProfiles requests the profiles of users.
type GetProfiles struct {
	ID    uint64
	Users []string // without duplicates
}

// Type returns "users".
func (*GetProfiles) Type() string { return TypeUsers }

// RequestID returns the id.
func (f *GetProfiles) RequestID() uint64 { return f.ID }

func (f *GetProfiles) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeUsers)
	dst = intField(dst, "id", f.ID)
	dst = listField(dst, "users", f.Users, appendString)
	return append(dst, '}')
}

func (f *GetProfiles) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Users = r.users("users", 1, MaxUsers)
	return r.err
}

// Find requests the profiles of users by parts of their names.
type Find struct {
	ID    uint64
	Text  string
	Limit int
}

// Type returns "find".
func (*Find) Type() string { return TypeFind }

// RequestID returns the id.
func (f *Find) RequestID() uint64 { return f.ID }

func (f *Find) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeFind)
	dst = intField(dst, "id", f.ID)
	dst = strField(dst, "text", f.Text)
	dst = optIntField(dst, "limit", f.Limit)
	return append(dst, '}')
}

func (f *Find) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Text = r.str("text", MaxFindText)
	f.Limit = int(r.integer("limit", 1, MaxFound, MaxFound))
	return r.err
}

// Profiles answers a GetProfiles or Find.
type Profiles struct {
	Re    uint64
	Users []Profile
	// CanSetStatus says that the user can set a status and a time zone. Servers set it only in response to a
	// GetProfiles that includes the user.
	CanSetStatus bool
}

// Type returns "profiles".
func (*Profiles) Type() string { return TypeProfiles }

// Answers returns re.
func (f *Profiles) Answers() uint64 { return f.Re }

func (f *Profiles) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeProfiles)
	dst = intField(dst, "re", f.Re)
	dst = listField(dst, "users", f.Users, appendProfile)
	dst = optBoolField(dst, "can_set_status", f.CanSetStatus)
	return append(dst, '}')
}

func (f *Profiles) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Users = objects(&r, "users", (*reader).profile)
	f.CanSetStatus = r.boolean("can_set_status")
	return r.err
}

// appendProfile appends an item of Profiles, which has no t.
func appendProfile(dst []byte, p Profile) []byte {
	return p.appendAfterUser(appendString(append(dst, `{"user":`...), p.User))
}

func (r *reader) profile() Profile {
	return Profile{
		User:    r.str("user", anySize),
		Name:    r.str("name", anySize),
		Picture: r.optStr("picture", anySize),
		IsBot:   r.boolean("bot"),

		IsDeactivated: r.boolean("deactivated"),

		Status:      r.optStr("status", anySize),
		StatusUntil: r.number("status_until"),
		TimeZone:    r.optStr("time_zone", anySize),
		HidesTime:   r.boolean("hide_time"),
	}
}
