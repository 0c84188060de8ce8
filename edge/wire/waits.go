package wire

const (
	// MinWaitMS is the shortest wait that clients report. The server ignores shorter ones.
	MinWaitMS = 1000
	// MaxWaits is how many waits a ping can have.
	MaxWaits = 100
	// maxNodeName is the length of the longest name of a node.
	maxNodeName = 63
)

func (r *reader) checkWaits(waits []Wait) {
	if len(waits) > MaxWaits {
		r.fail("waits", CodeTooLarge, "want at most %d", MaxWaits)
	}
}
