// Package regioncall runs a part of an admin command, an import or an export in a given region. The node that has the
// command authorizes and audits it, and the other region trusts that node.
//
// A package declares its calls in a Set, with methods of a type that embeds a Host. The node passes the Handlers of
// all sets to its Service.
//
// # Guarantees
//
//   - A call behaves the same in this region and in another, and an error keeps its code and its message.
//   - A region that doesn't know a call responds with shard.ErrUnsupported.
//
// # Left to others
//
// A call's name and JSON must stay compatible between releases. Its handler keeps pinned rooms from an AskingRegion
// outside their zone, and its caller sets the deadline.
//
// # Ownership
//
// A Set is filled during initialization, and a Host before the node serves. Neither changes later.
package regioncall
