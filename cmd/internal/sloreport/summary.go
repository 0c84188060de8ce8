package sloreport

import "time"

// Summary is what a report leads with: one sentence and three numbers. A number is missing if it is unknown.
type Summary struct {
	Text         string   `json:"text"`
	Availability *float64 `json:"availability,omitempty"` // from 0 to 1
	P99MS        *float64 `json:"p99_ms,omitempty"`       // of all deliveries
	BudgetLeft   *float64 `json:"budget_left,omitempty"`  // the smallest of all objectives that can be judged
	Objective    string   `json:"objective,omitempty"`    // the objective that has BudgetLeft, and its regions
	Messages     uint64   `json:"messages"`               // a message counts once for each region that it reaches
	Late         uint64   `json:"late"`
}

// Interval counts the events of all regions in one step of the report's period.
type Interval struct {
	Start    time.Time `json:"start"`
	Messages uint64    `json:"messages"`
	Late     uint64    `json:"late"`   // messages
	Failed   uint64    `json:"failed"` // requests
}
