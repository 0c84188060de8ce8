package login

import (
	"bytes"
	"encoding/base64"
	"errors"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/region/accounts"
)

// A proof says that the user of a session has recently presented a credential again.
const (
	proofHeader = "Parley-Proof"
	proofLife   = 10 * time.Minute
)

func proofPurpose(c *call) string { return "proof of " + c.identity.User + " on " + c.identity.TokenID }

// account describes a user to themselves.
type account struct {
	User        string        `json:"user"`
	IsAdmin     bool          `json:"admin"`
	OpenReports int           `json:"open_reports,omitempty"`
	IsBuiltIn   bool          `json:"built_in"`
	CanInvite   bool          `json:"can_invite"`
	HasPassword bool          `json:"password"`
	Email       string        `json:"email"`
	Pending     string        `json:"pending_email,omitempty"`
	Passkeys    []passkeyInfo `json:"passkeys"`
}

// passkeyInfo describes a passkey. Times are Unix milliseconds.
type passkeyInfo struct {
	ID       string `json:"id"`
	Name     string `json:"name"`
	Created  int64  `json:"created"`
	LastUsed int64  `json:"last_used,omitempty"`
}

func describePasskey(p accounts.Passkey) passkeyInfo {
	info := passkeyInfo{ID: base64.RawURLEncoding.EncodeToString(p.ID), Name: p.Name, Created: p.Created.UnixMilli()}
	if !p.LastUsed.IsZero() {
		info.LastUsed = p.LastUsed.UnixMilli()
	}
	return info
}

// describeAccount also serves users without a built-in account, who can be administrators and invite newcomers.
func (h *Handler) describeAccount(c *call) (_ any, err error) {
	a := account{User: c.identity.User, Passkeys: []passkeyInfo{}}
	if a.IsAdmin, err = h.region.Logins.IsAdministrator(c.ctx, a.User); err != nil {
		return nil, err
	}
	if a.IsAdmin {
		a.OpenReports = h.countOpenReports(c.ctx, a.User)
	}
	if a.CanInvite, err = h.mayInviteNewcomers(c, a.User); err != nil {
		return nil, err
	}

	a.IsBuiltIn = accounts.IsDeviceID(c.identity.TokenID)
	if !a.IsBuiltIn {
		return a, nil
	}

	l, err := h.region.Logins.Latest(c.ctx, a.User)
	if err != nil {
		return nil, err
	}
	a.HasPassword = l.PasswordHash != ""
	a.Email = l.Email
	a.Pending = l.PendingEmail
	for _, p := range l.Passkeys {
		a.Passkeys = append(a.Passkeys, describePasskey(p))
	}
	return a, nil
}

// prove exchanges the user's password or passkey for a proof. A wrong credential is forbidden, not unauthenticated,
// because the session is still valid.
func (h *Handler) prove(c *call) (any, error) {
	var body credential
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	if err := h.checkCredential(c, body); err != nil {
		return nil, err
	}

	expires := time.Now().Add(proofLife).Truncate(time.Second)
	proof, err := c.cfg.Sealer.Seal(proofPurpose(c), true, proofLife)
	return map[string]any{"proof": proof, "expires": expires.UnixMilli()}, err
}

// checkCredential refuses a password or passkey that doesn't belong to the signed-in user.
func (h *Handler) checkCredential(c *call, x credential) error {
	if !x.hasPasskey() {
		_, err := h.checkPassword(c, "proofs of "+c.login.User, x.Password, c.login)
		if errors.Is(err, errWrongPassword) {
			return refuse(wire.CodeForbidden, "password", sentence.PasswordIncorrect)
		}
		return err
	}

	owner, used, err := h.verifyPasskey(c, x.Passkey)
	if r := (*refusal)(nil); errors.As(err, &r) && r.code == wire.CodeUnauthenticated {
		return refuse(wire.CodeForbidden, "passkey", r.message)
	}
	if err != nil {
		return err
	}

	for _, p := range c.login.Passkeys { // the latest record: this region's copy may have a removed passkey
		if owner.User == c.login.User && bytes.Equal(p.ID, used.ID) {
			return nil
		}
	}
	return refuse(wire.CodeForbidden, "passkey", sentence.PasskeyNotYours)
}

// changePassword sets the password, and signs out the other devices.
func (h *Handler) changePassword(c *call) (any, error) {
	var body struct{ Password string }
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	hash, err := h.hashNewPassword(c, c.login.User, body.Password)
	if err != nil {
		return nil, err
	}
	response, err := signedOut(c, h.region.Logins.SetPassword(c.ctx, c.login, hash, c.identity.TokenID))
	if err != nil {
		return nil, err
	}

	rememberBrowser(c, c.login.User, hash)
	h.announce(c, c.login, "password was changed")
	return response, nil
}
