package login

import (
	"encoding/base64"

	"github.com/parley-chat/parley/region/accounts"
)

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
