// Package certs creates the certificates for TLS between nodes: an authority, and one certificate for each node. A
// certificate contains the name of the node and no address.
//
// # Guarantees
//
//   - transport.TLS can read the files. Only their owner has access to them.
//   - An existing authority is reused, so that running nodes accept the certificates of new nodes.
//   - Each file is replaced atomically, so a node can read its files at any time.
//
// # Left to others
//
// Certificates cannot be revoked. To exclude a node, create a new authority and new certificates for all other nodes.
package certs
