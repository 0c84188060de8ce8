package login

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/accounts"
)

const resetText = `Someone asked to reset the password for your Parley account, %s.

To choose a new password or passkey, open this link within one hour:

%s

If you didn't ask for this, you can safely ignore this email. Your account hasn't changed.
`

// forgot e-mails a reset link to the account with a name, or to those with an address. It responds before it looks for
// them, so neither the response nor its time depends on whether there are any.
func (h *Handler) forgot(c *call) (any, error) {
	var body struct{ User string }
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	who := strings.TrimSpace(body.User)
	switch {
	case !h.notifier.SendsMail():
		return nil, errNoMail
	case who == "" || len(who) > wire.MaxEmail:
		return nil, refuse(wire.CodeBadRequest, "user", "Enter your username or email address.")
	case !h.enqueue(func(ctx context.Context) error { return h.mailResetLinks(ctx, who) }):
		return nil, errBusy
	}
	c.status, c.isCharged = http.StatusAccepted, true
	return struct{}{}, nil
}

func (h *Handler) mailResetLinks(ctx context.Context, who string) error {
	if !strings.Contains(who, "@") {
		l, err := h.region.Logins.Get(ctx, who)
		if errors.Is(err, accounts.ErrNoAccount) {
			return nil
		}
		if err != nil {
			return err
		}
		return h.MailResetLink(ctx, l)
	}
	found, err := h.region.Logins.FindByEmail(ctx, who)
	for _, l := range found {
		err = errors.Join(err, h.MailResetLink(ctx, l))
	}
	return err
}

// MailResetLink e-mails a reset link to an active account's confirmed address, if it has one.
func (h *Handler) MailResetLink(ctx context.Context, l *accounts.Login) error {
	if l.Email == "" || l.IsDeactivated {
		return nil
	}
	if err := h.notifier.AdmitMail(ctx, "reset for ", l.User, l.Email); err != nil {
		return fmt.Errorf("reset link for %s: %w", l.User, err)
	}
	link, err := h.region.Logins.CreateLink(ctx, l.User, accounts.ResetByEmail, "")
	if err != nil {
		return fmt.Errorf("reset link for %s: %w", l.User, err)
	}
	text := fmt.Sprintf(resetText, l.User, h.linkURL(h.region.Name(), resetLink, link.Secret))
	return h.notifier.SendMail(ctx, l.User, l.Email, "Reset your Parley password", text)
}

// reset redeems a reset link, which signs out all devices. The user then signs in as usual.
func (h *Handler) reset(c *call) (any, error) {
	var body struct {
		Link string
		credential
	}
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	link, err := h.checkUserLink(c, resetLink, body.Link)
	if err != nil {
		return nil, err
	}
	hash, passkey, _, err := h.newCredential(c, link.User, body.credential)
	if err != nil {
		return nil, err
	}
	l, err := h.region.Logins.Latest(c.ctx, link.User) // with the address, which the reset may remove
	if err != nil {
		return nil, err
	}
	response := map[string]any{"user": l.User}
	if _, err := h.region.Logins.ResetPassword(c.ctx, link.Secret, hash, passkey); errors.Is(err, accounts.ErrPending) {
		response["pending"] = true
	} else if err != nil {
		return nil, err
	}
	h.throttle.forgiveGuesses(l.User)
	h.throttle.forgiveGuesses(browserCounter(l.User))
	rememberBrowser(c, l.User, hash)
	h.announce(c, l, "password was reset")
	return response, nil
}
