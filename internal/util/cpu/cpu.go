package cpu

import (
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"runtime"
	"strings"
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
	// processors is how many this process can use. It is a fraction under some limits of a control group.
	processors float64
}

// Read returns the current counters. It reads files of the kernel.
func Read() Sample {
	s := Sample{at: time.Now(), used: Used(), processors: min(float64(Count()), quota(os.DirFS("/")))}
	if stat, err := os.Open("/proc/stat"); err == nil {
		s.idle = parseIdle(io.LimitReader(stat, 256))
		_ = stat.Close() // it was only read
	}
	return s
}

// quota returns how many processors the process's control group (version 2) and its parents allow. GOMAXPROCS rounds
// that up, and to at least 2.
func quota(root fs.FS) float64 {
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // without either file, there is no limit
	_, group, _ := strings.Cut(string(groups), "0::")
	lowest := math.Inf(1)
	for group = path.Join("/", strings.TrimSpace(group)); ; group = path.Dir(group) {
		limit, _ := fs.ReadFile(root, path.Join("sys/fs/cgroup", group, "cpu.max"))
		var allowed, period float64
		if _, err := fmt.Sscan(string(limit), &allowed, &period); err == nil { // fails for "max"
			lowest = min(lowest, allowed/period)
		}
		if group == "/" {
			return lowest
		}
	}
}

// parseIdle returns the time for which processors had nothing to run, from the first line of /proc/stat.
func parseIdle(stat io.Reader) time.Duration {
	var user, nice, system, idle, iowait int64
	if _, err := fmt.Fscanf(stat, "cpu %d %d %d %d %d", &user, &nice, &system, &idle, &iowait); err != nil {
		return 0
	}
	return time.Duration(idle+iowait) * statUnit
}

// Load returns the share of the usable processors, from 0 to 1, that had no time to spare between two samples.
// Other processes add to it only once the machine has less idle time than this process could still use.
func Load(from, to Sample) float64 {
	capacity := time.Duration(float64(to.at.Sub(from.at)) * to.processors)
	if capacity <= 0 {
		return 0
	}
	spare := capacity - (to.used - from.used)
	if from.idle > 0 && to.idle > 0 {
		spare = min(spare, to.idle-from.idle)
	}
	return 1 - max(spare, 0).Seconds()/capacity.Seconds()
}
