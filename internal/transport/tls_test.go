package transport_test

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
)

// filesOf names the files of a node in a folder that certs.Make has filled.
func filesOf(dir, node string) transport.TLSConfig {
	at := func(name string) string { return filepath.Join(dir, name) }
	return transport.TLSConfig{CAFile: at("ca.pem"), CertFile: at(node + ".pem"), KeyFile: at(node + ".key"), Node: node}
}

// networkOf returns the network of a node, and a listener there.
func networkOf(t *testing.T, dir, node string) (*transport.TLSNetwork, net.Listener) {
	t.Helper()
	n, err := transport.TLS(transport.TCP(), filesOf(dir, node))
	require.NoError(t, err)
	l, err := n.Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() }) // some tests close it
	return n, l
}

// authority makes an authority with the nodes a and b.
func authority(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, certs.Make(dir, "a", "b"))
	return dir
}

// requireTalk lets a node dial a listener, and both say something.
func requireTalk(t *testing.T, from *transport.TLSNetwork, to net.Listener) (dialled, accepted net.Conn) {
	t.Helper()
	dialled, err := from.Dial(t.Context(), to.Addr().String())
	require.NoError(t, err)
	accepted, err = to.Accept()
	require.NoError(t, err)
	for _, way := range [][2]net.Conn{{dialled, accepted}, {accepted, dialled}} {
		_, err = io.WriteString(way[0], "hello")
		require.NoError(t, err)
		got := make([]byte, 5)
		_, err = io.ReadFull(way[1], got)
		require.NoError(t, err)
		require.Equal(t, "hello", string(got))
	}
	t.Cleanup(func() { _, _ = dialled.Close(), accepted.Close() })
	return dialled, accepted
}

func TestTLSTellsWhoIsThere(t *testing.T) {
	dir := authority(t)
	a, _ := networkOf(t, dir, "a")
	_, b := networkOf(t, dir, "b")
	dialled, accepted := requireTalk(t, a, b)
	require.Equal(t, transport.Identity{Nodes: []string{"b"}}, transport.IdentityOf(dialled))
	require.Equal(t, transport.Identity{Nodes: []string{"a"}}, transport.IdentityOf(accepted))
	require.Equal(t, uint16(tls.VersionTLS13), accepted.(*tls.Conn).ConnectionState().Version)
	require.Empty(t, transport.IdentityOf(&net.TCPConn{}))
}

// issue makes a certificate and its key, and returns both. An authority signs itself.
func issue(t *testing.T, file string, template x509.Certificate, by *tls.Certificate) *tls.Certificate {
	t.Helper()
	_, key, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template.SerialNumber, template.NotBefore = big.NewInt(1), time.Now().Add(-time.Minute)
	signer, parent := crypto.PrivateKey(key), &template
	if by != nil {
		signer, parent = by.PrivateKey, by.Leaf
	}
	der, err := x509.CreateCertificate(nil, &template, parent, key.Public(), signer)
	require.NoError(t, err)
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	require.NoError(t, os.WriteFile(file+".pem", text, 0o600))
	require.NoError(t, os.WriteFile(file+".key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), 0o600))
	made, err := tls.X509KeyPair(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}))
	require.NoError(t, err)
	return &made
}

func TestACertificateEndsWithItsAuthority(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Now().Truncate(time.Second)
	for _, c := range []struct{ authority, own, want time.Duration }{{90 * day, 40 * day, 40 * day}, {10 * day, 40 * day, 10 * day}} {
		dir := t.TempDir()
		ca := issue(t, dir+"/ca", x509.Certificate{
			Subject: pkix.Name{CommonName: "authority"}, NotAfter: now.Add(c.authority), IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
		}, nil)
		issue(t, dir+"/a", x509.Certificate{
			DNSNames: []string{"a"}, NotAfter: now.Add(c.own), ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		}, ca)
		n, err := transport.TLS(transport.TCP(), filesOf(dir, "a"))
		require.NoError(t, err)
		own, authority := n.Validity()
		require.WithinDuration(t, now.Add(c.want), own.End, 0)
		require.WithinDuration(t, now, own.Start, time.Hour)
		require.Equal(t, transport.ValidityOf(ca.Leaf), authority)
	}
}

func TestTLSRefusesStrangers(t *testing.T) {
	ours, theirs := authority(t), authority(t)
	a, atA := networkOf(t, ours, "a")
	stranger, atStranger := networkOf(t, theirs, "a")

	_, err := a.Dial(t.Context(), atStranger.Addr().String())
	require.ErrorContains(t, err, "unknown authority")
	_, err = stranger.Dial(t.Context(), atA.Addr().String())
	require.ErrorContains(t, err, "unknown authority")

	// Nor are those accepted who trust anybody themselves: the first read tells them, if not the handshake.
	own, err := tls.LoadX509KeyPair(filepath.Join(theirs, "a.pem"), filepath.Join(theirs, "a.key"))
	require.NoError(t, err)
	for name, certificates := range map[string][]tls.Certificate{"no certificate": nil, "another authority": {own}} {
		conn, err := tls.Dial("tcp", atA.Addr().String(), &tls.Config{InsecureSkipVerify: true, Certificates: certificates}) //nolint:gosec // a stranger
		if err == nil {
			_, err = conn.Read(make([]byte, 1))
			_ = conn.Close()
		}
		require.Error(t, err, name)
	}
	_, err = tls.Dial("tcp", atA.Addr().String(), &tls.Config{InsecureSkipVerify: true, MaxVersion: tls.VersionTLS12}) //nolint:gosec // a stranger
	require.ErrorContains(t, err, "protocol version")
	requireTalk(t, a, atA) // the first that is accepted
}

// Connections without a word hold up neither others nor the end.
func TestSilentConnectionsDelayNobody(t *testing.T) {
	a, atA := networkOf(t, authority(t), "a")
	var silent []net.Conn
	for range 20 {
		conn, err := transport.TCP().Dial(t.Context(), atA.Addr().String())
		require.NoError(t, err)
		silent = append(silent, conn)
	}
	requireTalk(t, a, atA)
	waiting, err := a.Dial(t.Context(), atA.Addr().String()) // never accepted
	require.NoError(t, err)
	require.NoError(t, atA.Close())
	_, err = atA.Accept()
	require.ErrorIs(t, err, net.ErrClosed)
	for _, conn := range append(silent, waiting) {
		_, err := conn.Read(make([]byte, 1))
		require.Error(t, err, "it has ended")
		_ = conn.Close()
	}
}

func TestTLSDialEndsWithItsContext(t *testing.T) {
	a, _ := networkOf(t, authority(t), "a")
	silent, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	defer silent.Close()
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		conn, err := silent.Accept()
		if err == nil {
			_, _ = io.ReadFull(conn, make([]byte, 1)) // the handshake has begun
			cancel()
		}
	}()
	_, err = a.Dial(ctx, silent.Addr().String())
	require.ErrorIs(t, err, context.Canceled)
}

func TestReloadedCertificatesAreUsed(t *testing.T) {
	dir := authority(t)
	a, atA := networkOf(t, dir, "a")
	b, _ := networkOf(t, dir, "b")
	before, _ := requireTalk(t, b, atA)

	require.NoError(t, os.Remove(filepath.Join(dir, "ca.pem")))
	require.NoError(t, os.Remove(filepath.Join(dir, "ca.key")))
	require.NoError(t, certs.Make(dir, "a", "b"))
	next, _ := networkOf(t, dir, "a")
	a.UseCertificates(next)
	_, err := b.Dial(t.Context(), atA.Addr().String())
	require.ErrorContains(t, err, "unknown authority")
	next, _ = networkOf(t, dir, "b")
	b.UseCertificates(next)
	requireTalk(t, b, atA)
	_, err = before.Write([]byte("still there"))
	require.NoError(t, err, "connections last")
}

func TestInvalidTLSFilesAreRefused(t *testing.T) {
	dir, other := authority(t), authority(t)
	for want, change := range map[string]func(*transport.TLSConfig){
		"ca_file: open ":                                           func(c *transport.TLSConfig) { c.CAFile = "/no/such" },
		"want a PEM-encoded certificate":                           func(c *transport.TLSConfig) { c.CAFile = c.KeyFile },
		"cert_file and key_file: open ":                            func(c *transport.TLSConfig) { c.KeyFile = "" },
		"private key does not match":                               func(c *transport.TLSConfig) { c.KeyFile = filepath.Join(dir, "b.key") },
		"unknown authority":                                        func(c *transport.TLSConfig) { c.CAFile = filepath.Join(other, "ca.pem") },
		"does not identify a node":                                 func(c *transport.TLSConfig) { c.CertFile, c.KeyFile = c.CAFile, filepath.Join(dir, "ca.key") },
		"it identifies node a with no region, want node us-east-1": func(c *transport.TLSConfig) { c.Node = "us-east-1" },
	} {
		files := filesOf(dir, "a")
		change(&files)
		_, err := transport.TLS(transport.TCP(), files)
		require.ErrorContains(t, err, want)
	}
}
