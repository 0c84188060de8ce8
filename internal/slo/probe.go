package slo

import "strings"

// The kinds of measurements that one region (To) makes of the answers of another (From). Their names are stored. Each
// probe counts under one of them; all but Probe have only Bad.
const (
	Probe        = "probe"         // from connecting until the message has come back
	ProbeStandby = "probe standby" // it has failed while the region's standby served its users

	// The others are skipped probes, which say nothing about the region's availability.

	ProbeCutOff     = "probe cut off"
	ProbeRejected   = "probe rejected"
	ProbeUntrusted  = "probe untrusted"
	ProbeMisrouted  = "probe misrouted"
	ProbeUnanswered = "probe unanswered"
	ProbeVacated    = "probe vacated"
)

var skipReasons = map[string]string{
	ProbeCutOff:     "the probing region reached none of the others",
	ProbeRejected:   "it rejects probes: give all regions the same auth.keys",
	ProbeUntrusted:  "its certificate is signed by an unknown authority: set probes.ca_file in the other regions",
	ProbeMisrouted:  "its client URL leads to another region: give it its own edge.advertise",
	ProbeUnanswered: "it has yet to answer a probe: check that other regions can reach its edge.advertise",
	ProbeVacated:    "its users were moved to another region",
}

// IsProbe reports whether a kind of measurement is one of probes.
func IsProbe(what string) bool { return strings.HasPrefix(what, Probe) }

// SkipReason returns why probes of a kind were skipped, as a phrase about their target, or "" if they were not.
func SkipReason(what string) string { return skipReasons[what] }
