// Package exporter gathers the data of a user or a room from all regions, and sends it as a ZIP archive.
//
// An export is planned first (plan.go): all regions list their replicas, and the exporting node selects those that the
// Recipient may have. It then reads each conversation from the best replica while it writes (content.go).
//
// # Guarantees
//
//   - An administrator gets no direct conversation, and no private room that they aren't a member of.
//   - A room that is pinned to a zone is exported only within that zone.
//   - A download that fails is aborted, so that a client can't mistake a truncated archive for a complete one.
//
// # Left to others
//
// Package state declares which of its tables are exported, and a test holds this package to that. Package archive has
// the format. Package admin authorizes and audits requests.
//
// # Ownership
//
// An Exporter is safe for concurrent use. Between requests, it keeps only the count of running exports.
package exporter
