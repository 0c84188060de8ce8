package slo

import (
	"strings"
	"time"
)

// Wait is the kind of measurement for the time from a user's sending of a message until its acknowledgment, by the
// client's clock and with retries and reconnects. Clients report only waits of MinWait or more. Wait has those that
// another user's confirm: a subset of ReportedWait. From and To are the user's home region.
const Wait = "wait"

// CatchUp is the kind of measurement for a message that was sent while a fault kept a client disconnected: the time
// from its acceptance until it was queued for that client, if that is MinWait or more. Each client counts. From and To
// are the user's home region.
const CatchUp = "catch-up"

const (
	// MaxInterruption is for how long a client is believed to have tried to reconnect.
	MaxInterruption = 24 * time.Hour
	// MinWait is the shortest wait that is recorded.
	MinWait = time.Second
	// MaxWait is the value that is recorded for any longer wait.
	MaxWait = 10 * time.Minute
)

const reportedWaitPrefix = "reported-wait:"

// ReportedWait returns the kind of measurement for the waits that clients have reported of a node, whether they count
// as a Wait or not. node is "" if it is unknown.
func ReportedWait(node string) string { return reportedWaitPrefix + node }

// ParseReportedWait is the inverse of ReportedWait. It returns false for other kinds.
func ParseReportedWait(what string) (node string, ok bool) {
	return strings.CutPrefix(what, reportedWaitPrefix)
}
