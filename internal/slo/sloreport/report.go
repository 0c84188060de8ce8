package sloreport

import (
	"encoding/json"
	"io"
	"time"
)

// Version is the version of the JSON format.
const Version = 1

// Report contains the latencies and the results of the objectives. Fields with the suffix _ms are in milliseconds. A
// missing percentile exceeds the timeout of the measurement.
type Report struct {
	Version int       `json:"version"`
	From    time.Time `json:"from"`
	To      time.Time `json:"to"`
	// Met is true if all regions have answered and all objectives are met. Objectives for requests do not count if
	// there were no requests, nor do objectives with too few events to judge.
	Met         bool       `json:"met"`
	Regions     []string   `json:"regions"`
	Missing     []Missing  `json:"missing"`      // regions that did not answer
	NoObjective []Pair     `json:"no_objective"` // pairs for which the objectives have no distance and no default
	Objectives  []Result   `json:"objectives"`   // ordered by remaining budget, the smallest first
	Deliveries  []Delivery `json:"deliveries"`
	Worst       []Minute   `json:"worst_minutes"`  // with the most late messages
	Failed      []Minute   `json:"failed_minutes"` // with the most failed requests
	Incidents   []Incident `json:"incidents"`      // the latest is first

	Availability []RegionAvailability `json:"availability"` // of each region
	Probes       []Probes             `json:"probes"`       // by region; empty for a single one

	StandbyWindows []StandbyWindow `json:"standby_windows"` // the latest is first
	Removed        []Removal       `json:"removed"`         // what the report can no longer know. It doesn't affect Met

	Traces  []Trace   `json:"traces"`         // a selection of slow deliveries, the slowest first
	Traffic []Traffic `json:"traffic"`        // for each direction between two regions
	Cost    *Cost     `json:"cost,omitempty"` // of the traffic; missing without prices

	Summary  Summary    `json:"summary"`
	Causes   []Cause    `json:"causes"` // ordered by their share of the spent budget, the largest first
	Timeline []Interval `json:"timeline"`

	Waits    []Waits    `json:"waits"` // one for each region
	CatchUps []CatchUps `json:"catch_ups"`

	Relays []Relays `json:"relays"` // one for each region; empty for a single one

	incidentsByLink []Incident    // replaces Incidents in JSON, whose readers expect a peer in each incident of a link
	age             time.Duration // how long ago the period ended

	servedByStandby map[string]spans // by region: when a standby was up and served its users
}

// RegionAvailability is the share of time in which a region could commit messages and answered probes, or in which its
// standby served its users.
type RegionAvailability struct {
	Region      string   `json:"region"`
	Seconds     uint64   `json:"seconds"` // the part of the period in which its availability is known
	DownSeconds uint64   `json:"down_seconds"`
	Share       *float64 `json:"share,omitempty"` // missing without a record
}

// Missing is a region that did not answer.
type Missing struct {
	Region string `json:"region"`
	Why    string `json:"why"`
}

// Pair contains the region where a measurement began and the region where it ended. They can be equal.
type Pair struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// State is the result of an objective.
type State string

// An objective without measurements is neither met nor spent.
const (
	Met    State = "met"
	Spent  State = "spent"
	NoData State = "no_data"
)

// Result is the result of one objective for a region or a pair of regions.
type Result struct {
	Name  string `json:"name"`
	Title string `json:"title"`
	Pair
	State    State   `json:"state"`
	Measure  string  `json:"measure"`
	Target   float64 `json:"target"`              // the required share of good events
	WithinMS float64 `json:"within_ms,omitempty"` // missing if only success counts
	// The evaluated period: the window of the objective, or the period of the report if that is shorter.
	Hours   float64 `json:"hours"`
	Events  uint64  `json:"events"`
	Bad     uint64  `json:"bad"`      // late or failed
	BadSure uint64  `json:"bad_sure"` // the bad events that remain if the clocks had the maximum error
	// BudgetLeft is the unused share of the allowed bad events. It is 1 without bad events, and negative if there
	// were more than allowed.
	BudgetLeft float64 `json:"budget_left"`
	Burn       []Burn  `json:"burn"`
	// TooFew is true if there are events, but too few to judge. State is then Met if none was bad, and otherwise
	// NoData.
	TooFew bool `json:"too_few"`
	// CausedBy is another region, if its faults caused most of the bad events.
	CausedBy string `json:"caused_by,omitempty"`
	// UsesDefault is true if WithinMS is based on default_one_way, because the objectives don't list the pair.
	UsesDefault bool `json:"default_one_way,omitempty"`
	// Removed is true if there are no events, and the removal of a region explains that.
	Removed bool `json:"removed,omitempty"`

	order        int    // of the objective in its file
	coversWindow bool   // Hours covers the complete window of the objective
	worst        Minute // for requests: the minute in which most have failed
}

// Burn is a burn rate. At a rate of 1, the budget lasts exactly for the window of the objective.
type Burn struct {
	Hours  float64 `json:"hours"` // the length of the period, which ends with the report
	Events uint64  `json:"events"`
	Rate   float64 `json:"rate"`
}

// Delivery contains the latencies of messages from one region to another, or within a region.
type Delivery struct {
	Pair
	Span
	NetworkMS float64 `json:"network_ms,omitempty"` // one way, from the file of the objectives
	ClocksMS  float64 `json:"clocks_ms"`            // the maximum error that the difference between clocks can cause
	Parts     []Part  `json:"parts"`                // the parts of the latency
	OverTime  []Span  `json:"over"`                 // the latencies over time
}

// Span contains the latencies in one interval.
type Span struct {
	Start  time.Time `json:"start"`
	Events uint64    `json:"events"`
	Lost   uint64    `json:"lost"` // messages over 10 s that a released binary counted without their time
	P50MS  *float64  `json:"p50_ms,omitempty"`
	P90MS  *float64  `json:"p90_ms,omitempty"`
	P99MS  *float64  `json:"p99_ms,omitempty"`
	P999MS *float64  `json:"p999_ms,omitempty"`
	// P99WithWaitsMS includes the time that senders waited. The other percentiles begin when a message is accepted.
	P99WithWaitsMS *float64 `json:"p99_with_waits_ms,omitempty"`
}

// Part is one part of a delivery.
type Part struct {
	What   string   `json:"what"` // the kind of measurement in package slo
	MeanMS float64  `json:"mean_ms"`
	P99MS  *float64 `json:"p99_ms,omitempty"`
}

// Minute is a minute with many late messages or failed requests.
type Minute struct {
	Start time.Time `json:"start"`
	Pair
	Events    uint64     `json:"events"`
	Bad       uint64     `json:"bad"` // late or failed
	P99MS     *float64   `json:"p99_ms,omitempty"`
	Slowest   string     `json:"slowest,omitempty"`    // the part with the largest excess over its usual time
	SlowestMS float64    `json:"slowest_ms,omitempty"` // the duration of that part
	Incidents []Incident `json:"incidents"`            // the incidents during the minute

	Traces []string `json:"traces,omitempty"` // the IDs of its slowest deliveries in Report.Traces
}

// Incident is an event that can explain slow minutes.
type Incident struct {
	Start  time.Time  `json:"start"`
	End    *time.Time `json:"end,omitempty"` // missing while the incident lasts
	Region string     `json:"region"`
	Kind   string     `json:"kind"`
	Text   string     `json:"text"` // needs no context, such as "link us-east to eu-west down"

	Node      string `json:"node,omitempty"`       // the node at fault
	OtherNode string `json:"other_node,omitempty"` // if Node is cut off from only one node. Either may be at fault
	// Peer is the region from which a link carries messages to Region. It is missing if most of Region's links failed.
	Peer string `json:"peer,omitempty"`
}

// JSON writes the report as JSON.
func (r *Report) JSON(out io.Writer) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	written := *r
	if r.incidentsByLink != nil {
		written.Incidents = r.incidentsByLink
	}
	return e.Encode(&written)
}
