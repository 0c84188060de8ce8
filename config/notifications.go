package config

import (
	"fmt"
	"net/mail"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Notifications has the settings for notifying users who have no active client.
type Notifications struct {
	PushKeyFile string   `yaml:"push_key_file"` // from parley push-key, the same in all regions; "" for no Web Push
	Contact     string   `yaml:"contact"`       // e-mail address or https URL for the operators of push services
	PushHosts   []string `yaml:"push_hosts"`    // further push services, which may be on private addresses
	Content     bool     `yaml:"content"`       // whether notifications have names and texts
	SMTP        SMTP     `yaml:"smtp"`
	Webhook     Webhook  `yaml:"webhook"`
}

// SMTP is the mail server for digests. Without a URL there are none.
type SMTP struct {
	URL        string        `yaml:"url"` // smtps://user@host:465, or smtp://user@host:587 with STARTTLS
	SecretFile string        `yaml:"secret_file"`
	From       string        `yaml:"from"`
	After      time.Duration `yaml:"after"`    // from a message to the digest with it, and between two digests
	Insecure   bool          `yaml:"insecure"` // allows a server on another machine without TLS
}

// Webhook receives the notifications of all users. Without a URL there is none.
type Webhook struct {
	URL        string `yaml:"url"`
	SecretFile string `yaml:"secret_file"`
	Insecure   bool   `yaml:"insecure"` // allows a webhook on another machine without TLS
}

// Enabled reports whether there is a way to notify users.
func (n Notifications) Enabled() bool {
	return n.PushKeyFile != "" || n.SMTP.URL != "" || n.Webhook.URL != ""
}

func (r *reader) checkNotifications(n Notifications) {
	if contact, err := url.Parse(n.Contact); n.Contact != "" || n.PushKeyFile != "" {
		isPage := err == nil && contact.Scheme == "https" && contact.Host != ""
		if !isPage && !isAddress(strings.TrimPrefix(n.Contact, "mailto:")) {
			r.fail("notifications.contact",
				"%q: want an email address where push services can reach you, such as ops@example.net", n.Contact)
		}
	}
	for i, host := range n.PushHosts {
		if host == "" || strings.ContainsAny(host, "/*@ ") {
			r.fail(fmt.Sprintf("notifications.push_hosts[%d]", i),
				"%q: want a host with an optional port, such as push.example.net", host)
		}
	}

	checkRange(r, "notifications.smtp.after", n.SMTP.After, time.Second, 7*24*time.Hour)
	if n.SMTP.URL != "" {
		r.checkSMTP(n.SMTP)
	}

	r.checkWebhook("notifications.webhook", n.Webhook)
}

// checkWebhook checks the settings in a section that has a webhook, unless it has no URL.
func (r *reader) checkWebhook(section string, w Webhook) {
	if w.URL == "" {
		return
	}
	u, err := url.Parse(w.URL)
	switch {
	case err != nil || u.Host == "" || u.User != nil || (u.Scheme != "https" && u.Scheme != "http"):
		r.fail(section+".url", "want a URL such as https://example.net/hook")
	case u.Scheme == "http" && !isLoopback(u.Hostname()) && !w.Insecure:
		r.fail(section+".url", `remote host without TLS: want https, or set "insecure: true" to allow it`)
	}
	if w.SecretFile == "" {
		r.fail(section+".secret_file", "missing: want a file with the webhook's signing key")
	}
}

func (r *reader) checkSMTP(s SMTP) {
	u, err := url.Parse(s.URL)
	if err != nil || u.Hostname() == "" || (u.Scheme != "smtp" && u.Scheme != "smtps") ||
		strings.Trim(u.Path, "/") != "" {
		// The error omits the URL, which may contain a password.
		r.fail("notifications.smtp.url",
			"want a URL such as smtps://parley@mail.example.net, or smtp://... for STARTTLS")
		return
	}

	if port, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && (err != nil || port == 0) {
		r.fail("notifications.smtp.url", "port %s: want 1 to 65535", u.Port())
	}
	if _, set := u.User.Password(); set {
		r.fail("notifications.smtp.url", "want a URL without a password: put the password in secret_file")
	}

	if (u.User.Username() != "") != (s.SecretFile != "") {
		r.fail("notifications.smtp.secret_file",
			"want a file with the password for the user in url; omit it if url has no user")
	}
	if _, err := mail.ParseAddress(s.From); err != nil {
		r.fail("notifications.smtp.from",
			"%q: want the sender's address, such as chat@example.net or Team Chat <chat@example.net>", s.From)
	}
}

// isAddress reports whether s is a plain e-mail address.
func isAddress(s string) bool {
	a, err := mail.ParseAddress(s)
	return err == nil && a.Address == s
}
