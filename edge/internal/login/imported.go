package login

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

const claimText = `Your team has moved to Parley, and your messages are already there. Your username is %s.

To claim your account and choose a password or passkey, open this link within 14 days:

%s

The link works once. Don't share it, because whoever opens it can read your messages.
`

var errUnclaimed = refuse(coded.Conflict, "user", sentence.UsernameImported)

// MailClaimLink e-mails a claim link to the address of an imported account. It requires a mail server.
func (h *Handler) MailClaimLink(ctx context.Context, l *accounts.Login) error {
	return h.notifier.SendMail(ctx, "claim for ", l.User, l.Email, func() (subject, text string, err error) {
		url, _, err := h.ResetLink(ctx, l.User, accounts.ClaimImported)
		return "Claim your Parley account", fmt.Sprintf(claimText, l.User, url), err
	})
}
