package login

import (
	"errors"
	"net/http"

	"github.com/parley-chat/parley/edge/internal/api"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

// passwordChange is the body of a request that sets the password. That ends all sessions, because nobody can tell the
// caller's session from a copy of it. The caller gets a new one.
type passwordChange struct {
	Password string
	Token    bool // as in sessionOptions
}

// changePassword sets the password.
func (h *Handler) changePassword(c *call) (any, error) {
	var body passwordChange
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	hash, err := h.hashNewPassword(c, c.login.User, body.Password)
	if err != nil {
		return nil, err
	}

	err = h.region.Logins.SetPassword(c.ctx, c.login, hash)
	isPending := errors.Is(err, accounts.ErrPending)
	if err != nil && !isPending {
		return nil, err
	}

	h.announce(c, c.login, "password was changed")
	return h.replaceSession(c, hash, body.Token, isPending), nil
}

// secureAccount locks an intruder out. It replaces the password, and keeps no other credential than the passkey behind
// the proof. With such a passkey, the user can do without a password.
func (h *Handler) secureAccount(c *call) (any, error) {
	var body passwordChange
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	var hash string
	var err error
	if body.Password != "" || c.proved == nil {
		if hash, err = h.hashOtherPassword(c, body.Password); err != nil {
			return nil, err
		}
	}

	err = h.region.Logins.Secure(c.ctx, c.login, hash, c.proved)
	isPending := errors.Is(err, accounts.ErrPending)
	if err != nil && !isPending {
		return nil, err
	}

	h.announce(c, c.login, "sign-in methods were reset")
	return h.replaceSession(c, hash, body.Token, isPending), nil
}

// hashOtherPassword is hashNewPassword, but refuses the signed-in user's current password.
func (h *Handler) hashOtherPassword(c *call, password string) (string, error) {
	var isCurrent bool
	err := h.hashes.run(c.ctx, c.addressGroup(), func() { isCurrent = matchesHash(password, c.login.PasswordHash) })
	if err != nil {
		return "", err
	}
	if isCurrent {
		return "", refuse(coded.BadRequest, "password", sentence.PasswordUnchanged)
	}
	return h.hashNewPassword(c, c.login.User, password)
}

// replaceSession signs the caller in again after they have set the password with a hash, and returns the response. If
// that fails, their change has still succeeded, and they sign in by themselves.
func (h *Handler) replaceSession(c *call, hash string, wantsToken, isPending bool) any {
	response := make(map[string]any)
	if isPending {
		c.status = http.StatusAccepted
		response["pending"] = true
	}

	rememberBrowser(c, c.login.User, hash)
	hasCookie := signin.SessionToken(c.r) == api.Token(c.r)
	if wantsToken || hasCookie {
		s, err := h.signInAgain(c, hash, wantsToken)
		if err != nil {
			h.log.Info("cannot sign in a user", "user", c.login.User, "err", err)
		} else if wantsToken {
			response["token"] = s.Token
			response["expires"] = s.Expires
		}
	}

	if len(response) == 0 {
		return nil
	}
	return response
}

// signInAgain starts a session under the name of the caller's device. It rests on the password with a hash or, if that
// is "", on the passkey behind the proof.
func (h *Handler) signInAgain(c *call, hash string, wantsToken bool) (*session, error) {
	l, err := h.region.Logins.Latest(c.ctx, c.login.User)
	if err != nil {
		return nil, err
	}
	if l.PasswordHash != hash {
		return nil, accounts.ErrStale
	}

	device, _ := c.login.FindDevice(c.identity.TokenID) // otherwise the User-Agent names it
	o := sessionOptions{Token: wantsToken, Device: device.Name}
	if hash == "" {
		return h.startSession(c, l, c.proved, o)
	}
	return h.startSession(c, l, nil, o)
}
