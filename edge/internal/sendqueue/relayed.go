package sendqueue

import (
	"log/slog"
	"time"
)

// WriteRelayed writes Encoded messages to a client whose session and queue are in another region. They count toward the
// budget until the client has taken them, and EnforceBudget may disconnect the client meanwhile.
func (g *Group) WriteRelayed(c Client, batch []*Message, log *slog.Logger) error {
	size := 0
	for _, m := range batch {
		size += 2 * len(m.text) // the connection copies it
	}
	if size <= queueShare {
		return c.Write(batch)
	}

	q := &Queue{group: g, to: &Recipient{Log: log}, client: c, batch: batch, writeStarted: time.Now()}
	q.chargeLocked(size) // no other goroutine has q yet
	g.relayed.Store(q, nil)

	err := c.Write(batch)

	g.relayed.Delete(q)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.chargeLocked(-size)
	return err
}
