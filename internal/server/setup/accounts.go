package setup

import (
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/publicsuffix"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
)

// publicHost returns the host in the URL of a node's region, with localhost for a loopback address. It reports whether
// browsers treat that URL as secure, which built-in accounts require.
func (n *Node) publicHost() (host string, isSecure bool) {
	if n.Edge.Advertise == "" {
		return "localhost", true
	}
	u, err := url.Parse(n.Edge.Advertise)
	if err != nil {
		return "", false
	}
	host = canonicalHost(u.Hostname())
	if isLoopback(host) {
		return "localhost", true
	}
	return host, u.Scheme == "https" || isWithin(host, "localhost")
}

// passkeyDomain returns the longest domain that a node's region shares with the others, or "" if its URL has an IP
// address or a name without a dot. Changing the domain invalidates all passkeys, so it leaves room for more regions:
// us-east.example.net yields example.net even if that region is alone.
func (n *Node) passkeyDomain(others []*Node) string {
	domain, _ := n.publicHost()
	if _, err := netip.ParseAddr(domain); err == nil || (domain != "localhost" && !strings.Contains(domain, ".")) {
		return ""
	}

	registered, err := publicsuffix.EffectiveTLDPlusOne(domain)
	if err != nil {
		return domain // it has no parent that a site may use
	}

	leavesOut := func(other *Node) bool {
		host, _ := other.publicHost()
		return isWithin(host, registered) && !isWithin(host, domain)
	}
	for domain != registered && (strings.HasPrefix(domain, n.Region+".") || slices.ContainsFunc(others, leavesOut)) {
		_, domain, _ = strings.Cut(domain, ".")
	}
	return domain
}

// planSignIn decides how users sign in to a deployment's first node, which all later ones follow.
func (d *deployment) planSignIn(n *Node) {
	if d.App {
		// The service key is the first, because tools that need any key take that one.
		n.Auth.Keys = []config.Key{
			{ID: "service", SecretFile: "service.secret", Role: string(auth.RoleService)},
			{ID: "participant", SecretFile: "participant.secret", Role: string(auth.RoleParticipant)},
		}
		return
	}
	n.Auth.Keys = []config.Key{{ID: "k1", SecretFile: "secret"}}
	_, n.Auth.Accounts.Enabled = n.publicHost()
	n.Auth.Accounts.PasskeyDomain = n.passkeyDomain(d.nodes)
	n.Auth.Accounts.RegistrationOnly = d.RegistrationOnly
}

// SecretFileOf returns the file with the secret that signs the tokens of a role, or "".
func (n *Node) SecretFileOf(role auth.Role) string {
	for _, k := range n.Auth.Keys {
		if auth.Role(k.Role) == role {
			return n.Path(k.SecretFile)
		}
	}
	return ""
}

// checkApp returns an error if --app can't take effect.
func (d *deployment) checkApp() error {
	switch first := d.nodes[0]; {
	case !d.App:
	case d.RegistrationOnly:
		return invalidf("--app: the backend creates all users: want it without --registration-only")
	case first.SecretFileOf(auth.RoleParticipant) == "":
		return invalidf("--app: %s was created without it: want another --out, "+
			"or a key for each role in auth.keys on all existing nodes", first.Node)
	}
	return nil
}

// checkRegistrationOnly returns an error if --registration-only can't take effect. All nodes follow the first one.
func (d *deployment) checkRegistrationOnly() error {
	switch first := d.nodes[0]; {
	case !d.RegistrationOnly:
	case !first.Auth.Accounts.RegistrationOnly:
		return invalidf("--registration-only: %s was created without it: want another --out, "+
			"or auth.accounts.registration_only: true on all existing nodes", first.Node)
	case !first.Auth.Accounts.Enabled:
		return invalidf("--registration-only: nobody could sign up, because built-in accounts require TLS: " +
			"want an https URL in --url")
	}
	return nil
}

func isWithin(host, domain string) bool { return host == domain || strings.HasSuffix(host, "."+domain) }

var (
	accountsEnabled = regexp.MustCompile(`(?s)(\baccounts:.*?\benabled:) *true`)
	passkeyDomain   = regexp.MustCompile(`(\bpasskey_domain:) *"?[^\s",}]*"?`)
)

// adaptAccounts changes the settings for accounts that a planned node inherits if its URL doesn't allow them.
func (n *Node) adaptAccounts(text string) string {
	inherited := n.Model.Auth.Accounts
	host, isSecure := n.publicHost()
	switch {
	case !inherited.Enabled:
	case !isSecure:
		return accountsEnabled.ReplaceAllString(text, "$1 false")
	case inherited.PasskeyDomain != "" && !isWithin(host, inherited.PasskeyDomain):
		return passkeyDomain.ReplaceAllString(text, "$1 "+strconv.Quote(n.passkeyDomain(nil)))
	}
	return text
}
