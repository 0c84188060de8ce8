package bench

// Result has the figures of a run in which all messages arrived once and in order.
type Result struct {
	Sent      int64       `json:"sent"`                // messages, connections or resumed connections
	Delivered int64       `json:"delivered,omitempty"` // messages that members received
	Refused   int64       `json:"refused,omitempty"`   // messages that the service has refused because of its load
	Latency   Quantiles   `json:"latency"`
	Lateness  Quantiles   `json:"lateness,omitzero"` // the part of Latency before the load generator sent a message
	Seconds   []Quantiles `json:"seconds"`           // by the second in which operations were due
	// Reconnects has the times from a lost connection until the client has its first screen again.
	Reconnects Quantiles    `json:"reconnects,omitzero"`
	Pairs      []Pair       `json:"pairs,omitempty"`
	Event      *EventResult `json:"event,omitempty"`
	Homes      *HomesResult `json:"homes,omitempty"`
}

// Pair has the figures of messages from one region to another, or the same.
type Pair struct {
	From    string    `json:"from"`
	To      string    `json:"to"`
	Latency Quantiles `json:"latency"`
}
