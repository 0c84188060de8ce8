package notify

import (
	"context"
	"crypto/rand"
	"fmt"
	"math/big"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// codeLife is how long a user can confirm an address with the code that was sent there.
const codeLife = time.Hour

// SendsMail reports whether users can have digests sent to them by e-mail.
func (n *Notifier) SendsMail() bool { return n != nil && n.cfg.Mail != nil }

// ChangeEmail sets the address for the digests of a user whom this region serves, or removes it if it is "". It sends a
// code to an address that the user has not confirmed, and returns when the mail server has accepted the message. issued
// is when the token of the request was issued, in Unix seconds: revoking the user's tokens up to then removes the
// address.
func (n *Notifier) ChangeEmail(ctx context.Context, user, address string, issued int64) error {
	known, err := n.region.Accounts.Notifications(ctx, []string{user})
	if err != nil {
		return err
	}

	if address == "" || address == state.ConfirmedEmail(known[user]) {
		return n.region.Accounts.ChangeNotifications(ctx, &logpb.NotificationChange{User: user, Email: &address})
	}
	if n.cfg.Mail == nil {
		return coded.New(coded.Unsupported, sentence.EmailOff)
	}

	return n.SendMail(ctx, "", user, address, func() (subject, text string, err error) {
		number, err := rand.Int(rand.Reader, big.NewInt(1_000_000))
		if err != nil {
			return "", "", err
		}

		code := fmt.Sprintf("%06d", number)
		err = n.region.Accounts.ChangeNotifications(ctx, &logpb.NotificationChange{
			User: user, Email: &address, Issued: issued,
			NewCode: &logpb.EmailCode{Code: code, Expires: n.cfg.Now().Add(codeLife).UnixMilli()},
		})
		return "Your verification code is " + code, codeText(code, n.cfg.URL), err
	})
}

func codeText(code, link string) string {
	return fmt.Sprintf(`Your verification code is %s. It expires in one hour.

To get email summaries of your unread messages, enter this code in your notification settings: %s

If you didn't request this code, you can safely ignore this email.
`, code, link)
}
