package config

import (
	"net/netip"
	"net/url"
	"strings"
	"time"
)

// Accounts has the settings for built-in accounts, whose users sign in with a passkey or a password.
type Accounts struct {
	Enabled bool `yaml:"enabled"`
	SignUp  bool `yaml:"sign_up"` // anyone may create an account
	// RegistrationOnly means that tokens and single sign-on create no users. A majority of the regions can then
	// register a name. It applies even without Enabled, because other regions may have accounts.
	RegistrationOnly bool `yaml:"registration_only"`
	// Inviters says whose invitations admit people without an account: everyone, admins or none.
	Inviters string `yaml:"inviters"`
	// PasskeyDomain is the parent domain that all regions share; "" for the host of Edge.Advertise.
	PasskeyDomain string `yaml:"passkey_domain"`
	// SessionLife is how long a device stays signed in, at most Auth.MaxLife.
	SessionLife time.Duration `yaml:"session_life"`
	// AttemptsPerAddress limits the failed attempts from one address, per minute; 0 means no limit.
	AttemptsPerAddress int `yaml:"attempts_per_address"`
}

// completeDirectory lets the users of an installation with built-in accounts find each other, unless users.directory
// is set. Such an installation serves one team, whereas tokens may stand for the customers of an application.
func (r *reader) completeDirectory(c *Config) {
	if _, isSet := r.keyPositions["users.directory"]; !isSet && c.Auth.Accounts.Enabled {
		c.Users.Directory = "all"
	}
}

// checkAccounts checks the settings for built-in accounts. Passwords, passkeys and session cookies all need TLS.
func (r *reader) checkAccounts(c *Config) {
	a := c.Auth.Accounts
	checkOneOf(r, "auth.accounts.inviters", a.Inviters, "everyone", "admins", "none")
	checkRange(r, "auth.accounts.session_life", a.SessionLife, time.Minute, 365*24*time.Hour)
	checkRange(r, "auth.accounts.attempts_per_address", a.AttemptsPerAddress, 0, 1_000_000)
	if !a.Enabled {
		return
	}

	var host string
	if u, err := url.Parse(c.Edge.Advertise); err == nil && isPrivate(u) {
		host = strings.ToLower(u.Hostname())
	} else if c.Edge.Advertise != "" {
		r.fail("edge.advertise", "%q: want an https URL, because auth.accounts requires TLS", c.Edge.Advertise)
	}

	domain := a.PasskeyDomain
	switch _, notAddress := netip.ParseAddr(domain); {
	case domain == "":
	case notAddress == nil || !domainName.MatchString(domain) || domain != strings.ToLower(domain):
		r.fail("auth.accounts.passkey_domain", "%q: want a domain in lower case, such as chat.example.net", domain)
	case host != "" && !isLoopback(host) && host != domain && !strings.HasSuffix(host, "."+domain):
		r.fail("auth.accounts.passkey_domain", "%q: want %s, the host in edge.advertise, or a parent domain of it",
			domain, host)
	}
}
