package drill

import (
	"fmt"
	"time"
)

// Report is the result of a drill.
type Report struct {
	Regions    int       `json:"regions"`
	Nodes      int       `json:"nodes"` // of each region
	Seed       uint64    `json:"seed"`
	Messages   int       `json:"messages"` // acknowledged
	Deliveries int       `json:"deliveries"`
	Faults     []Outcome `json:"faults"`
	Seconds    []Second  `json:"seconds"`        // by the second in which messages were sent
	Violations []string  `json:"violations"`     // broken promises
	Logs       string    `json:"logs,omitempty"` // the folder with the logs of the nodes, if a promise is broken
}

// Outcome is what users noticed of a fault. Times are in seconds since the beginning of the drill.
type Outcome struct {
	Fault   string  `json:"fault"`
	Where   string  `json:"where"`
	Start   float64 `json:"start"`
	End     float64 `json:"end"`
	Settled float64 `json:"settled"` // when everything worked again
	// The longest time in seconds from sending a message to its acknowledgement, for the users of the affected regions
	// and for all others.
	Wait          float64 `json:"wait"`
	WaitElsewhere float64 `json:"wait_elsewhere"`
	// Delivery is the longest time in seconds from sending a message until the last member had it, in any region.
	Delivery float64 `json:"delivery"`
	Visits
}

// Visits are the times in seconds that users waited who opened the app one second after the beginning of a fault.
type Visits struct {
	History       float64 `json:"history"`         // a user of an affected region, for the messages of a room
	SignIn        float64 `json:"sign_in"`         // a new user elsewhere, whose token names that region as their home
	SignInNoClaim float64 `json:"sign_in_no_home"` // a new user elsewhere, whose token names no home
}

// Length returns the duration of the fault in seconds.
func (o Outcome) Length() float64 { return o.End - o.Start }

// Recovery returns the time in seconds from the end of the fault until everything worked again.
func (o Outcome) Recovery() float64 { return o.Settled - o.End }

func (o Outcome) summary() string {
	return fmt.Sprintf("max wait: acknowledgment %.1f s (other regions %.1f s), delivery %.1f s, "+
		"room history %.1f s, first sign-in %.1f s (without a home region %.1f s); "+
		"recovered %.1f s after the fault ended",
		o.Wait, o.WaitElsewhere, o.Delivery, o.History, o.SignIn, o.SignInNoClaim, o.Recovery())
}

// Second has the messages that were sent in one second.
type Second struct {
	Messages int `json:"messages"`
	// Acknowledged is the number of messages that were acknowledged in this second, whenever they were sent.
	Acknowledged int `json:"acknowledged"`

	Answered float64 `json:"answered"` // the longest time in seconds until the acknowledgement
	Arrived  float64 `json:"arrived"`  // the longest time in seconds until the last member had the message
}

// complete adds the figures of all messages.
func (r *Report) complete(c *conversation) {
	c.mu.Lock()
	defer c.mu.Unlock()

	secondOf := func(at time.Duration) *Second {
		for len(r.Seconds) <= int(at/time.Second) {
			r.Seconds = append(r.Seconds, Second{})
		}
		return &r.Seconds[at/time.Second]
	}

	for _, m := range c.messages {
		if m.isAcknowledged() {
			secondOf(m.answeredAt).Acknowledged++
		}

		s := secondOf(m.sentAt)
		s.Messages++
		if m.isAcknowledged() {
			r.Messages++
			s.Answered = max(s.Answered, (m.answeredAt - m.sentAt).Seconds())
		}
		r.Deliveries += len(m.receivedBy)
		s.Arrived = max(s.Arrived, (m.arrivedAt - m.sentAt).Seconds())
	}

	r.Violations = append([]string{}, c.violations...)
}
