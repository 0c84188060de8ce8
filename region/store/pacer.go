package store

import (
	"context"
	"time"

	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/job"
)

// WriteInterval is the Config.WriteInterval of a node.
const WriteInterval = time.Second

const (
	// burstWrites is how many transactions a shard that has been quiet may write without a pause.
	burstWrites = 32
	// burstRefill is the number of intervals after which it may write one more.
	burstRefill = 10
)

// pacer makes a busy writer collect rows until the next tick, because most of the cost of a transaction is the same for
// one row and for many.
type pacer struct {
	interval time.Duration
	burst    *rate.Limiter
	hurry    job.Signal // ends the current pause, or else the next one
}

func newPacer(interval time.Duration) *pacer {
	return &pacer{
		interval: interval,
		burst:    rate.NewLimiter(rate.Every(burstRefill*interval), burstWrites), // unlimited without an interval
		hurry:    job.NewSignal(),
	}
}

// pause is called after a transaction that has left no backlog. It returns when the next one may begin, or ctx ends.
func (p *pacer) pause(ctx context.Context) {
	if p.burst.Allow() {
		return
	}

	select {
	case <-clock.Tick(p.interval):
	case <-p.hurry:
	case <-ctx.Done():
	}
}
