package commitlog

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"github.com/parley-chat/parley/internal/util/admission"
)

// readPatience is how long a client's read waits for a voter. It is well below the deadline of the client's request.
const readPatience = 5 * time.Second

// newReadQueue returns the queue in which the reads of clients wait, for all shards of a voter and from all nodes.
func newReadQueue() *admission.Queue {
	slots := admission.CPUs()
	return admission.NewQueue(slots, slots/2)
}

// Reads returns the queue of AdmitRead, which all shards of this voter share.
func (s *Shard) Reads() *admission.Queue { return s.reads }

// AdmitRead waits until this voter has time for a user's read. The error wraps ErrUnavailable. Ticket.Leave must follow
// a success.
func (s *Shard) AdmitRead(ctx context.Context, user string) (*admission.Ticket, error) {
	ticket, err := s.reads.Enter(ctx, user, readPatience)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}

	yieldToOthers()
	return ticket, nil
}

// yieldToOthers lets messages, Raft and leader checks run before an admitted read. Reads rarely block, so without it,
// they would keep handing their CPUs to each other.
func yieldToOthers() { runtime.Gosched() }
