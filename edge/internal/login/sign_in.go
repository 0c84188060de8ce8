package login

import (
	"cmp"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/go-webauthn/webauthn/protocol"

	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/event"
)

var errWrongPassword = coded.New(coded.Unauthenticated, sentence.SignInIncorrect)

// describe says how people can sign in.
func (h *Handler) describe(c *call) (any, error) {
	if c.cfg == nil {
		return map[string]any{"accounts": false}, nil
	}

	domain := h.passkeyDomain(c)
	if protocol.ValidateRPID(domain) != nil { // such as a name without a dot: pages must not offer passkeys
		domain = ""
	}

	return map[string]any{
		"accounts":       true,
		"sign_up":        c.cfg.SignUp,
		"email":          h.notifier.SendsMail(),
		"min_password":   minPassword,
		"passkey_domain": domain,
	}, nil
}

// passkeyDomain returns the relying party ID of WebAuthn, or "" if there is only an IP address.
func (h *Handler) passkeyDomain(c *call) string {
	own, err := url.Parse(h.node.RegionURL(h.region.Name()))
	if err != nil || net.ParseIP(own.Hostname()) != nil {
		return c.cfg.PasskeyDomain
	}
	return cmp.Or(c.cfg.PasskeyDomain, strings.ToLower(own.Hostname()))
}

func (h *Handler) signInWithPassword(c *call) (any, error) {
	var body struct {
		User, Password string
		sessionOptions
	}
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	name := strings.ToLower(strings.TrimSpace(body.User))
	if len(name) > wire.MaxEmail || (event.CheckUser(name) != nil && !strings.Contains(name, "@")) {
		return nil, errWrongPassword
	}

	found, err := h.accountsOf(c.ctx, name)
	if err != nil {
		return nil, err
	}

	signIn := func(c *call, counter string, candidates []*accounts.Login) (any, error) {
		l, err := h.checkPassword(c, counter, body.Password, candidates[:min(len(candidates), maxCandidates)]...)
		if err != nil {
			return nil, err
		}

		s, err := h.startSession(c, l, nil, body.sessionOptions)
		if errors.Is(err, accounts.ErrStale) { // the password was changed in another region
			return nil, errWrongPassword
		}
		if err == nil && !body.Token {
			rememberBrowser(c, l.User, l.PasswordHash)
		}
		return s, err
	}

	if len(found) == 1 && isKnownBrowser(c, found[0]) {
		return signIn(c, browserCounter(found[0].User), found)
	}
	// Attempts with an e-mail address are counted apart from the username's. Otherwise a lockout would reveal whose
	// address it is.
	return h.limited(func(c *call) (any, error) { return signIn(c, name, found) })(c)
}

// maxCandidates bounds the accounts with the same e-mail address against which a password is checked.
const maxCandidates = 3

// checkPassword returns the first candidate whose password matches, or errWrongPassword. The attempt counts under
// counter.
func (h *Handler) checkPassword(
	c *call, counter, password string, candidates ...*accounts.Login,
) (*accounts.Login, error) {
	if len(candidates) == 0 {
		candidates = []*accounts.Login{{}} // no password matches, which takes just as long to find out
	}

	var wait time.Duration
	match := -1
	err := h.hashes.run(c.ctx, c.addressGroup(), func() { // so that a busy node costs the user no attempt
		wait = h.throttle.admitGuess(counter, time.Now())
		if wait == 0 {
			hasIt := func(l *accounts.Login) bool { return matchesHash(password, l.PasswordHash) }
			match = slices.IndexFunc(candidates, hasIt)
		}
	})
	if err != nil {
		return nil, err
	}

	if err := tooManyAttempts(wait); err != nil {
		c.isUntried = true // or one script with an old password would lock out everyone at its address
		return nil, err
	}
	if match < 0 { // the user is empty for an unknown name, which may be a password in the wrong field
		h.log.Info("incorrect password", "user", candidates[0].User, "address", c.address())
		return nil, errWrongPassword
	}

	h.throttle.forgiveGuesses(counter)
	return candidates[match], nil
}

func (h *Handler) signInWithPasskey(c *call) (any, error) {
	var body struct {
		Passkey json.RawMessage
		sessionOptions
	}
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	l, passkey, err := h.verifyPasskey(c, body.Passkey)
	if err != nil {
		return nil, err
	}

	s, err := h.startSession(c, l, passkey, body.sessionOptions)
	if errors.Is(err, accounts.ErrStale) {
		return nil, refuse(coded.Unauthenticated, "passkey", sentence.PasskeyRemoved)
	}
	return s, err
}

// A browser that has presented an account's current password gets a cookie, which outlasts the session. Its attempts
// then count separately, so strangers cannot lock its user out.
const (
	browserCookie = "__Host-parley-browser"
	browserLife   = 365 * 24 * time.Hour
)

func browserCounter(user string) string { return "browsers of " + user }

func browserPurpose(user, hash string) string { return "browser of " + user + " with " + hash }

func rememberBrowser(c *call, user, hash string) {
	value, err := c.cfg.Sealer.Seal(browserPurpose(user, hash), true, browserLife)
	if err != nil || hash == "" {
		return
	}

	signin.SetCookie(c.w, c.r, &http.Cookie{
		Name:     browserCookie,
		Value:    value,
		Path:     "/",
		MaxAge:   int(browserLife.Seconds()),
		HttpOnly: true,
		Secure:   true,
		SameSite: http.SameSiteStrictMode,
	})
}

func isKnownBrowser(c *call, l *accounts.Login) bool {
	value := signin.Cookie(c.r, browserCookie)
	return value != "" && c.cfg.Sealer.Open(browserPurpose(l.User, l.PasswordHash), value, new(bool)) == nil
}
