package config

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Enabled reports whether an OpenID provider signs users in.
func (o OIDC) Enabled() bool { return o.Issuer != "" }

// checkOIDC checks the OpenID provider. It needs TLS, and so does the region, because browsers store its session
// cookies only then.
func (r *reader) checkOIDC(c *Config) {
	o := c.Auth.OIDC
	if !o.Enabled() {
		if o.ClientID != "" || o.SecretFile != "" || len(o.Audiences)+len(o.Domains)+len(o.Groups) > 0 ||
			o.RequireVerifiedEmail {
			r.fail("auth.oidc.issuer",
				"missing: want the URL of the OpenID provider, such as https://accounts.example.net")
		}
		return
	}

	u, err := url.Parse(o.Issuer)
	if err != nil || !isPrivate(u) || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		r.fail("auth.oidc.issuer", "%q: want the https URL of the OpenID provider, "+
			"exactly as in the issuer field of its /.well-known/openid-configuration", o.Issuer)
	}
	if o.ClientID == "" {
		r.fail("auth.oidc.client_id", "missing: want the client ID that the OpenID provider issued for Parley")
	}
	if o.UserClaim == "" {
		r.fail("auth.oidc.user_claim", "empty: want the claim that contains the username, such as preferred_username")
	}

	r.checkAdmission(o)
	checkRange(r, "auth.oidc.session_life", o.SessionLife, time.Minute, 365*24*time.Hour)

	if u, err := url.Parse(c.Edge.Advertise); c.Edge.Advertise != "" && (err != nil || !isPrivate(u)) {
		r.fail("edge.advertise", "%q: want an https URL, because the session cookies of auth.oidc require TLS",
			c.Edge.Advertise)
	}
	if c.Auth.SignInURL != "" {
		r.fail("auth.sign_in_url", "want either this or auth.oidc, not both")
	}
}

// domainName matches a domain in ASCII.
var domainName = regexp.MustCompile(`^[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)*$`)

// checkAdmission checks the settings that restrict who signs in.
func (r *reader) checkAdmission(o OIDC) {
	for _, domain := range o.Domains {
		if !domainName.MatchString(domain) {
			r.fail("auth.oidc.domains", "%q: want a domain such as example.net, without @ or wildcards", domain)
		}
	}
	if slices.Contains(o.Groups, "") {
		r.fail("auth.oidc.groups", "empty group: want a name or ID as it appears in the provider's tokens")
	}
	if o.GroupsClaim == "" {
		r.fail("auth.oidc.groups_claim", "empty: want the claim that contains the user's groups, such as groups")
	}
}

// isPrivate reports whether requests to a URL are encrypted, or stay on this machine.
func isPrivate(u *url.URL) bool {
	host := u.Hostname()
	isLocal := isLoopback(host) || strings.HasSuffix(host, ".localhost")
	return host != "" && (u.Scheme == "https" || (u.Scheme == "http" && isLocal))
}
