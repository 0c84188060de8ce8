package config

import (
	"net/url"
	"strings"

	"golang.org/x/net/idna"
)

// canonicalOrigin returns an origin as browsers send it: in lower case, without a trailing slash, and with an
// internationalised host in its xn-- form. It returns invalid origins unchanged, for the check.
func canonicalOrigin(s string) string {
	s = strings.TrimSuffix(s, "/")
	u, err := url.Parse(s)
	if err != nil || u.Host == "" || !strings.EqualFold(u.Scheme+"://"+u.Host, s) {
		return s
	}

	u.Host = strings.ToLower(u.Host)
	if host := u.Hostname(); !isASCII(host) {
		rest, wildcard := strings.CutPrefix(host, "*.")
		ascii, err := idna.Lookup.ToASCII(rest)
		if err != nil {
			return s
		}
		if wildcard {
			ascii = "*." + ascii
		}
		u.Host = strings.Replace(u.Host, host, ascii, 1)
	}

	return u.Scheme + "://" + u.Host
}

// BaseURL returns a URL as Load would read it for edge.advertise, and reports whether it is valid there.
func BaseURL(s string) (string, bool) {
	s = canonicalOrigin(s)
	return s, isBase(s)
}

// Origin returns an origin as Load would read it for edge.origins, and reports whether it is valid there.
func Origin(s string) (string, bool) {
	s = canonicalOrigin(s)
	return s, isOrigin(s)
}

// isBase reports whether a URL has only a scheme, a host and an optional port.
func isBase(s string) bool {
	u, err := url.Parse(s)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && isPlainHost(u) && u.Scheme+"://"+u.Host == s
}

// isOrigin reports whether s can be the origin of pages, or of all hosts below a name, as in https://*.example.net.
//
// Pages of applications can have other schemes, as in capacitor://localhost. Their hosts are no DNS names: if the host
// has a dot, the scheme is probably misspelt.
func isOrigin(s string) bool {
	if isBase(s) {
		return true
	}
	if scheme, domain, wildcard := strings.Cut(s, "://*."); wildcard {
		return isBase(scheme + "://" + domain)
	}
	u, err := url.Parse(s)
	if err != nil || u.Scheme == "http" || u.Scheme == "https" || u.Scheme == "ws" || u.Scheme == "wss" {
		return false
	}
	return isPlainHost(u) && !strings.Contains(u.Host, ".") && u.Scheme+"://"+u.Host == s
}

// isPlainHost reports whether a URL has a single host, written as browsers send it.
func isPlainHost(u *url.URL) bool {
	return u.Hostname() != "" && isASCII(u.Host) && !strings.ContainsAny(u.Host, "*%")
}

func isASCII(s string) bool {
	return !strings.ContainsFunc(s, func(c rune) bool { return c > 0x7f })
}
