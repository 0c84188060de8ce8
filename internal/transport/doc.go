// Package transport provides the network connections between nodes.
//
// TCP is the network of the operating system. TLS adds mutual TLS to any Network. The emulated wide-area network of
// package wan and the networks of tests implement Network as well.
//
// # Packages
//
//	certs          creates the certificates of nodes
//	rpc            gRPC settings
//	wan            emulates a wide-area network in one process
//	transporttest  networks for tests
//
// # Guarantees
//
//   - Dial returns after DialTimeout at the latest. Small writes are sent at once.
//   - The loss of a peer is detected within a minute, even on an idle connection.
//   - With TLS, both sides have a certificate of a trusted authority. Other connections never reach the protocols
//     above.
//   - An authority named "Parley nodes of REGION" vouches only for nodes of that region: see authority.go.
//   - A certificate names a node, its region and its role, independent of the address. IdentityOf returns these, and
//     Expect accepts only the expected node. Certificates without a region are accepted unless RequireRegion is set.
//   - A node whose certificate is refused receives an error, and both sides log the certificate.
//   - After UseCertificates, new connections use the new certificates. Existing connections continue.
//
// # Left to others
//
// The package does not retry, pool connections or decide which nodes are alive. The protocols above do that.
//
// # Ownership
//
// A TLSNetwork holds the certificates that were last read from its files. A listener or a connection belongs to the
// caller that opened or accepted it.
package transport
