package transport_test

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
)

// newCA returns an authority with a common name. It is a root if parent is nil.
func newCA(t *testing.T, name string, parent *tls.Certificate) *tls.Certificate {
	t.Helper()
	return issue(t, filepath.Join(t.TempDir(), "ca"), x509.Certificate{
		Subject:               pkix.Name{CommonName: name},
		NotAfter:              time.Now().Add(time.Hour),
		IsCA:                  true,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageCertSign,
	}, parent)
}

// writeCertificates writes certificates to a PEM file.
func writeCertificates(t *testing.T, file string, all ...*tls.Certificate) {
	t.Helper()
	var text []byte
	for _, c := range all {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Leaf.Raw})...)
	}
	require.NoError(t, os.WriteFile(file, text, 0o600))
}

// voterFiles returns the files of a voter that trusts some authorities. Its certificate has no URI if region is "".
func voterFiles(t *testing.T, region string, by *tls.Certificate, trusted ...*tls.Certificate) transport.TLSConfig {
	t.Helper()
	dir := t.TempDir()
	template := x509.Certificate{
		DNSNames:    []string{"a"},
		NotAfter:    time.Now().Add(time.Hour),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	if region != "" {
		template.URIs = []*url.URL{transport.NodeURI(region, "a", transport.RoleVoter)}
	}
	files := filesOf(dir, "a")
	writeCertificates(t, files.CertFile, issue(t, filepath.Join(dir, "a"), template, by), by)
	writeCertificates(t, files.CAFile, trusted...)
	return files
}

// uncheckedConfig presents a certificate without checking it first, as earlier versions do with these.
func uncheckedConfig(t *testing.T, files transport.TLSConfig) *tls.Config {
	t.Helper()
	own, err := tls.LoadX509KeyPair(files.CertFile, files.KeyFile)
	require.NoError(t, err)
	return &tls.Config{Certificates: []tls.Certificate{own}, InsecureSkipVerify: true} //nolint:gosec // not under test
}

// listenUnchecked returns the address of a server that completes handshakes with a certificate.
func listenUnchecked(t *testing.T, files transport.TLSConfig) string {
	t.Helper()
	l, err := tls.Listen("tcp", "127.0.0.1:0", uncheckedConfig(t, files))
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_, _ = conn.Read(make([]byte, 1))
			_ = conn.Close()
		}
	}()
	return l.Addr().String()
}

func TestARegionsAuthoritySignsOnlyForItsRegion(t *testing.T) {
	east, nextEast := newCA(t, "Parley nodes of us-east", nil), newCA(t, "Parley nodes of us-east", nil)
	west := newCA(t, "Parley nodes of eu-west", nil)
	shared, company := newCA(t, "Parley nodes", nil), newCA(t, "Parley nodes of Example Inc", nil)
	trusted := []*tls.Certificate{east, nextEast, west, shared, company}
	for name, c := range map[string]struct {
		region     string
		by         *tls.Certificate
		isAccepted bool
	}{
		"its own region's":             {"us-east", east, true},
		"the second one of a rotation": {"us-east", nextEast, true},
		"a linked region's":            {"eu-west", west, true},
		"a shared one":                 {"us-east", shared, true},
		"one that names no region":     {"us-east", company, true},
		"its region's, below a shared": {"us-east", newCA(t, "Parley nodes of us-east", shared), true},
		"another region's":             {"us-east", west, false},
		"another's, below a shared":    {"us-east", newCA(t, "Parley nodes of eu-west", shared), false},
		"its region's, below another":  {"us-east", newCA(t, "Parley nodes of us-east", west), false},
		"a shared, below another":      {"", newCA(t, "Parley nodes", west), false},
	} {
		t.Run(name, func(t *testing.T) {
			node, listener, log := logged(t, voterFiles(t, "us-east", east, trusted...))
			other := voterFiles(t, c.region, c.by, trusted...)
			address := listenUnchecked(t, other)

			network, ownErr := transport.TLS(transport.TCP(), other)
			if c.isAccepted {
				require.NoError(t, ownErr)
				requireTalk(t, network, listener)
				require.NoError(t, node.CheckTrust(t.Context(), address))
				return
			}
			const why = "signs only for region eu-west"
			require.ErrorContains(t, ownErr, why, "a node doesn't start with it")

			conn, err := tls.Dial("tcp", listener.Addr().String(), uncheckedConfig(t, other))
			require.NoError(t, err)
			defer conn.Close()
			_, err = conn.Read(make([]byte, 1))
			require.ErrorContains(t, err, "bad certificate")
			require.Contains(t, log.next(), why)

			_, err = node.Dial(t.Context(), address)
			require.ErrorContains(t, err, why)
			_, err = transport.Through(node, transport.TCP().Dial).Dial(t.Context(), address)
			require.ErrorContains(t, err, why, "on a detour")
			require.ErrorContains(t, node.CheckTrust(t.Context(), address), why)
		})
	}
}

// The first release's instances on AWS request certificates without a URI.
func TestACertificateWithoutARegionIsValidOnlyInThatOfItsAuthority(t *testing.T) {
	east, west := newCA(t, "Parley nodes of us-east", nil), newCA(t, "Parley nodes of eu-west", nil)
	node, listener, _ := logged(t, voterFiles(t, "us-east", east, east, west))
	files := voterFiles(t, "", west, east, west)
	files.Region = "eu-west"
	other, _, _ := logged(t, files)

	_, accepted := requireTalk(t, other, listener)
	require.NoError(t, transport.IdentityOf(accepted).Check("eu-west", "a"))
	require.ErrorIs(t, transport.IdentityOf(accepted).Check("us-east", "a"), transport.ErrIdentity)
	_, err := transport.Expect(node, "us-east", "a").Dial(t.Context(), listenUnchecked(t, files))
	require.ErrorContains(t, err, "node a from the CA of region eu-west, want node a in region us-east")

	files.Region = "us-east"
	_, err = transport.TLS(transport.TCP(), files)
	require.ErrorIs(t, err, transport.ErrIdentity)
}

func TestAReloadedAuthorityIsBoundToItsRegion(t *testing.T) {
	east, west := newCA(t, "Parley nodes of us-east", nil), newCA(t, "Parley nodes of eu-west", nil)
	files := voterFiles(t, "us-east", east, east)
	node, _, _ := logged(t, files)
	dial := func(region string) (net.Conn, error) {
		return node.Dial(t.Context(), listenUnchecked(t, voterFiles(t, region, west)))
	}
	_, err := dial("eu-west")
	require.ErrorContains(t, err, "unknown authority")

	writeCertificates(t, files.CAFile, east, west)
	next, _, _ := logged(t, files)
	node.UseCertificates(next)
	conn, err := dial("eu-west")
	require.NoError(t, err)
	require.NoError(t, conn.Close())
	_, err = dial("us-east")
	require.ErrorContains(t, err, "signs only for region eu-west")
}
