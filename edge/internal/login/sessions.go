package login

import (
	"cmp"
	"errors"
	"net/http"
	"strings"
	"time"
	"unicode"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/region/accounts"
)

const (
	// sessionsPerMinute limits a user's sign-ins at a node, because each is written to all regions.
	sessionsPerMinute = 20
	// maxLeeway is the most that auth.leeway adds to the life of a token. Its device, and so its revocation, last
	// that much longer.
	maxLeeway = 5 * time.Minute
	// maxLabel bounds the name of a device, in code points.
	maxLabel = 50
)

// sessionOptions are the fields of each request that starts a session.
type sessionOptions struct {
	Token  bool   // return the token instead of setting the cookie
	Device string // "" for a name from the User-Agent

	approver auth.Identity // the session that has approved this one, or zero
}

// session is the response to a request that starts a session.
type session struct {
	User    string    `json:"user"`
	Expires time.Time `json:"expires"`
	Token   string    `json:"token,omitempty"`
	Conv    string    `json:"conv,omitempty"` // the room that a newcomer has joined
}

// startSession signs a device in to an account whose credential was verified. passkey is the one that was used, or nil.
func (h *Handler) startSession(
	c *call, l *accounts.Login, passkey *accounts.Passkey, o sessionOptions,
) (*session, error) {
	now := time.Now()
	if err := tooManyAttempts(h.throttle.admit("sessions of "+l.User, sessionsPerMinute, now)); err != nil {
		return nil, err
	}

	s := &session{User: l.User, Expires: now.Add(c.cfg.SessionLife).UTC().Truncate(time.Second)}
	if last := o.approver.Expires; !last.IsZero() && last.Before(s.Expires) {
		s.Expires = last.UTC()
	}
	device, err := h.region.Logins.AddDevice(c.ctx, l, accounts.SignIn{
		Name:     cmp.Or(label(o.Device), deviceName(c.r.UserAgent())),
		Address:  c.address().String(),
		Expires:  s.Expires.Add(maxLeeway),
		Passkey:  passkey,
		Approver: o.approver.TokenID,
	})
	if err != nil {
		return nil, err
	}

	token, err := auth.IssueWithID(c.cfg.Key, device.ID, l.User, "", s.Expires)
	if err != nil {
		return nil, err
	}
	if o.Token {
		s.Token = token
	} else {
		signin.SetSession(c.w, c.r, token, c.cfg.SessionLife)
	}

	h.log.Info("user signed in", "user", l.User, "address", c.address())
	return s, nil
}

// spend returns errSpent unless this is the first use of a user's one-time value, which is valid for at most life.
func (h *Handler) spend(c *call, user, value string, life time.Duration, errSpent error) error {
	now := time.Now()
	if err := tooManyAttempts(h.throttle.admit("spent by "+user, sessionsPerMinute, now)); err != nil {
		return err
	}

	isFirst, err := h.region.Accounts.Spend(c.ctx, user, value, now.Add(life+maxLeeway)) // clocks differ
	if err == nil && !isFirst {
		return errSpent
	}
	return err
}

// label returns a name that a client has chosen as one short line of visible characters.
func label(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	letters := []rune(strings.Join(words, " "))
	return string(letters[:min(len(letters), maxLabel)])
}

// A product is recognized by a mark in the User-Agent. The first match wins, since a browser's User-Agent also names
// other browsers.
type product struct{ mark, name string }

var (
	browsers = []product{
		{"Edg", "Edge"}, {"OPR/", "Opera"}, {"SamsungBrowser/", "Samsung Internet"}, {"Firefox/", "Firefox"},
		{"FxiOS/", "Firefox"}, {"Chrome/", "Chrome"}, {"CriOS/", "Chrome"}, {"Safari/", "Safari"},
	}
	systems = []product{
		{"iPhone", "iPhone"}, {"iPad", "iPad"}, {"Android", "Android"}, {"CrOS", "ChromeOS"}, {"Windows", "Windows"},
		{"Macintosh", "macOS"}, {"Linux", "Linux"},
	}
)

// deviceName returns a name such as "Firefox on Linux" for a User-Agent.
func deviceName(agent string) string {
	find := func(products []product) string {
		for _, p := range products {
			if strings.Contains(agent, p.mark) {
				return p.name
			}
		}
		return ""
	}

	browser := find(browsers)
	system := find(systems)
	if browser != "" && system != "" {
		return browser + " on " + system
	}
	return cmp.Or(browser, system, label(agent), "Unknown device")
}

func (h *Handler) listDevices(c *call) (any, error) {
	type device struct {
		ID        string `json:"id"`
		Name      string `json:"name"`
		Address   string `json:"address"`
		Created   int64  `json:"created"`
		Expires   int64  `json:"expires"`
		IsCurrent bool   `json:"current"`
	}

	devices := []device{}
	for _, d := range c.login.Devices {
		devices = append(devices, device{
			ID:        d.ID,
			Name:      d.Name,
			Address:   d.Address,
			Created:   d.Created.UnixMilli(),
			Expires:   d.Expires.Add(-maxLeeway).UnixMilli(),
			IsCurrent: d.ID == c.identity.TokenID,
		})
	}
	return map[string]any{"devices": devices}, nil
}

// signOutDevice responds with a body only if the device's sessions may still be open.
func (h *Handler) signOutDevice(c *call) (any, error) {
	err := h.region.Logins.SignOut(c.ctx, c.login.User, c.r.PathValue("id"))
	if !errors.Is(err, accounts.ErrPending) {
		return nil, err
	}
	c.status = http.StatusAccepted
	return map[string]bool{"pending": true}, nil
}
