package bench

import (
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// The range and precision of latencies: two digits from a microsecond to ten minutes.
const (
	longest = int64(10 * time.Minute / time.Microsecond)
	digits  = 2
)

// Latencies counts latencies by the second in which an operation was due. It is safe for concurrent use.
type Latencies struct {
	mu      sync.Mutex
	seconds []*hdrhistogram.Histogram // nil if nothing was due
	all     *hdrhistogram.Histogram
}

func newLatencies() *Latencies { return &Latencies{all: hdrhistogram.New(1, longest, digits)} }

// record counts the latency of an operation that was due at a time of the run.
func (l *Latencies) record(due, elapsed time.Duration) {
	second, us := int(due/time.Second), min(max(elapsed.Microseconds(), 1), longest)
	l.mu.Lock()
	defer l.mu.Unlock()
	for second >= len(l.seconds) {
		l.seconds = append(l.seconds, nil)
	}
	if l.seconds[second] == nil {
		l.seconds[second] = hdrhistogram.New(1, longest, digits)
	}
	_ = l.seconds[second].RecordValue(us) // the value is in the range
	_ = l.all.RecordValue(us)
}

// Quantiles has quantiles of latencies in milliseconds, and their number.
type Quantiles struct {
	Count int64   `json:"count"`
	P50   float64 `json:"p50_ms"`
	P90   float64 `json:"p90_ms"`
	P99   float64 `json:"p99_ms"`
	P999  float64 `json:"p999_ms"`
	Max   float64 `json:"max_ms"`
}

func quantiles(h *hdrhistogram.Histogram) Quantiles {
	if h == nil || h.TotalCount() == 0 {
		return Quantiles{}
	}
	ms := func(q float64) float64 { return float64(h.ValueAtQuantile(q)) / 1000 }
	return Quantiles{
		Count: h.TotalCount(),
		P50:   ms(50),
		P90:   ms(90),
		P99:   ms(99),
		P999:  ms(99.9),
		Max:   float64(h.Max()) / 1000,
	}
}

// Total returns the figures of the whole run.
func (l *Latencies) Total() Quantiles {
	l.mu.Lock()
	defer l.mu.Unlock()
	return quantiles(l.all)
}

// Seconds returns the figures of each second of the run.
func (l *Latencies) Seconds() []Quantiles {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := make([]Quantiles, len(l.seconds))
	for i, h := range l.seconds {
		all[i] = quantiles(h)
	}
	return all
}

// latest returns the figures of the last complete second.
func (l *Latencies) latest() Quantiles {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch n := len(l.seconds); n {
	case 0:
		return Quantiles{}
	case 1:
		return quantiles(l.seconds[0])
	default:
		return quantiles(l.seconds[n-2])
	}
}
