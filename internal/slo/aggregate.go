package slo

import (
	"time"

	"github.com/DataDog/sketches-go/ddsketch"
)

// The kinds of measurements. Commit, Link, Write and HandOver are the consecutive parts of a Delivery. Send, Connect
// and Resume happen in a single region, so From and To are equal.
const (
	// From the acceptance of an event in one region until the last session in the other region has received it.
	Delivery = "delivery"
	Commit   = "commit" // until a majority of the voters has written it to disk
	Link     = "link"   // until the other region has read it
	Write    = "write"  // until a majority there has written it to disk
	HandOver = "hand"   // until it is written to the last client connection

	Send    = "send"    // from the receipt of a client's message until its confirmation
	Connect = "connect" // from the client's hello to the welcome, without cursors
	Resume  = "resume"  // the same with cursors, until all missed events are sent
)

// Accuracy is the maximum relative error of a quantile.
const Accuracy = 0.01

// Aggregate summarizes the measurements of one kind that began in one minute. To is always the region that has measured
// them: its database has one row for each minute, kind and From.
type Aggregate struct {
	Minute   time.Time          // start of the minute, in UTC
	What     string             // the kind of measurement, such as Delivery
	From, To string             // regions
	Times    *ddsketch.DDSketch // in seconds
	Bad      uint64             // the number of failed or timed-out operations, which Times does not contain
	Skew     time.Duration      // the maximum error of Times that the difference between clocks can cause
	Bursts   []Burst            // when the slow and failed operations began; may be incomplete

	// Only in an Aggregator.
	slowAbove time.Duration
	seconds   map[burstKey]Burst
}

// NewTimes returns an empty sketch for an Aggregate.
func NewTimes() *ddsketch.DDSketch {
	s, err := ddsketch.LogCollapsingLowestDenseDDSketch(Accuracy, 2048)
	if err != nil {
		panic(err) // the constants are invalid
	}
	return s
}
