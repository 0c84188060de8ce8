// Package setup writes the directories of nodes for parley init.
//
// A deployment's directory holds the certificate authority, ca.pem and ca.key, and one directory per node. A node's
// directory has everything that the node needs, and never the authority's key. There is no other state: what exists is
// read from the nodes' configurations, so operators may edit those, and may delete the directory of a removed node.
//
// # Guarantees
//
//   - An existing file is never changed. What existing nodes need is returned as an Edit.
//   - Arguments are checked before anything is written.
//   - A node's directory appears atomically, after package config has accepted its configuration. Only its owner has
//     access to it.
//   - Run is idempotent, because a node is identified by its address. Repeating an interrupted run completes it.
//   - A new node takes its shared settings and secrets from an existing node, so it follows edits and rotated keys.
package setup
