package node

import (
	"crypto/x509"
	"fmt"
	"time"
)

// checkEdgeCertificate returns an error if clients that connect to host would reject the node's certificate. A
// certificate that clients never see, because a load balancer terminates TLS, always passes.
func (n *Node) checkEdgeCertificate(host string) error {
	cert, names := n.loaded.edgeLeaf(), &n.loaded.edgeNames
	if cert == nil || !names.isSeenByClients(cert) {
		return nil
	}

	now := n.now()
	if now.After(cert.NotAfter) {
		return fmt.Errorf("the certificate in edge.tls expired at %s", cert.NotAfter.UTC().Format(time.RFC3339))
	}
	if now.Before(cert.NotBefore) {
		return fmt.Errorf("the certificate in edge.tls is not valid until %s",
			cert.NotBefore.UTC().Format(time.RFC3339))
	}

	host = canonicalHost(host)
	if name := names.all()[host]; name != nil && name.isOurs(now) && !covers(cert, host) {
		return fmt.Errorf("the certificate in edge.tls is not valid for %s", host)
	}
	return nil
}

// isSeenByClients reports whether the node's certificate, or an earlier one, covers any of the names. A handshake isn't
// enough, because a load balancer may pass the client's name on, and accept any certificate.
func (e *edgeNames) isSeenByClients(cert *x509.Certificate) bool {
	for host, name := range e.all() {
		if name.wasCovered.Load() || covers(cert, host) {
			return true
		}
	}
	return false
}
