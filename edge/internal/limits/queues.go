package limits

import (
	"time"

	"github.com/parley-chat/parley/internal/util/admission"
)

// slotsPerCPU keeps a node's CPUs busy while most of its admitted requests wait for a leader on another node.
const slotsPerCPU = 8

// NewQueue returns the queue for a node's sign-ins, or for its reads.
func NewQueue() *admission.Queue {
	slots := slotsPerCPU * admission.CPUs()
	return admission.NewQueue(slots, slots/4)
}

// Patience returns how long a request may wait in a queue. Without progress frames, clients give up after 10 s.
func Patience(takesProgress bool) time.Duration {
	if takesProgress {
		return 30 * time.Second
	}
	return 5 * time.Second
}
