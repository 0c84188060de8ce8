// Package peers has what a node knows about the other regions: their names, what each last reported about itself, and
// how far this region has replicated their commit logs. It also answers whether a feature is available (features.go).
//
// The configuration says only how to reach a region. The roster has the replicated records that say which regions
// exist, and which were removed. A region that is missing from links is therefore only unavailable, and nothing that it
// may have is given up for lost.
//
// A drain takes a region out of GeoDNS, and leaves its users to its standby. It is part of the region's record in the
// roster, so any region can end it.
//
// # Guarantees
//
//   - Methods without a context send no request and never block.
//   - A region counts as removed only after an operator's command: see roster.go.
//   - A drained region is withdrawn from clients only while another region can take them: see drains.go.
//
// # Left to others
//
// Package link connects to the regions and implements Links. Package homes decides when a region counts as lost.
//
// # Ownership
//
// Peers keeps only the latest roster, has no locks, and is safe for concurrent use.
package peers
