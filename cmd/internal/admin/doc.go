// Package admin implements the admin API of a node, and its client.
//
// Each feature is one file with its route, its request and response types, its handler (a method of Backend) and its
// client (a method of Client). The routes are listed in server.go.
//
// # Guarantees
//
//   - Paths, status codes and JSON are compatible with released binaries in both directions. A node rejects a request
//     with an unknown field, so a new request field must be omitempty.
//   - Every request passes the Authorizer. A read-only credential is accepted only if the route's guard says that the
//     request changes nothing and reads no messages. All other commands are written to the audit log, whatever the
//     log level. Profiles need a full credential, and /metrics needs none.
//   - A web page cannot call the API: requests need a JSON content type, and DNS rebinding is detected by host name.
//     The SLO report is the only page for browsers, and the only path that accepts a credential as a Basic password.
//
// # Ownership
//
// The node owns everything in a Backend, and closes it after the admin listener. The only state that outlives a
// request is the Authorizer's rules and the cached SLO reports, which are replaced atomically.
package admin
