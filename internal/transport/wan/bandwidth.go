package wan

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
)

// Bandwidth is the speed of one direction of a link, in bits per second. 0 means unlimited.
type Bandwidth int64

// The units of Bandwidth.
const (
	Kbit Bandwidth = 1000
	Mbit           = 1000 * Kbit
)

const (
	// A bandwidth outside these limits probably has the wrong unit.
	minBandwidth, maxBandwidth = 16 * Kbit, 100_000 * Mbit
	// queueTime is how much data waits in front of a narrow link before its senders block.
	queueTime = 500 * time.Millisecond
	// packetBytes is the size of the pieces in which data crosses a narrow link. A faster link has larger pieces, up to
	// piecesPerSecond, because each needs a timer.
	packetBytes, piecesPerSecond = 1400, 100
)

// TimeFor returns how long a number of bytes take at a bandwidth, which must not be 0.
func (b Bandwidth) TimeFor(bytes int) time.Duration {
	return time.Duration(8 * float64(bytes) / float64(b) * float64(time.Second))
}

// FromKbit returns a bandwidth that was given in kbit/s.
func FromKbit(kbit float64) (Bandwidth, error) {
	if math.IsNaN(kbit) || kbit < float64(minBandwidth/Kbit) || kbit > float64(maxBandwidth/Kbit) {
		return 0, fmt.Errorf("want kbit/s from %d to %d, such as 1000", minBandwidth/Kbit, maxBandwidth/Kbit)
	}
	return Bandwidth(kbit * float64(Kbit)), nil
}

// SetBandwidth limits each direction between two regions until Reset. All their connections share the bandwidth.
func (w *WAN) SetBandwidth(a, b string, limit Bandwidth) error {
	if _, err := FromKbit(float64(limit) / float64(Kbit)); err != nil {
		return fmt.Errorf("bandwidth: %w", err)
	}
	if err := w.changeBoth(a, b, func(r *route) { r.bandwidth = limit }); err != nil {
		return err
	}
	w.cfg.Logger.Info("emulated network: bandwidth changed", "between", a, "and", b, "kbit", int64(limit/Kbit))
	return nil
}

// DropPacketsOver emulates a tunnel between two regions that silently drops large packets: a write of more than a
// number of bytes stalls its direction of the connection until Reset.
func (w *WAN) DropPacketsOver(a, b string, bytes int) error {
	if err := w.changeBoth(a, b, func(r *route) { r.maxPacket = bytes }); err != nil {
		return err
	}
	w.cfg.Logger.Info("emulated network: dropping large packets", "between", a, "and", b, "bytes", bytes)
	return nil
}

// SentBytes returns how much one region has sent to another so far. Both regions must exist.
func (w *WAN) SentBytes(from, to string) int {
	r := w.routes[routeKey{from, to}]
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sentBytes
}

// transmit takes the next piece of size bytes. It returns the length of that piece, and when the piece leaves the
// route's queue. It blocks while the queue is full or the piece can't pass, unless ctx has ended.
func (r *route) transmit(ctx context.Context, size int) (taken int, sent time.Time) {
	for {
		if ctx.Err() != nil {
			return size, time.Now()
		}

		r.mu.Lock()
		isTooLarge := r.maxPacket > 0 && size > r.maxPacket
		isHeld := r.cut && r.bandwidth > 0 // otherwise it would all arrive at once after the cut
		if !isTooLarge && !isHeld {
			taken, sent = r.enqueueLocked(size)
			r.mu.Unlock()
			break
		}

		changed := r.changed
		r.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}

	if wait := time.Until(sent) - queueTime; wait > 0 {
		retry.Sleep(ctx, wait)
	}

	return taken, sent
}

func (r *route) enqueueLocked(size int) (taken int, sent time.Time) {
	taken, sent = size, r.nextDepartureLocked()
	if r.bandwidth > 0 {
		taken = min(size, max(packetBytes, int(r.bandwidth/8/piecesPerSecond)))
		sent = sent.Add(r.bandwidth.TimeFor(taken))
		r.busyUntil = sent
	}
	r.sentBytes += taken
	return taken, sent
}

// nextDeparture returns when a packet that joins the route's queue now leaves it.
func (r *route) nextDeparture() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.nextDepartureLocked()
}

func (r *route) nextDepartureLocked() time.Time {
	if now := time.Now(); now.After(r.busyUntil) {
		return now
	}
	return r.busyUntil
}

// isLimited reports whether data may have to wait at its sender, or just had to.
func (r *route) isLimited() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.bandwidth > 0 || r.maxPacket > 0 || time.Since(r.busyUntil) < queueTime+r.oneWay
}
