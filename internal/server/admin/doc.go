// Package admin is the client of a node's admin API, with the API's paths and messages. Package adminserver serves it.
//
// Each feature is one file with its paths, its request and response types, and its methods of Client.
//
// # Guarantees
//
//   - Paths, status codes and JSON are compatible with the previous release in both directions. A node rejects a
//     request with an unknown field, so a new request field must be omitempty.
//   - A credential goes only to Client.URL, or to the address in a local node's own credential file.
//
// # Ownership
//
// A Client has no state, and is safe for concurrent use.
package admin
