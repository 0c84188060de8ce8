package certs

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/text/textfile"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/atomicfile"
)

const (
	// authority is the name of the authority's files. No node can have this name.
	authority = "ca"

	authorityLife = 10 * 365 * 24 * time.Hour
	nodeLife      = 5 * 365 * 24 * time.Hour
	// backdated is how far the start of validity lies in the past, for nodes whose clocks are behind.
	backdated = time.Hour
)

// CheckNode returns an error if files with the name of the node are not possible.
func CheckNode(name string) error {
	if name == authority {
		return fmt.Errorf("%q: want a different name: this name is reserved for the certificate authority", name)
	}
	return config.CheckNode(name)
}

// Make is MakeFor without a region and a role. The certificates are valid for all regions and roles.
func Make(dir string, nodes ...string) error { return MakeFor(dir, "", "", nodes...) }

// MakeFor writes the certificate NODE.pem and the key NODE.key of each node to a directory, and replaces existing
// ones. The certificates name the region and the role, which is transport.RoleVoter, or "" for all roles. The
// authority that signs them is in ca.pem and ca.key. MakeFor creates it if it does not exist.
func MakeFor(dir, region, role string, nodes ...string) error {
	for _, node := range nodes {
		if err := CheckNode(node); err != nil {
			return err
		}
	}

	ca, err := OpenAuthority(dir)
	if err != nil {
		return err
	}

	for _, node := range nodes {
		if err := ca.Issue(dir, region, role, node); err != nil {
			return err
		}
	}
	return nil
}

// Authority is a certificate authority with its key.
type Authority struct {
	file string // of its certificate
	pair tls.Certificate
}

// OpenAuthority returns the authority in a directory. It creates both if they do not exist.
func OpenAuthority(dir string) (*Authority, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}

	certFile, keyFile := filepath.Join(dir, authority+".pem"), filepath.Join(dir, authority+".key")
	_, certErr := os.Stat(certFile)
	_, keyErr := os.Stat(keyFile)
	if errors.Is(certErr, fs.ErrNotExist) && errors.Is(keyErr, fs.ErrNotExist) {
		err := issue(dir, authority, &x509.Certificate{
			Subject:               pkix.Name{CommonName: "Parley nodes"},
			NotBefore:             time.Now().Add(-backdated),
			NotAfter:              time.Now().Add(authorityLife),
			KeyUsage:              x509.KeyUsageCertSign,
			BasicConstraintsValid: true,
			IsCA:                  true,
			MaxPathLenZero:        true,
		}, nil)
		if err != nil {
			return nil, fmt.Errorf("certificate authority: %w", err)
		}
	}

	ca, err := textfile.KeyPair(certFile, keyFile)
	if err != nil {
		return nil, fmt.Errorf(
			"%s: want both ca.pem and ca.key of an existing certificate authority, or neither to create one: %w",
			dir, err)
	}
	if !ca.Leaf.IsCA || time.Now().After(ca.Leaf.NotAfter) {
		return nil, fmt.Errorf("%s: want a certificate authority that has not expired", certFile)
	}

	return &Authority{file: certFile, pair: ca}, nil
}

// Issue writes the certificate and the key of one node to a directory, as MakeFor does. The name must pass CheckNode.
func (a *Authority) Issue(dir, region, role, node string) error {
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: node},
		DNSNames:    []string{node},
		NotBefore:   time.Now().Add(-backdated),
		NotAfter:    earlier(time.Now().Add(nodeLife), a.pair.Leaf.NotAfter),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	if region != "" {
		template.URIs = []*url.URL{transport.NodeURI(region, node, role)}
	}

	if err := issue(dir, node, template, &a.pair); err != nil {
		return fmt.Errorf("certificate for node %s: %w", node, err)
	}
	return nil
}

// CheckTrustedBy returns an error if a node with this peer.tls.ca_file would reject the authority's certificates.
func (a *Authority) CheckTrustedBy(caFile string) error {
	text, err := textfile.Read(caFile)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(text)
	options := x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}
	if _, err := a.pair.Leaf.Verify(options); err != nil {
		return fmt.Errorf("%s: want the certificate authority that the nodes trust, which is in %s", a.file, caFile)
	}
	return nil
}

// issue writes a new key and its certificate. ca signs the certificate; if ca is nil, it is self-signed.
func issue(dir, name string, template *x509.Certificate, ca *tls.Certificate) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}

	parent, signer := template, crypto.PrivateKey(key)
	if ca != nil {
		parent, signer = ca.Leaf, ca.PrivateKey
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		return err
	}

	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}

	if err := write(filepath.Join(dir, name+".key"), "PRIVATE KEY", keyDER); err != nil {
		return err
	}
	return write(filepath.Join(dir, name+".pem"), "CERTIFICATE", cert)
}

// write replaces a PEM file atomically. Only the owner can read it.
func write(file, kind string, der []byte) error {
	return atomicfile.WriteOutput(file, func(f *os.File) error {
		return pem.Encode(f, &pem.Block{Type: kind, Bytes: der})
	})
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}
