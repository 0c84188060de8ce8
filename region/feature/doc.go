// Package feature declares what a region can use only after an upgrade is finalized: each feature's name, its first
// entry version, and which regions need that version. Every region has what state.MinVersion supports, so a feature is
// deleted when that reaches its version.
//
// Ask with peers.Peers.Check, or with Has if the caller does without the feature. Code that already holds the version
// of the shard or region that it cares about, as from a reply or a leader's view, uses Feature.IsIn.
//
// Check asks the shard for its version, and uses the last known versions of the other regions, so an outage elsewhere
// disables nothing. An irreversible step calls peers.Peers.CheckReachable first, which asks every region.
//
// # Errors
//
// A missing feature is an *Error. Each boundary gives it the code unsupported: request.Session.errorFrame for frames
// and the HTTP API, and problem.Of for the admin API. In a gRPC status, the error keeps only its text.
//
// # Left to others
//
// Package state decides what an entry of each version does, and refuses a command that is newer than its entry. A
// command therefore needs no feature unless other regions must know it, or its sender must know beforehand. Package
// commitlog decides which version it writes.
package feature
