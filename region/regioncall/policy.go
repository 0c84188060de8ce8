package regioncall

import "time"

// Policy has the rules of a call. Only ForwardsProgress may be left out.
type Policy struct {
	// Timeout is how long a region may go without progress. The caller's context may end the call sooner.
	Timeout time.Duration
	// Callers says who may make the call.
	Callers Callers
	// Unreachable says what the caller does without a response.
	Unreachable Unreachable
	// ForwardsProgress means that the region may wait for a transfer of its own, which then counts as progress.
	ForwardsProgress bool
}

// Lengthy is the timeout of work that an operator starts and can interrupt, and that grows with the region's data.
const Lengthy = 24 * time.Hour

// Callers says who may make a call.
type Callers int

const (
	// AnyRegion admits every node with a valid certificate. The response doesn't depend on who asks.
	AnyRegion Callers = iota + 1
	// NamedRegion admits only the nodes of the region in the request's field "region".
	NamedRegion
)

// Unreachable says what it means for a caller that a region is unreachable.
type Unreachable int

const (
	// Fails means that the caller's work fails or is retried. The region therefore waits for an election.
	Fails Unreachable = iota + 1
	// LeftOut means that a user is waiting, and may be served without that region. A node that is cut off from its
	// leaders therefore responds within cutOffTimeout, with what it has.
	LeftOut
)

// cutOffTimeout is enough for the shards that a cut-off node still reaches.
const cutOffTimeout = 40 * time.Millisecond
