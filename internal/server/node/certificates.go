package node

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"path/filepath"
	"slices"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/acme"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/internal/transport"
)

// readCertificates reads the certificates for clients and for other nodes.
func (f *configFiles) readCertificates(c *config.Config, log *slog.Logger) error {
	var edgeErr, acmeErr, peerErr error
	f.acmeRoots, acmeErr = readRoots(c.Edge.TLS.ACME.CAFile)
	if t := c.Edge.TLS; t.CertFile != "" {
		var cert tls.Certificate
		cert, edgeErr = textfile.KeyPair(t.CertFile, t.KeyFile)
		f.edgeCertificate.Store(&cert)
	}
	if c.Peer.TLS.CertFile != "" {
		f.peerTLS, peerErr = readPeerTLS(c, f.peerNetwork, log)
		f.peerNetwork = f.peerTLS
	}
	return errors.Join(
		settingError("edge.tls", edgeErr), settingError("edge.tls.acme.ca_file", acmeErr),
		settingError("peer.tls", peerErr))
}

// readPeerTLS returns a network that adds the mutual TLS of peer.tls to base.
func readPeerTLS(c *config.Config, base transport.Network, log *slog.Logger) (*transport.TLSNetwork, error) {
	t := c.Peer.TLS
	return transport.TLS(base, transport.TLSConfig{
		CAFile:        t.CAFile,
		CertFile:      t.CertFile,
		KeyFile:       t.KeyFile,
		Region:        c.Region,
		Node:          c.Node,
		Voter:         slices.Contains(c.Log.Voters, c.Node),
		RequireRegion: t.RequireRegion,
		Logger:        log,
	})
}

// startACME has the node get its certificate for a listener, if it is configured to.
func (n *Node) startACME(l net.Listener) (err error) {
	settings := n.cfg.Edge.TLS.ACME
	if address, isTCP := l.Addr().(*net.TCPAddr); isTCP && settings.Enabled {
		n.loaded.acme, err = acme.Start(acme.Config{
			Name:      config.CertificateName(n.cfg.Edge.Advertise),
			Directory: settings.Directory,
			Email:     settings.Email,
			Roots:     n.loaded.acmeRoots,
			Storage:   filepath.Join(n.cfg.DataDir, "acme"),
			Listener:  address,
			Logger:    n.log,
		})
	}
	return settingError("edge.tls.acme", err)
}

// reloadCertificates uses new certificates for new connections. TLS cannot be turned on or off while a listener is
// open.
func (f *configFiles) reloadCertificates(r *reload) {
	if next := r.loaded.edgeCertificate.Load(); next != nil && f.edgeCertificate.Load() != nil {
		f.replaceEdgeCertificate(next)
		r.inUse.Edge.TLS = r.next.Edge.TLS
		r.claim("edge.tls.")
	}
	if f.peerTLS != nil && r.loaded.peerTLS != nil {
		f.peerTLS.UseCertificates(r.loaded.peerTLS)
		r.inUse.Peer.TLS = r.next.Peer.TLS
		r.claim("peer.tls.")
	}
}

// replaceEdgeCertificate serves another certificate instead of the one from edge.tls.cert_file.
func (f *configFiles) replaceEdgeCertificate(next *tls.Certificate) {
	old := f.edgeCertificate.Swap(next)
	f.edgeNames.recordReplaced(old.Leaf)
}

// edgeLeaf returns the certificate for clients, or nil if there is none.
func (f *configFiles) edgeLeaf() *x509.Certificate {
	if cert := f.edgeCertificate.Load(); cert != nil {
		return cert.Leaf
	}
	return f.acme.Certificate()
}

func (f *configFiles) hasEdgeTLS() bool { return f.edgeCertificate.Load() != nil || f.acme != nil }

// edgeTLS returns the TLS configuration for clients, which follows reloads and renewals.
func (f *configFiles) edgeTLS() *tls.Config {
	c := &tls.Config{
		MinVersion:     tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return f.edgeCertificate.Load(), nil },
	}
	if f.acme != nil {
		f.acme.Complete(c)
	}
	return c
}

// certificateValidities returns the validity of the node's certificates, by use: edge, peer, or report.PeerAuthority.
func (f *configFiles) certificateValidities() map[string]transport.Validity {
	all := make(map[string]transport.Validity)
	if f.peerTLS != nil {
		own, authority := f.peerTLS.Validity()
		all["peer"] = own
		if !authority.End.IsZero() {
			all[report.PeerAuthority] = authority
		}
	}
	if cert := f.edgeLeaf(); cert != nil {
		all["edge"] = transport.ValidityOf(cert)
	}
	return all
}

// certificateGauges exports the validity of certificates.
func certificateGauges(validities func() map[string]transport.Validity) *gauges {
	g := &gauges{}
	start := g.add("parley_certificate_start_timestamp_seconds",
		"Start of validity of the certificate in parley_certificate_expiry_timestamp_seconds.", "certificate")
	expiry := g.add("parley_certificate_expiry_timestamp_seconds",
		"Expiry time of one of this node's certificates, or of the CA that signed it.", "certificate")
	g.collect = func(emit emitFunc) {
		for use, valid := range validities() {
			emit(start, float64(valid.Start.Unix()), use)
			emit(expiry, float64(valid.End.Unix()), use)
		}
	}
	return g
}
