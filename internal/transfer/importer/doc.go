// Package importer writes users, conversations and files from another service into Parley. It has both ends of an
// import: a client's Session, and a node's Importer.
//
// An import is one request. The client writes a line for each step, and waits for the line that answers it. A step is a
// regioncall.Call, and may be repeated. The client knows the other service's format, and the node keeps nothing between
// two steps.
//
// # Guarantees
//
//   - An import begins only if all regions respond.
//   - A dry run can take only the steps that read.
//   - A Session repeats a step while the service is unavailable, for up to five minutes.
//
// # Left to others
//
// Package admin authorizes and audits the request. Package slackimport reads Slack's exports.
package importer
