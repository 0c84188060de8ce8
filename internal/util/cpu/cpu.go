package cpu

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"syscall"
	"time"
)

// statUnit is the unit of the times in /proc/stat.
const statUnit = 10 * time.Millisecond

// Count returns how many processors this process can use. GOMAXPROCS may be higher.
func Count() int { return min(runtime.GOMAXPROCS(0), runtime.NumCPU()) }

// Used returns the CPU time that this process has used.
func Used() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // cannot fail with these arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// Sample is a reading of the CPU counters.
type Sample struct {
	at   time.Time
	used time.Duration // by this process
	idle time.Duration // summed over the machine's processors; 0 if the system doesn't report it
}

// Read returns the current counters. It reads a file of the kernel.
func Read() Sample {
	s := Sample{at: time.Now(), used: Used()}
	if stat, err := os.Open("/proc/stat"); err == nil {
		s.idle = parseIdle(io.LimitReader(stat, 256))
		_ = stat.Close() // it was only read
	}
	return s
}

// parseIdle returns the time for which processors had nothing to run, from the first line of /proc/stat.
func parseIdle(stat io.Reader) time.Duration {
	var user, nice, system, idle, iowait int64
	if _, err := fmt.Fscanf(stat, "cpu %d %d %d %d %d", &user, &nice, &system, &idle, &iowait); err != nil {
		return 0
	}
	return time.Duration(idle+iowait) * statUnit
}

// Load returns the share of count processors, from 0 to 1, that had no time to spare between two samples. Other
// processes add to it only once the machine has less idle time than this process could still use.
func Load(from, to Sample, count int) float64 {
	capacity := to.at.Sub(from.at) * time.Duration(count)
	if capacity <= 0 {
		return 0
	}
	spare := capacity - (to.used - from.used)
	if from.idle > 0 && to.idle > 0 {
		spare = min(spare, to.idle-from.idle)
	}
	return 1 - max(spare, 0).Seconds()/capacity.Seconds()
}
