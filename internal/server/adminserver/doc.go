// Package adminserver serves the admin API of a node. Package admin has its client, paths and messages.
//
// Each feature is one file with its route and its handler (a method of Backend), and is named as in package admin.
// The routes are listed in server.go. Administrators may send some of them too, on the client port: see
// administrators.go. A regioncall.Call runs a part of a command in other regions, and the NodeService on other nodes of
// this region. Imports, exports and homes that follow users have only their routes here: packages importer, exporter
// and follow do the work.
//
// # Guarantees
//
//   - Every operator passes the Authorizer. A read-only credential is accepted only if the route's guard says that the
//     request changes nothing and reads no messages. Profiles need a full credential, and /metrics needs none.
//     The node's own machine needs none for status and the SLO report, and finds one by itself: see own_credential.go.
//   - An administrator's role is checked with each request. Package edge authenticates them.
//   - Every route declares its limits on administrators, and route.serve enforces them before the handler runs.
//     It never corrects the field "user", and refuses a name that exists only in another case.
//   - All commands but read-only ones are logged, whatever the log level, and written to the audit log before they run.
//     An operator's command also runs while the commit log is unavailable, and is written later. On a node that
//     is still starting, parley debug is only logged.
//   - A web page cannot call the API: requests need a JSON content type, and DNS rebinding is detected by host name.
//     The SLO report is the only page for browsers, and the only path that accepts a credential as a Basic password.
//
// # Edge cases and reasons
//
//   - In an /undo entry of the audit log, the request has "pinned":true instead of a pinned room's ID.
//
// # Ownership
//
// The node owns everything in a Backend, and closes it after the admin listener. The only state that outlives a
// request is the Authorizer's rules and the cached SLO reports, which are replaced atomically, a bounded queue of audit
// entries, which WritePendingAudits empties, the NodeService's mark that the node is restarting, and the Follower.
package adminserver
