package login

import (
	"context"
	"fmt"
	"net/http"
	"net/mail"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/notify"
)

const confirmText = `To use this address for your Parley account, %s, open this link within 24 hours:

%s

If you didn't ask for this, you can safely ignore this email.
`

const noticeText = `The %s for your Parley account, %s.

Time: %s
Device: %s
IP address: %s

If this wasn't you, contact your administrator right away.
`

// announce logs a change of how a user signs in, and tells them at the address in l. what completes "Your Parley", as
// "password was changed" does.
func (h *Handler) announce(c *call, l *accounts.Login, what string) {
	h.log.Info("account changed", "user", l.User, "change", what, "address", c.address())
	if l.Email == "" || !h.notifier.SendsMail() {
		return
	}

	text := fmt.Sprintf(noticeText,
		what, l.User, time.Now().UTC().Format("January 2, 2006, 15:04 MST"), deviceName(c.r.UserAgent()), c.address())
	h.outbox.add(func(ctx context.Context) (*notify.Letter, error) {
		compose := func() (string, string, error) { return "Your Parley " + what, text, nil }
		return h.notifier.WriteMail(ctx, what+" for ", l.User, l.Email, compose)
	})
}

// changeEmail sends a link that confirms an address, or removes the address.
func (h *Handler) changeEmail(c *call) (any, error) {
	var body struct{ Email *string }
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	if body.Email == nil {
		return nil, refuse(coded.BadRequest, "email",
			sentence.Plain(`email: missing: want an address, or "" to remove it`))
	}

	address := strings.TrimSpace(*body.Email)
	if address == "" {
		err := h.region.Logins.RemoveEmail(c.ctx, c.login)
		if err == nil {
			h.announce(c, c.login, "email address was removed")
		}
		return nil, err
	}

	if a, err := mail.ParseAddress(address); err != nil || a.Address != address || len(address) > wire.MaxEmail {
		return nil, refuse(coded.BadRequest, "email", sentence.AccountEmailInvalid)
	}

	c.status = http.StatusAccepted
	return struct{}{}, h.mailConfirmation(c, address)
}

func (h *Handler) mailConfirmation(c *call, address string) error {
	if !h.notifier.SendsMail() {
		return errNoMail
	}

	user := c.login.User
	err := h.notifier.SendMail(c.ctx, "confirmation for ", user, address, func() (subject, text string, err error) {
		link, err := h.region.Logins.CreateLink(c.ctx, user, accounts.ConfirmEmail, address)
		text = fmt.Sprintf(confirmText, user, h.linkURL(h.region.Name(), emailLink, link.Secret))
		return "Confirm your email address for Parley", text, err
	})
	if coded.CodeOf(err) == coded.Conflict {
		return refuse(coded.RateLimited, "email", sentence.AccountEmailLimit)
	}
	return err
}

// confirmEmail redeems the link from changeEmail, and tells the previous address.
func (h *Handler) confirmEmail(c *call) (any, error) {
	var body struct{ Link string }
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	link, err := h.checkUserLink(c, emailLink, body.Link)
	if err != nil {
		return nil, err
	}
	before, err := h.region.Logins.Latest(c.ctx, link.User)
	if err != nil {
		return nil, err
	}

	l, err := h.region.Logins.ConfirmEmail(c.ctx, link.Secret)
	if err != nil {
		return nil, err
	}

	if l.Email != before.Email {
		h.announce(c, before, "email address was changed")
	}
	return map[string]string{"user": l.User, "email": l.Email}, nil
}
