package transport

import (
	"sync"
	"time"
)

const (
	// refusalInterval is how often the same refusal is logged.
	refusalInterval = time.Minute
	// maxRefusals is how many different refusals are logged in that time.
	maxRefusals = 100
)

// Refusals limits the log lines about refused connections and requests, which other nodes may repeat many times a
// second. The zero value is ready for use.
type Refusals struct {
	mu     sync.Mutex
	since  time.Time       // start of the present interval
	logged map[string]bool // in the present interval
}

// IsNew reports whether a refusal, given by its text, is to be logged.
func (r *Refusals) IsNew(refusal string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.since) >= refusalInterval {
		r.since, r.logged = time.Now(), make(map[string]bool)
	}
	if r.logged[refusal] || len(r.logged) == maxRefusals {
		return false
	}
	r.logged[refusal] = true
	return true
}
