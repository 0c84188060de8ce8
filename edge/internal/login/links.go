package login

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

// The kinds of links. A link is the fragment KIND=SECRET of the web client's URL, so it reaches no log or referrer.
const (
	joinLink  = "join"
	setupLink = "setup"
	resetLink = "reset"
	emailLink = "email"
)

var errBadLink = refuse(coded.NotFound, "link", sentence.LinkInvalid)

func parseLink(link string) (kind, secret string) {
	kind, secret, _ = strings.Cut(request.TrimLink(link), "=")
	return kind, secret
}

// linkURL returns the URL of a link in a region.
func (h *Handler) linkURL(regionName, kind, secret string) string {
	return h.pageURL(regionName) + "#" + kind + "=" + secret
}

// pageURL returns the URL of a region's web client, which ends with a slash.
func (h *Handler) pageURL(regionName string) string {
	return strings.TrimSuffix(h.node.Accounts().PageURL(h.node.RegionURL(regionName)), "/") + "/"
}

// PageURL returns the URL at which people open a region's web client. That is the region's own URL, except that
// localhost replaces a loopback address if it is the domain of passkeys, which cannot belong to an address.
// c may be nil.
func (c *Config) PageURL(regionURL string) string {
	if c == nil || c.PasskeyDomain != "localhost" {
		return regionURL
	}
	return loopbackHost.ReplaceAllString(regionURL, "://localhost$2")
}

var loopbackHost = regexp.MustCompile(`://(127\.0\.0\.1|\[::1\])([:/]|$)`)

// SetupLink returns the URL that creates the first administrator, or "" if an administrator exists or accounts are off.
// It invalidates the previous link of the issuer, which is the node's name.
func (h *Handler) SetupLink(ctx context.Context, issuer string) (url string, err error) {
	if h.node.Accounts() == nil {
		return "", nil
	}

	link, err := h.region.Logins.CreateSetupLink(ctx, issuer)
	if errors.Is(err, accounts.ErrHasAdministrator) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	return h.linkURL(h.region.Name(), setupLink, link.Secret), nil
}

// ResetLink returns the URL that an administrator gives to a user who cannot sign in, or whose account was imported.
func (h *Handler) ResetLink(
	ctx context.Context, user string, p accounts.Purpose,
) (url string, expires time.Time, err error) {
	if h.node.Accounts() == nil {
		return "", time.Time{}, errors.New("auth.accounts.enabled: want true")
	}

	link, err := h.region.Logins.CreateLink(ctx, user, p, "")
	if err != nil {
		return "", time.Time{}, err
	}
	return h.linkURL(h.region.Name(), resetLink, link.Secret), link.Expires, nil
}

// preview says what a link does.
type preview struct {
	Kind string `json:"kind"`
	URL  string `json:"url,omitempty"` // where to open the link instead
	User string `json:"user,omitempty"`
	// IsNew means that the link claims an account, which has nothing to reset yet.
	IsNew bool `json:"new,omitempty"`

	Room        string `json:"room,omitempty"`
	Inviter     string `json:"inviter,omitempty"`
	InviterName string `json:"inviter_name,omitempty"`
	Newcomers   *bool  `json:"newcomers,omitempty"`
}

// previewLink describes a link without spending it.
func (h *Handler) previewLink(c *call) (any, error) {
	var body struct{ Link string }
	if err := c.decode(&body); err != nil {
		return nil, err
	}

	kind, secret := parseLink(body.Link)
	switch kind {
	case joinLink:
		return h.previewInvitation(c, secret)
	case setupLink:
		return preview{Kind: kind}, h.region.Logins.CheckSetupLink(c.ctx, secret)
	}

	link, err := h.checkUserLink(c, kind, body.Link)
	return preview{Kind: kind, User: link.User, IsNew: link.Purpose == accounts.ClaimImported}, err
}

// checkUserLink returns the reset or e-mail link in text, if it is valid and of the wanted kind.
func (h *Handler) checkUserLink(c *call, want, text string) (accounts.Link, error) {
	kind, secret := parseLink(text)
	if kind != want || (kind != resetLink && kind != emailLink) {
		return accounts.Link{}, errBadLink
	}

	link, err := h.region.Logins.CheckLink(c.ctx, secret)
	if err == nil && (kind == emailLink) != (link.Purpose == accounts.ConfirmEmail) {
		return accounts.Link{}, errBadLink
	}
	return link, err
}
