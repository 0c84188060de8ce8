package config

import (
	"net/netip"
	"net/url"
	"strings"
)

// ACME has a node get and renew its certificate for clients by itself.
type ACME struct {
	Enabled   bool   `yaml:"enabled"`   // which accepts the authority's terms of service
	Email     string `yaml:"email"`     // at which the authority reaches the operator
	Directory string `yaml:"directory"` // the authority's URL
	CAFile    string `yaml:"ca_file"`   // certificate authorities to trust for that URL, besides the system's
}

// letsEncrypt is the default of ACME.Directory.
const letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"

// IsOn reports whether clients connect with TLS.
func (t EdgeTLS) IsOn() bool { return t.CertFile != "" || t.ACME.Enabled }

// CertificateName returns the name for which ACME gets a certificate, or "" if an https URL has none.
func CertificateName(advertise string) string {
	u, err := url.Parse(advertise)
	if err != nil || u.Scheme != "https" {
		return ""
	}
	name := strings.TrimSuffix(u.Hostname(), ".")
	if _, err := netip.ParseAddr(name); err == nil || !strings.Contains(name, ".") {
		return ""
	}
	return name
}

func (r *reader) checkACME(c *Config) {
	a := c.Edge.TLS.ACME
	if u, err := url.Parse(a.Directory); err != nil || u.Scheme != "https" || u.Host == "" {
		r.fail("edge.tls.acme.directory", "%q: want an https URL, such as %s", a.Directory, letsEncrypt)
	}
	if a.Email != "" && !isAddress(a.Email) {
		r.fail("edge.tls.acme.email", "%q: want an email address, such as ops@example.net", a.Email)
	}

	switch {
	case !a.Enabled:
	case c.Edge.TLS.CertFile != "":
		r.fail("edge.tls.acme.enabled", "the node has a certificate in edge.tls.cert_file: want only one of the two")
	case CertificateName(c.Edge.Advertise) == "":
		r.fail("edge.advertise", "%q: want an https URL with a DNS name, such as https://chat.example.net, "+
			"because edge.tls.acme gets a certificate for that name", c.Edge.Advertise)
	}
}
