package transport

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/text/textfile"
)

// TLSConfig contains the PEM files and the requirements of mutual TLS. Package certs creates such files.
type TLSConfig struct {
	CAFile   string // the authorities whose certificates are accepted
	CertFile string // this node's certificate, which names the node
	KeyFile  string
	Region   string // the region that the certificate must name, if it names one; "" accepts any
	Node     string // the node that the certificate must name; "" accepts any
	Voter    bool   // the certificate must allow the node to be a voter
	// RequireRegion refuses certificates of other nodes that name no region.
	RequireRegion bool
	Logger        *slog.Logger // logs refused connections; may be nil
}

// TLSNetwork is a network whose connections all use mutual TLS 1.3.
type TLSNetwork struct {
	base    Network
	cfg     TLSConfig
	current atomic.Pointer[tls.Config] // for both sides; replaced and never changed
	refused Refusals
}

var _ Network = (*TLSNetwork)(nil)

// TLS returns a network that adds mutual TLS to base.
func TLS(base Network, cfg TLSConfig) (*TLSNetwork, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	current, err := cfg.read()
	if err != nil {
		return nil, err
	}
	n := &TLSNetwork{base: base, cfg: cfg}
	n.current.Store(current)
	return n, nil
}

// UseCertificates replaces the certificates with another network's. It affects new connections only.
func (n *TLSNetwork) UseCertificates(other *TLSNetwork) { n.current.Store(other.current.Load()) }

// Validity returns how long other nodes accept this one: own is the validity of the first certificate to expire, the
// node's or an authority's. authority is the validity of the first authority to expire, which a short-lived node
// certificate would hide. It is zero if it is unknown.
func (n *TLSNetwork) Validity() (own, authority Validity) {
	current := n.current.Load()
	node := current.Certificates[0]
	intermediates := x509.NewCertPool()
	for _, der := range node.Certificate[1:] {
		if cert, err := x509.ParseCertificate(der); err == nil { // read has parsed it before
			intermediates.AddCert(cert)
		}
	}

	// The chains are built for the time when the certificate was issued, so that an expired certificate has a result
	// too.
	chains, err := node.Leaf.Verify(x509.VerifyOptions{
		Roots:         current.RootCAs,
		Intermediates: intermediates,
		CurrentTime:   node.Leaf.NotBefore,
	})
	own = ValidityOf(node.Leaf)
	if err != nil {
		return own, Validity{} // the authority's certificate is newer
	}

	for _, chain := range chains { // the chain that is valid longest determines the result
		if first := ValidityOf(chain[1:]...); first.End.After(authority.End) {
			authority = first
		}
	}
	if !authority.End.IsZero() && authority.End.Before(own.End) {
		own = authority
	}

	return own, authority
}

// Validity is the time in which a certificate is valid.
type Validity struct{ Start, End time.Time }

// ValidityOf returns the validity of the certificate that expires first. It is zero without certificates.
func ValidityOf(certificates ...*x509.Certificate) (first Validity) {
	for i, c := range certificates {
		if i == 0 || c.NotAfter.Before(first.End) {
			first = Validity{Start: c.NotBefore, End: c.NotAfter}
		}
	}
	return first
}

// Dial connects to the node at an address, and accepts any node. IdentityOf returns which one it is. If the other
// node refuses this one, the first Read returns the error.
func (n *TLSNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return n.dialOver(ctx, n.base, addr)
}

// dialOver is Dial with another network below.
func (n *TLSNetwork) dialOver(ctx context.Context, base Network, addr string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, DialTimeout)
	defer cancel()

	conn, err := base.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}

	current := n.current.Load()
	secured := tls.Client(&arrivalCounter{Conn: conn}, current)
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = conn.Close() // the error of the handshake matters
		if errors.As(err, new(*CertificateError)) {
			n.logRefusal(refusedPeer, "at", conn.RemoteAddr(), err)
		}
		return nil, fmt.Errorf("TLS with %s: %w", addr, explainRefusal(err, current))
	}

	return &dialledConn{secured, n, current}, nil
}

// Listen listens on an address. It accepts only nodes, and a connection whose handshake is slow does not delay the
// others.
func (n *TLSNetwork) Listen(ctx context.Context, addr string) (net.Listener, error) {
	base, err := n.base.Listen(ctx, addr)
	if err != nil {
		return nil, err
	}
	return listenTLS(base, n), nil
}

// dialledConn is a connection that this side has dialled. In TLS 1.3, the other side checks this node's certificate
// after the handshake is complete on this side. So the first Read returns the refusal.
type dialledConn struct {
	net.Conn // a *tls.Conn

	network *TLSNetwork
	config  *tls.Config
}

// NetConn returns the connection with its certificates.
func (d *dialledConn) NetConn() net.Conn { return d.Conn }

// Read implements net.Conn.
func (d *dialledConn) Read(b []byte) (int, error) {
	n, err := d.Conn.Read(b)
	if err == nil {
		return n, nil
	}
	if refused := explainRefusal(err, d.config); errors.Is(refused, ErrRefused) {
		d.network.logRefusal(refusedByPeer, "at", d.RemoteAddr(), refused)
		return n, refused
	}
	return n, err
}

// The log messages about refused certificates: refusedPeer if this node has refused, refusedByPeer if the other node
// has.
const (
	refusedPeer   = "rejected a node: invalid certificate"
	refusedByPeer = "another node rejected this node's certificate"
)

// logRefusal logs a refused connection, at most once a minute for the same reason and machine. where is the key of its
// address.
func (n *TLSNetwork) logRefusal(message, where string, addr net.Addr, err error) {
	host, _, _ := net.SplitHostPort(addr.String()) // the port often differs
	if n.refused.IsNew(message + host + err.Error()) {
		n.cfg.Logger.Warn(message, where, addr, "err", err)
	}
}

// ErrRefused means that the other side does not accept this node's certificate.
var ErrRefused = errors.New("the other node rejected this node's certificate")

// isAlert reports whether the other side has ended a connection with a TLS alert. crypto/tls marks such errors only
// by their operation.
func isAlert(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "remote error"
}

// explainRefusal adds the refused certificate to an error that reports a refusal. It returns other errors unchanged.
func explainRefusal(err error, used *tls.Config) error {
	if !isAlert(err) || len(used.Certificates) == 0 || used.Certificates[0].Leaf == nil {
		return err
	}
	named, _ := identityOfCertificate(used.Certificates[0].Leaf) // it was checked when it was loaded
	return fmt.Errorf("%w (for %s, issued by %s): see that node's logs for the reason: %w",
		ErrRefused, named, used.Certificates[0].Leaf.Issuer, err)
}

// read reads the files, and checks that other nodes will accept this one.
func (c TLSConfig) read() (*tls.Config, error) {
	authorities, err := textfile.Read(c.CAFile)
	if err != nil {
		return nil, fmt.Errorf("ca_file: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(authorities) {
		return nil, fmt.Errorf("ca_file: %s: want a PEM-encoded certificate", c.CAFile)
	}

	own, err := textfile.KeyPair(c.CertFile, c.KeyFile)
	if err != nil {
		return nil, fmt.Errorf("cert_file and key_file: %w", err)
	}

	chain := make([]*x509.Certificate, len(own.Certificate))
	for i, der := range own.Certificate {
		if chain[i], err = x509.ParseCertificate(der); err != nil {
			return nil, fmt.Errorf("cert_file: %s: %w", c.CertFile, err)
		}
	}
	if err := verifyChain(roots, chain, false); err != nil {
		return nil, fmt.Errorf("cert_file: %s: verify against the CA in %s: %w", c.CertFile, c.CAFile, err)
	}

	named, _ := identityOfCertificate(chain[0]) // verifyChain has checked it
	err = named.Check(c.Region, c.Node)
	if err == nil && named.Role != "" {
		err = CheckRole(named.Role)
	}
	if err == nil && c.Voter {
		err = named.CheckVoter()
	}
	if err != nil {
		return nil, fmt.Errorf("cert_file: %s: %w", c.CertFile, err)
	}

	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{own},
		RootCAs:      roots, // for Validity; VerifyConnection checks other nodes
		// Nodes are identified by name, and their addresses may change. crypto/tls can only check the dialled
		// address, so both sides check the certificate in VerifyConnection.
		InsecureSkipVerify: true, //nolint:gosec // see above
		ClientAuth:         tls.RequireAnyClientCert,
		VerifyConnection: func(s tls.ConnectionState) error {
			return verifyChain(roots, s.PeerCertificates, c.RequireRegion)
		},
		// A resumed session would continue to be accepted after a change of the authorities.
		SessionTicketsDisabled: true,
	}, nil
}

// CertificateError says why the certificate of another node was refused.
type CertificateError struct {
	Cert *x509.Certificate
	Err  error
}

// Error names the certificate.
func (e *CertificateError) Error() string {
	which := fmt.Sprintf("with subject %q", e.Cert.Subject)
	if named, err := identityOfCertificate(e.Cert); err == nil {
		which = "for " + named.String()
	}
	return fmt.Sprintf("certificate %s, issued by %s: %v", which, e.Cert.Issuer, e.Err)
}

// Unwrap returns the reason.
func (e *CertificateError) Unwrap() error { return e.Err }

// verifyChain returns an error if a chain does not belong to a node, has the authority of another region or, with
// requireRegion, names no region. A node is both client and server, so its certificate must be valid for both.
func verifyChain(roots *x509.CertPool, chain []*x509.Certificate, requireRegion bool) error {
	if len(chain) == 0 {
		return errors.New("no certificate")
	}

	intermediates := x509.NewCertPool()
	for _, cert := range chain[1:] {
		intermediates.AddCert(cert)
	}

	named, nameErr := identityOfCertificate(chain[0])
	for _, use := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		options := x509.VerifyOptions{Roots: roots, Intermediates: intermediates, KeyUsages: []x509.ExtKeyUsage{use}}
		verified, err := chain[0].Verify(options)
		if err = cmp.Or(err, nameErr, checkAuthorities(named, verified)); err != nil {
			return &CertificateError{chain[0], err}
		}
	}

	if requireRegion && named.Region == "" {
		return &CertificateError{chain[0],
			errors.New("want a certificate that identifies a region with a URI such as parley://us-east/us-east-1")}
	}
	return nil
}
