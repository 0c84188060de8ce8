package notify

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// maxCodes is how many e-mails with one purpose a region sends in a day: for a user, and to an address.
const maxCodes = 5

// Letter is an e-mail to a user that counts toward the day's limits. It is not safe for concurrent use.
type Letter struct {
	n                       *Notifier
	purpose, user, address  string
	subject, text, occasion string
	counted                 []string // the quotas that Close refunds
}

// Compose returns the content of an e-mail.
type Compose func() (subject, text string, err error)

// WriteMail counts an e-mail, and then composes it. The caller must close it. It requires SendsMail.
//
// It returns a refusal with the code Conflict if the user or the address has had too many e-mails today. Each purpose
// has its own count, so requests for one cannot use up another. The purpose for verification codes is "".
func (n *Notifier) WriteMail(ctx context.Context, purpose, user, address string, compose Compose) (*Letter, error) {
	l := &Letter{n: n, purpose: purpose, user: user, address: address, occasion: rand.Text()}
	var err error
	for _, quota := range []string{purpose + "user " + user, purpose + "address " + canonicalAddress(address)} {
		count := &logpb.MailQuota{Subject: hashOfQuota(quota), Limit: maxCodes}
		if _, err = n.shardOfQuota(quota).Execute(ctx, &logpb.Command{MailQuota: count}); err != nil {
			break
		}
		l.counted = append(l.counted, quota)
	}

	if err == nil {
		l.subject, l.text, err = compose()
	}
	if err != nil {
		l.Close(ctx)
		return nil, err
	}
	return l, nil
}

// SendMail is WriteMail followed by SendOnce.
func (n *Notifier) SendMail(ctx context.Context, purpose, user, address string, compose Compose) error {
	l, err := n.WriteMail(ctx, purpose, user, address, compose)
	if err != nil {
		return err
	}
	return l.SendOnce(ctx)
}

// Topic is the same for all letters with one purpose, user and address.
func (l *Letter) Topic() string { return l.purpose + l.user + " " + l.address }

// Send returns when the mail server has the letter. After an error other than a refusal, it may be called again.
func (l *Letter) Send(ctx context.Context) error {
	n := l.n
	err := n.cfg.Mail.send(ctx, l.address, l.subject, l.text, l.occasion)
	if errors.Is(err, errRefused) {
		l.counted = nil
		n.cfg.Logger.Info("the mail server rejected a recipient", "user", l.user, "err", err)
		return coded.New(coded.BadRequest, sentence.EmailRejected)
	}

	n.observe(byMail, err)
	if err != nil {
		n.cfg.Logger.Warn("cannot send an email", "user", l.user, "err", err)
		return fmt.Errorf("%w: %w", shard.ErrUnavailable, err)
	}

	l.counted = nil
	return nil
}

// SendOnce is Send followed by Close.
func (l *Letter) SendOnce(ctx context.Context) error {
	defer l.Close(ctx)
	return l.Send(ctx)
}

// Close refunds the letter's quotas, unless the mail server has accepted it or rejected its recipient. It does so
// even if ctx has ended.
func (l *Letter) Close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shard.Timeout)
	defer cancel()
	for _, quota := range l.counted {
		if _, err := l.n.shardOfQuota(quota).Execute(ctx, &logpb.Command{RefundMail: hashOfQuota(quota)}); err != nil {
			l.n.cfg.Logger.Info("an unsent email still counts toward today's limit", "err", err)
		}
	}
	l.counted = nil
}

func (n *Notifier) shardOfQuota(quota string) shard.Shard {
	shards := n.region.Shards()
	return shards[event.UserShard(quota, len(shards))]
}

func hashOfQuota(quota string) []byte {
	hash := sha256.Sum256([]byte(quota))
	return hash[:16]
}

// canonicalAddress returns the same text for all spellings of an address. It is in lower case, and the name before the
// @ has no dots and no part after a plus.
func canonicalAddress(address string) string {
	name, host, _ := strings.Cut(strings.ToLower(address), "@")
	name, _, _ = strings.Cut(name, "+")
	return strings.ReplaceAll(name, ".", "") + "@" + host
}
