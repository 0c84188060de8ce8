package history

import (
	"context"
	"fmt"
	"sync"
	"time"
)

const (
	// targetTransfer is how long a page in the background should occupy a link. A live message may wait as long.
	targetTransfer = 200 * time.Millisecond
	// minPacedBytes is the size of the first page, which a link of 64 kbit/s carries in about that time.
	minPacedBytes = 2 << 10
	// maxIdleRoundTrip is the most that distance explains of a round trip. The rest is time in a queue.
	maxIdleRoundTrip = 400 * time.Millisecond
	// maxPacedPause bounds the pause after a page. After a longer silence, the link's speed counts as unknown again.
	maxPacedPause = 10 * time.Second
)

// pacer makes a node's background backfills from one region give way to live messages. They read one page at a time,
// and then leave the link alone for as long as that page has occupied it. Other traffic slows a page down, which makes
// the next one smaller and later. A pacer is safe for concurrent use.
type pacer struct {
	turn chan struct{} // is full during a page and its pause

	mu         sync.Mutex
	bytes      int // the size of the next page
	measuredAt time.Time
}

func newPacer() *pacer { return &pacer{turn: make(chan struct{}, 1)} }

// read waits for its turn, and then calls readPage with a size.
func (p *pacer) read(
	ctx context.Context, roundTrip time.Duration, readPage func(_ context.Context, maxBytes int) (Page, error),
) (Page, error) {
	select {
	case p.turn <- struct{}{}:
	case <-ctx.Done():
		return Page{}, fmt.Errorf("wait for the link to have room: %w", ctx.Err())
	}

	// A request that hangs uses no bandwidth, so it must not hold up the others.
	endTurn := sync.OnceFunc(func() { <-p.turn })
	ctx, stop := afterStall(ctx, regionPatience, endTurn)
	defer stop()

	start := time.Now()
	page, err := readPage(ctx, p.nextSize())
	if err != nil {
		endTurn()
		return Page{}, err
	}

	transfer := max(time.Since(start)-min(roundTrip, maxIdleRoundTrip), time.Millisecond)
	p.adapt(page, transfer)
	time.AfterFunc(min(transfer, maxPacedPause), endTurn)
	return page, nil
}

func (p *pacer) nextSize() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.measuredAt) > maxPacedPause {
		p.bytes = minPacedBytes
	}
	return p.bytes
}

// adapt sets the next size from the time that a page has taken. It is at most twice what the link has carried.
func (p *pacer) adapt(page Page, transfer time.Duration) {
	size := 0
	for _, e := range page.Events {
		size += e.Size()
	}
	fitting := int(float64(size) * min(2, targetTransfer.Seconds()/transfer.Seconds()))

	p.mu.Lock()
	defer p.mu.Unlock()
	if transfer <= targetTransfer {
		fitting = max(fitting, p.bytes) // the page may have been a conversation's last
	}
	p.bytes = min(max(fitting, minPacedBytes), maxCopyBytes)
	p.measuredAt = time.Now()
}
