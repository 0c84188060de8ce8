package sloreport

// Cause is an incident or a stage of delivery that has spent error budget.
type Cause struct {
	Text  string  `json:"text"`  // the largest effect, and the title
	Title string  `json:"title"` // what happened
	Share float64 `json:"share"` // of all spent budget
	// Incident is the fault. Without one, Stage is the part of the delivery that took the time, if that is known.
	Incident     *Incident  `json:"incident,omitempty"`
	Stage        string     `json:"stage,omitempty"`
	Pairs        []Pair     `json:"pairs"`        // where the bad events were
	Effects      []Effect   `json:"effects"`      // the one that has spent the most budget is first
	Consequences []Incident `json:"consequences"` // incidents that the fault caused, the earliest first
	Traces       []string   `json:"traces"`       // the IDs of slow deliveries
}

// Effect counts the bad events of one kind that a cause is responsible for.
type Effect struct {
	What  string  `json:"what"`
	Bad   uint64  `json:"bad"`
	Share float64 `json:"share"` // of all bad events of the kind
}

// The kinds of effects.
const (
	LateMessages   = "late_messages"
	FailedRequests = "failed_requests"
	SlowRequests   = "slow_requests"
	Downtime       = "downtime" // in seconds
	LongWaits      = "long_waits"
	FailedProbes   = "failed_probes"
)
