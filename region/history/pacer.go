package history

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// targetDelay is how long backfills may make a live message wait.
	targetDelay = 250 * time.Millisecond
	// minPacedBytes is the size of the first page, which a link of 64 kbit/s carries in about that time.
	minPacedBytes = 2 << 10
	// maxIdleRoundTrip is the most that distance explains of a round trip. The rest is time in a queue.
	maxIdleRoundTrip = 400 * time.Millisecond
	// maxWindowAge is the silence after which a link's speed counts as unknown again.
	maxWindowAge = 10 * time.Second
	// pacedStall is how long a page without progress keeps its part of the window.
	pacedStall = 2 * time.Second
)

// pacer makes a node's backfills from one region give way to live messages. Their pages share a window: the number of
// bytes that the link carries within a round trip plus targetDelay. Backfills therefore fill an idle link without
// building up a queue. Other traffic delays their pages, which shrinks the window. A pacer is safe for concurrent use.
type pacer struct {
	turn  chan struct{} // is full while the next page waits for room
	freed chan struct{} // wakes that page

	mu         sync.Mutex
	window     int
	inFlight   int // the part of the window that is in use
	pages      int // that are waiting or in flight
	delivered  int // the bytes of all pages so far
	measuredAt time.Time
}

// timedPage is a page with the time that its source has taken to prepare it.
type timedPage struct {
	Page

	work time.Duration
}

// flight is a page that is on its way.
type flight struct {
	bytes     int
	start     time.Time
	delivered int // pacer.delivered at the start
}

func newPacer() *pacer { return &pacer{turn: make(chan struct{}, 1), freed: make(chan struct{}, 1)} }

// read waits for room in the window, and then calls readPage with a size.
func (p *pacer) read(
	ctx context.Context, roundTrip time.Duration,
	readPage func(_ context.Context, maxBytes int) (timedPage, error),
) (timedPage, error) {
	f, err := p.begin(ctx)
	end := sync.OnceFunc(func() { p.end(f) })
	defer end()
	if err != nil {
		return timedPage{}, fmt.Errorf("%w: wait for the link to have room: %w", shard.ErrUnavailable, err)
	}

	// A request that hangs uses no bandwidth, so it must not hold up the others.
	stall := time.AfterFunc(pacedStall, end)
	defer stall.Stop()
	ctx = progress.WithObserver(ctx, func() { stall.Reset(pacedStall) })

	page, err := readPage(ctx, f.bytes)
	if err == nil {
		p.adapt(f, page, roundTrip)
	}
	return page, err
}

// begin waits until a page may start. The caller must call end, even after an error.
func (p *pacer) begin(ctx context.Context) (flight, error) {
	p.mu.Lock()
	p.pages++
	p.mu.Unlock()

	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return flight{}, ctx.Err()
	}

	for {
		if f, ok := p.takeShare(); ok {
			return f, nil
		}
		select {
		case <-p.freed:
		case <-ctx.Done():
			return flight{}, ctx.Err()
		}
	}
}

// takeShare reserves a page's share of the window, or as much of it as is free.
func (p *pacer) takeShare() (flight, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if time.Since(p.measuredAt) > maxWindowAge {
		p.window = minPacedBytes
	}
	share := max(p.window/p.pages, minPacedBytes)
	free := p.window - p.inFlight
	if free < share/4 {
		return flight{}, false
	}

	bytes := max(min(share, free), minPacedBytes)
	p.inFlight += bytes
	return flight{bytes: bytes, start: time.Now(), delivered: p.delivered}, true
}

func (p *pacer) end(f flight) {
	p.mu.Lock()
	p.pages--
	p.inFlight -= f.bytes
	p.mu.Unlock()

	select {
	case p.freed <- struct{}{}:
	default:
	}
}

// adapt sets the window from what has arrived during a page's flight. The window grows to at most twice that.
func (p *pacer) adapt(f flight, page timedPage, roundTrip time.Duration) {
	onLink := max(time.Since(f.start)-page.work, time.Millisecond)
	allowed := min(roundTrip, maxIdleRoundTrip) + targetDelay

	size := 0
	for _, e := range page.Events {
		size += e.Size()
	}
	// A tiny page and one with a single huge event both count as what they have taken from the window.
	bytes := min(max(size, minPacedBytes), f.bytes)

	p.mu.Lock()
	defer p.mu.Unlock()

	p.delivered += bytes
	carried := min(p.delivered-f.delivered, max(p.window, f.bytes)) // a slow source lets many other pages pass
	fitting := int(float64(carried) * min(2, allowed.Seconds()/onLink.Seconds()))
	if onLink <= allowed {
		fitting = max(fitting, p.window) // the page may have been a conversation's last
	}
	p.window = max(fitting, minPacedBytes)
	p.measuredAt = time.Now()
}
