package node

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/region/notify"
)

// notificationsPart notifies users who have no active client.
func notificationsPart(n *Node) part {
	if !n.cfg.Notifications.Enabled() && !n.dev.StoreNotificationSettings {
		return part{}
	}

	return part{
		start: func(context.Context) error {
			cfg := n.loaded.notifications
			cfg.Active, cfg.URL, cfg.Now, cfg.Logger = n.presence.Online, n.url, n.now, n.log
			if cfg.Mail != nil {
				cfg.Mail.OwnURL = n.url
			}
			n.notifier = notify.New(cfg, n.region)
			n.metrics.register(n.notifier)
			return nil
		},
		status: func(s *report.Sources) { s.Watch(report.NotificationsFail.ForEach(n.notifier.Failures)) },
		run:    func(ctx context.Context) { n.notifier.Run(ctx, n.waitForLeadership) },
	}
}

// readNotifications reads the keys and passwords for notifications. The error has a line for each file that cannot be
// used.
func readNotifications(c config.Notifications) (notify.Config, error) {
	cfg := notify.Config{HidesContent: !c.Content}
	var errs []error
	read := func(key, file string, use func(secret string) error) {
		secret, err := textfile.ReadSecret(file)
		if err == nil {
			err = use(secret)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("notifications.%s: %w", key, err))
		}
	}

	if c.PushKeyFile != "" {
		read("push_key_file", c.PushKeyFile, func(secret string) (err error) {
			cfg.Push, err = notify.NewPush(secret, c.Contact, c.PushHosts)
			return err
		})
	}

	if c.SMTP.URL != "" {
		u, err := url.Parse(c.SMTP.URL)
		insecure := c.SMTP.Insecure || (err == nil && isLocal(u.Hostname()))
		cfg.Mail = &notify.Mail{URL: c.SMTP.URL, From: c.SMTP.From, After: c.SMTP.After, Insecure: insecure}
		if c.SMTP.SecretFile != "" {
			read("smtp.secret_file", c.SMTP.SecretFile, func(secret string) error {
				cfg.Mail.Password = secret
				return nil
			})
		}
	}

	if c.Webhook.URL != "" {
		read("webhook.secret_file", c.Webhook.SecretFile, func(secret string) (err error) {
			cfg.Webhook, err = notify.NewWebhook(c.Webhook.URL, secret)
			if err != nil {
				err = errors.New(strings.TrimPrefix(err.Error(), "secret_file: "))
			}
			return err
		})
	}

	return cfg, errors.Join(errs...)
}

// isLocal reports whether a host is this machine.
func isLocal(host string) bool {
	return host == "localhost" || host == "::1" || strings.HasPrefix(host, "127.")
}
