package login

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/notify"
)

const resetText = `Someone asked to reset the password for your Parley account, %s.

To choose a new password or passkey, open this link within one hour:

%s

If you didn't ask for this, you can safely ignore this email. Your account hasn't changed.
`

// forgot e-mails a reset link to the account with a name, or to the accounts with an address. It responds before the
// lookup, so neither the response nor its timing reveals whether an account exists.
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
		return nil, refuse(coded.BadRequest, "user", sentence.UsernameOrEmailMissing)
	case !h.outbox.plan(func(ctx context.Context) error { return h.mailResetLinks(ctx, who) }):
		return nil, errBusy
	}

	c.status = http.StatusAccepted
	c.isCharged = true
	return struct{}{}, nil
}

// mailResetLinks queues an e-mail for each account that matches a name or an address.
func (h *Handler) mailResetLinks(ctx context.Context, who string) error {
	found, err := h.accountsOf(ctx, who)
	for _, l := range found {
		h.outbox.add(func(ctx context.Context) (*notify.Letter, error) { return h.writeResetLink(ctx, l) })
	}
	return err
}

// accountsOf returns the accounts whose name or confirmed e-mail address is who, ignoring case.
func (h *Handler) accountsOf(ctx context.Context, who string) (found []*accounts.Login, _ error) {
	if event.CheckUser(who) == nil {
		switch l, err := h.region.Logins.Get(ctx, who); {
		case err == nil:
			found = append(found, l)
		case !errors.Is(err, accounts.ErrNoAccount):
			return nil, err
		}
	}

	if !strings.Contains(who, "@") {
		return found, nil
	}

	owners, err := h.region.Logins.FindByEmail(ctx, who)
	isNamed := func(l *accounts.Login) bool { return strings.EqualFold(l.User, who) }
	found = append(found, slices.DeleteFunc(owners, isNamed)...)
	if len(found) > 0 {
		err = nil // a lost shard shouldn't lock out the users of other shards
	}
	return found, err
}

// MailResetLink e-mails a reset link to an active account's confirmed address, if it has one.
func (h *Handler) MailResetLink(ctx context.Context, l *accounts.Login) error {
	letter, err := h.writeResetLink(ctx, l)
	if letter == nil {
		return err
	}
	return letter.SendOnce(ctx)
}

// writeResetLink returns nil for an account that gets no link.
func (h *Handler) writeResetLink(ctx context.Context, l *accounts.Login) (*notify.Letter, error) {
	if l.Email == "" || l.IsDeactivated {
		return nil, nil
	}

	letter, err := h.notifier.WriteMail(ctx, "reset for ", l.User, l.Email, func() (subject, text string, err error) {
		link, err := h.region.Logins.CreateLink(ctx, l.User, accounts.ResetByEmail, "")
		text = fmt.Sprintf(resetText, l.User, h.linkURL(h.region.Name(), resetLink, link.Secret))
		return "Reset your Parley password", text, err
	})
	if err != nil {
		return nil, fmt.Errorf("reset link for %s: %w", l.User, err)
	}
	return letter, nil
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
	h.throttle.forgiveGuesses(strings.ToLower(l.Email))
	h.throttle.forgiveGuesses(browserCounter(l.User))
	rememberBrowser(c, l.User, hash)
	h.announce(c, l, "password was reset")
	return response, nil
}
