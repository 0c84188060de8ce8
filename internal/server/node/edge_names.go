package node

import (
	"crypto/tls"
	"crypto/x509"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/config"
)

// askedWithin is how long a TLS handshake counts as evidence that clients use a name.
const askedWithin = time.Hour

// edgeNames tracks which hosts of edge.advertise and edge.origins lead to this node's certificate. The configuration
// doesn't say: an origin may be an app that is hosted elsewhere, and a load balancer may terminate TLS. It is safe for
// concurrent use, and the zero value has no names.
type edgeNames struct {
	byHost atomic.Pointer[map[string]*edgeName] // only the configured hosts, so clients can't make it grow
}

// edgeName is the evidence for one host.
type edgeName struct {
	isAdvertised bool
	askedAt      atomic.Int64 // of the latest handshake for it, in Unix seconds
	wasCovered   atomic.Bool  // by an earlier certificate of this process
}

// isOurs reports whether there is evidence that clients reach this node's certificate by the name.
func (e *edgeName) isOurs(now time.Time) bool {
	return e.wasCovered.Load() || now.Sub(time.Unix(e.askedAt.Load(), 0)) < askedWithin
}

// all returns the names by host. The caller must not change the map.
func (e *edgeNames) all() map[string]*edgeName {
	if names := e.byHost.Load(); names != nil {
		return *names
	}
	return nil
}

// configure sets the hosts, and keeps the evidence for those that remain. It skips wildcard origins.
func (e *edgeNames) configure(c config.Edge) {
	names := make(map[string]*edgeName)
	for _, origin := range append([]string{c.Advertise}, c.Origins...) {
		u, err := url.Parse(origin)
		if err != nil || u.Scheme != "https" || strings.Contains(u.Host, "*") {
			continue
		}

		host := canonicalHost(u.Hostname())
		if known := e.all()[host]; known != nil {
			names[host] = known
		} else if names[host] == nil {
			names[host] = &edgeName{isAdvertised: origin == c.Advertise}
		}
	}
	e.byHost.Store(&names)
}

// canonicalHost returns a host name in lowercase, and without a final dot.
func canonicalHost(host string) string { return strings.ToLower(strings.TrimSuffix(host, ".")) }

// watch makes c record the names that handshakes ask for, and returns it.
func (e *edgeNames) watch(c *tls.Config, now func() time.Time) *tls.Config {
	getCertificate := c.GetCertificate
	c.GetCertificate = func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		if name := e.all()[canonicalHost(hello.ServerName)]; name != nil {
			name.askedAt.Store(now().Unix())
		}
		return getCertificate(hello)
	}
	return c
}

// recordReplaced records the names of a certificate that has been replaced. A wildcard is no evidence for an origin,
// because it also covers the apps that are hosted elsewhere in its domain.
func (e *edgeNames) recordReplaced(old *x509.Certificate) {
	for host, name := range e.all() {
		isListed := slices.ContainsFunc(old.DNSNames, func(listed string) bool { return canonicalHost(listed) == host })
		if isListed || (name.isAdvertised && covers(old, host)) {
			name.wasCovered.Store(true)
		}
	}
}

func covers(cert *x509.Certificate, host string) bool { return cert.VerifyHostname(host) == nil }

// uncoveredNames returns the names that clients use, but that the certificate for clients lacks, sorted.
func (n *Node) uncoveredNames() (hosts []string) {
	cert := n.loaded.edgeLeaf()
	if cert == nil {
		return nil
	}

	for host, name := range n.loaded.edgeNames.all() {
		if name.isOurs(n.now()) && !covers(cert, host) {
			hosts = append(hosts, host)
		}
	}
	slices.Sort(hosts)
	return hosts
}
