// Package node builds a running node from a config.Config. Serve runs one for parley serve; parley dev runs several
// in one process with New, Start and Close.
//
// A node is a core (listeners, gossip, metrics and the admin API) and a list of parts. Each part is a feature with
// hooks for its life cycle: see parts.go, which also explains their order.
//
// # Guarantees
//
//   - From New on, the listeners respond: /livez and /metrics work, and other requests get 503 until Start returns.
//     The status command works while the node waits for the other voters.
//   - Close sends clients to other nodes first, and closes the commit log last. It works at any stage, also after Start
//     has failed.
//   - A reload changes nothing unless the configuration and all the files that it names are valid. It disconnects no
//     client.
//   - Client connections cannot take the file descriptors that the commit log needs.
//
// # Ownership
//
// A Node owns its listeners and its parts. Its configuration is immutable; the reloader tracks the settings in use in
// a copy. New and Start set the node's fields. Only a reload changes any of them afterward: the atomic ones, the
// issuer, and the gossip keys and file digests that it compares. Start, Close and the parts' reload hooks never run
// concurrently. The only lock, in diskSpeed, is a leaf.
package node
