package notify

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// codeLife is how long a user can confirm an address with the code that was sent there.
	codeLife = time.Hour
	// maxCodes is how many codes a user can request in a day, and how many a region sends to an address.
	maxCodes = 5
)

// SendsMail reports whether users can have digests sent to them by e-mail.
func (n *Notifier) SendsMail() bool { return n != nil && n.cfg.Mail != nil }

// ChangeEmail sets the address for the digests of a user whom this region serves, or removes it if it is "". It sends a code to
// an address that the user has not confirmed, and returns when the mail server has it. issued is when the token of the
// request was issued, in Unix seconds: revoking the user's tokens up to then removes the address.
func (n *Notifier) ChangeEmail(ctx context.Context, user, address string, issued int64) error {
	known, err := n.region.Accounts.Notifications(ctx, []string{user})
	if err != nil {
		return err
	}
	if address == "" || address == state.ConfirmedEmail(known[user]) {
		return n.region.Accounts.ChangeNotifications(ctx, &logpb.NotificationChange{User: user, Email: &address})
	}
	if n.cfg.Mail == nil {
		return &state.Refusal{
			Code:    "unsupported",
			Message: "Email isn't set up on this server. Ask your administrator to configure notifications.smtp.",
		}
	}
	if err := n.AdmitMail(ctx, "", user, address); err != nil {
		return err
	}
	number, err := rand.Int(rand.Reader, big.NewInt(1_000_000))
	if err != nil {
		return err
	}
	code := fmt.Sprintf("%06d", number)
	change := &logpb.NotificationChange{
		User: user, Email: &address, Issued: issued,
		NewCode: &logpb.EmailCode{Code: code, Expires: n.cfg.Now().Add(codeLife).UnixMilli()},
	}
	if err := n.region.Accounts.ChangeNotifications(ctx, change); err != nil {
		return err
	}
	return n.SendMail(ctx, user, address, "Your verification code is "+code, codeText(code, n.cfg.URL))
}

// SendMail sends a plain text to a user, and returns when the mail server has it. It requires SendsMail.
func (n *Notifier) SendMail(ctx context.Context, user, address, subject, text string) error {
	err := n.cfg.Mail.send(ctx, address, subject, text, rand.Text())
	if errors.Is(err, errRefused) {
		n.cfg.Logger.Info("the mail server rejected a recipient", "user", user, "err", err)
		return &state.Refusal{
			Code:    state.BadRequest,
			Message: "We couldn't send email to this address. Check it and try again.",
		}
	}
	n.observe(byMail, err)
	if err != nil {
		n.cfg.Logger.Warn("cannot send an email", "user", user, "err", err)
		return fmt.Errorf("%w: %w", shard.ErrUnavailable, err)
	}
	return nil
}

// AdmitMail counts an e-mail, and returns a Refusal if the user or the address has had too many today. Each purpose
// has its own count, so requests for one cannot use up another. That of verification codes is "".
func (n *Notifier) AdmitMail(ctx context.Context, purpose, user, address string) error {
	for _, subject := range []string{"user " + user, "address " + canonicalAddress(address)} {
		if err := n.countMail(ctx, purpose+subject); err != nil {
			return err
		}
	}
	return nil
}

// countMail returns a Refusal if a user or an address has caused too many e-mails today.
func (n *Notifier) countMail(ctx context.Context, subject string) error {
	hash := sha256.Sum256([]byte(subject))
	shards := n.region.Shards()
	_, err := shards[event.UserShard(subject, len(shards))].Execute(ctx, &logpb.Command{MailQuota: &logpb.MailQuota{Subject: hash[:16], Limit: maxCodes}})
	return err
}

// canonicalAddress returns the same text for all spellings of an address. It is in lower case, and the name before the @ has no
// dots and no part after a plus.
func canonicalAddress(address string) string {
	name, host, _ := strings.Cut(strings.ToLower(address), "@")
	name, _, _ = strings.Cut(name, "+")
	return strings.ReplaceAll(name, ".", "") + "@" + host
}

func codeText(code, link string) string {
	return fmt.Sprintf(`Your verification code is %s. It expires in one hour.

To get email summaries of your unread messages, enter this code in your notification settings: %s

If you didn't request this code, you can safely ignore this email.
`, code, link)
}
