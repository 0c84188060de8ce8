package tuning

import (
	"os"
	"runtime"
	"time"
)

const (
	// extraProcs is how many more goroutines may run at once than there are processors. A goroutine that waits for
	// fsync keeps its place until the runtime takes it away, and the search index and Pebble keep theirs for up to 10
	// ms. With the extra places, the kernel lets messages pass them.
	extraProcs = 2
	// timerSlack is how late the kernel may wake a thread that sleeps. After each packet, the runtime's monitor thread
	// sleeps for 20 µs again and again: with the default of 50 µs, that takes a fifth of the processor time at low
	// rates.
	timerSlack = time.Millisecond
)

// ForServe tunes the process for a single node.
func ForServe() {
	setTimerSlack(timerSlack)
	ForDev()
}

// ForDev tunes the process for the nodes of parley dev. It leaves the timer slack alone, which would add to the
// emulated delays.
func ForDev() {
	tuneGC()
	if n := procsFor(runtime.GOMAXPROCS(0), runtime.NumCPU(), os.Getenv("GOMAXPROCS") != ""); n > 0 {
		runtime.GOMAXPROCS(n)
	}
}

// procsFor returns the value for GOMAXPROCS, or 0 to keep the present one: if the operator has chosen it, or if the
// runtime has set it below the number of processors for the quota of a control group, which more threads would use up
// in bursts.
func procsFor(present, processors int, isChosen bool) int {
	if isChosen || present < processors {
		return 0
	}
	return processors + extraProcs
}
