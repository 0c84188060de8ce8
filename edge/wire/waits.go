package wire

import "strconv"

const (
	// MinWaitMS is the shortest wait that clients report. The server ignores shorter ones.
	MinWaitMS = 1000
	// MaxWaits is how many waits a ping can have.
	MaxWaits = 100
	// maxNodeName is the length of the longest name of a node.
	maxNodeName = 63
)

// Wait is how long a message took from when the user sent it until Sent, retries and reconnects included. A client
// reports it afterward, and only once.
type Wait struct {
	MS int64
	// Node is that of the latest Welcome when the wait began, or "".
	Node string
}

func appendWait(dst []byte, w Wait) []byte {
	dst = strconv.AppendInt(append(dst, `{"ms":`...), w.MS, 10)
	return append(optStrField(dst, "node", w.Node), '}')
}

func (r *reader) waits() []Wait {
	waits := objects(r, "waits", (*reader).wait)
	if len(waits) > MaxWaits {
		r.fail("waits", CodeTooLarge, "want at most %d", MaxWaits)
	}
	return waits
}

func (r *reader) wait() Wait {
	r.need("ms")
	return Wait{MS: r.number("ms"), Node: r.optStr("node", maxNodeName)}
}
