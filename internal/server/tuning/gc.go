package tuning

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

const (
	// memoryShare is the share of the memory of the machine, or of the process's control group, that the Go runtime
	// uses as its memory limit.
	memoryShare = 0.9
	// However small the heap is, it may grow between two garbage collections by what the process allocates in
	// targetInterval: from minHeadroom to maxHeadroom bytes. So only a busy node pays with memory for fewer
	// collections. The memory limit still applies.
	targetInterval = 8 * time.Second
	minHeadroom    = 16 << 20
	maxHeadroom    = 128 << 20
	// minGCPercent keeps collections rare in a heap that consists mostly of caches.
	minGCPercent = 25
	// minHeap is the size below which the Go runtime does not distinguish heaps.
	minHeap = 4 << 20
)

// tuneGC sets the memory limit of the Go runtime, and keeps adjusting how much the heap may grow between garbage
// collections. GOMEMLIMIT and GOGC in the environment have priority.
func tuneGC() {
	available := memlimit.ApplyFallback(memlimit.FromCgroup, memlimit.FromSystem)
	_, _ = memlimit.Set(memlimit.WithRatio(memoryShare), memlimit.WithProvider(available)) // on failure, no limit
	if os.Getenv("GOGC") != "" {
		return
	}
	t := &gcTuner{percent: 100} // Go's default
	t.adjust()
	t.watch()
}

// gcTuner sets GOGC after each collection. It belongs to the goroutine that runs cleanups.
type gcTuner struct {
	percent    int // the present value of GOGC
	adjustedAt time.Time
	allocated  uint64 // bytes in total, at adjustedAt
}

// watch calls adjust after each collection.
func (t *gcTuner) watch() {
	sentinel := new([16]byte) // a separate allocation that nothing references
	runtime.AddCleanup(sentinel, func(t *gcTuner) {
		t.adjust()
		t.watch()
	}, t)
}

// adjust sets GOGC for the present heap.
func (t *gcTuner) adjust() {
	m := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"},
		{Name: "/gc/scan/heap:bytes"},
		{Name: "/gc/scan/stack:bytes"},
		{Name: "/gc/heap/allocs:bytes"},
	}
	metrics.Read(m)
	live, withPointers, stacks := m[0].Value.Uint64(), m[1].Value.Uint64(), m[2].Value.Uint64()
	allocated, now := m[3].Value.Uint64(), time.Now()

	headroom := headroomFor(allocated-t.allocated, now.Sub(t.adjustedAt))
	t.allocated, t.adjustedAt = allocated, now

	percent := gcPercent(live+stacks, min(withPointers, live)+stacks, headroom)
	if percent > t.percent+t.percent/8 || percent < t.percent-t.percent/8 { // each change briefly stops the world
		debug.SetGCPercent(percent)
		t.percent = percent
	}
}

// headroomFor returns the least headroom for a process that has allocated so many bytes in the elapsed time.
func headroomFor(allocated uint64, elapsed time.Duration) uint64 {
	perInterval := float64(allocated) * float64(targetInterval) / float64(max(elapsed, 1))
	return uint64(min(max(perInterval, minHeadroom), maxHeadroom))
}

// gcPercent returns the value of GOGC for the live memory, of which a collection must scan the part that has pointers.
// That part determines what a collection costs, so the heap may grow by as much, or by headroom. Go's default would
// also double Pebble's caches and memtables, which cost a collection nothing.
func gcPercent(live, scanned, headroom uint64) int {
	return max(minGCPercent, int(100*max(scanned, headroom)/max(live, minHeap)))
}
