package transport

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
)

// scheme is the scheme of the URI in a certificate that names a node, its region and its role:
// parley://us-east/us-east-1?role=voter.
const scheme = "parley"

// The roles of nodes in the log of their region.
const (
	RoleVoter = "voter" // may be a voter, which takes part in Raft and can change the voters
	RoleEdge  = "edge"  // serves clients, and accesses the log only through its voters
)

// CheckRole returns an error if the role is neither RoleVoter nor RoleEdge.
func CheckRole(role string) error {
	if role != RoleVoter && role != RoleEdge {
		return fmt.Errorf("%q: want the role %s or %s", role, RoleVoter, RoleEdge)
	}
	return nil
}

// NodeURI returns the URI that names a node in a certificate. With an empty role, the certificate is valid for both
// roles.
func NodeURI(region, node, role string) *url.URL {
	u := &url.URL{Scheme: scheme, Host: region, Path: "/" + node}
	if role != "" {
		u.RawQuery = url.Values{"role": {role}}.Encode()
	}
	return u
}

// Identity is the node that a certificate names. The zero value belongs to a connection without TLS and names no
// node.
type Identity struct {
	Region string   // "" if the certificate names no region
	Nodes  []string // several if nodes share the certificate
	// RoleVoter, RoleEdge or a role of a later version; "" if the certificate names none and is valid for all.
	Role string

	issuerRegion string // of the authority, if that is bound to a region and the certificate names none
}

// ErrIdentity means that a valid certificate names another node, region or role than expected.
var ErrIdentity = errors.New("certificate rejected")

// String names the node and its region.
func (i Identity) String() string {
	nodes := "node " + strings.Join(i.Nodes, ", ")
	switch {
	case i.Region != "":
		return nodes + " in region " + i.Region
	case i.issuerRegion != "":
		return nodes + " from the CA of region " + i.issuerRegion
	}
	return nodes + " with no region"
}

// Check returns an ErrIdentity if the certificate names another region or node than expected; "" accepts any. A
// certificate without a region is valid for all the regions that its authority signs for.
func (i Identity) Check(region, node string) error {
	valid := i.validRegion()
	regionMatches := region == "" || valid == "" || valid == region
	nodeMatches := node == "" || slices.Contains(i.Nodes, node)
	if len(i.Nodes) == 0 || (regionMatches && nodeMatches) {
		return nil
	}
	want := Identity{Region: region, Nodes: []string{node}}.String()
	switch {
	case node == "":
		want = "a node in region " + region
	case region == "":
		want = "node " + node
	}
	return fmt.Errorf("%w: it identifies %s, want %s", ErrIdentity, i, want)
}

// CheckVoter returns an ErrIdentity if the certificate does not allow the node to be a voter.
func (i Identity) CheckVoter() error {
	if i.Role == "" || i.Role == RoleVoter {
		return nil
	}
	return fmt.Errorf("%w: it gives %s the role %s, want %s", ErrIdentity, i, i.Role, RoleVoter)
}

// IdentityOf returns the node at the other end of a connection that a TLSNetwork has made or accepted. It also finds
// a connection that is wrapped in others with a method NetConn.
func IdentityOf(conn net.Conn) Identity {
	for {
		switch c := conn.(type) {
		case *tls.Conn:
			if certs := c.ConnectionState().PeerCertificates; len(certs) > 0 {
				named, _ := identityOfCertificate(certs[0]) // the handshake has checked it
				return named
			}
			return Identity{}
		case interface{ NetConn() net.Conn }:
			conn = c.NetConn()
		default:
			return Identity{}
		}
	}
}

// identityOfCertificate returns the identity in a certificate: from its URI or, without one, from its DNS names.
func identityOfCertificate(cert *x509.Certificate) (Identity, error) {
	named := Identity{Nodes: cert.DNSNames, issuerRegion: regionOfAuthority(cert.Issuer)}
	for _, uri := range cert.URIs {
		if uri.Scheme != scheme {
			continue
		}

		node := strings.TrimPrefix(uri.Path, "/")
		if uri.Host == "" || node == "" || strings.Contains(node, "/") || named.Region != "" {
			return Identity{}, fmt.Errorf(
				"the certificate has the URI %s: want a single URI such as parley://us-east/us-east-1", uri)
		}
		named = Identity{Region: uri.Host, Nodes: []string{node}, Role: uri.Query().Get("role")}
	}

	if len(named.Nodes) == 0 {
		return Identity{}, errors.New("the certificate does not identify a node")
	}
	return named, nil
}
