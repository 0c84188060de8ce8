package workload

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"syscall"
	"time"

	"github.com/prometheus/procfs"

	"github.com/parley-chat/parley/internal/tools/bench"
	"github.com/parley-chat/parley/internal/util/retry"
)

// processes are the processes of a service on this machine.
type processes struct {
	pids     []int
	dataDirs []string // of each process; nil if one process runs several nodes
	idle     usage    // before the first client
	began    usage    // after the preparation of the load
	measured usage    // at the end of the load

	idleCores float64 // without clients; 0 if that was not measured
}

// usage is the resource usage of some processes.
type usage struct {
	cpu      []time.Duration // by process
	disk     int64           // bytes in the largest data directory
	resident int             // bytes, in all
	peak     int             // the most resident bytes that any one process has had
	at       time.Time
}

func (p *processes) usage() (usage, error) {
	u := usage{at: time.Now()}
	for _, pid := range p.pids {
		process, err := procfs.NewProc(pid)
		if err != nil {
			return u, err
		}
		s, err := process.Stat()
		if err != nil {
			return u, err
		}
		u.cpu = append(u.cpu, time.Duration(s.CPUTime()*float64(time.Second)))
		u.resident += s.ResidentMemory()
		status, err := process.NewStatus()
		if err != nil {
			return u, err
		}
		u.peak = max(u.peak, int(status.VmHWM))
	}
	for _, dir := range p.dataDirs {
		u.disk = max(u.disk, diskUsage(dir))
	}
	return u, nil
}

// diskUsage returns the bytes that are allocated below a directory, as du counts them. That includes preallocated
// space.
func diskUsage(dir string) (bytes int64) {
	const blockSize = 512
	counted := make(map[uint64]bool) // inodes: a snapshot has hard links to the state's files
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err != nil {
			return nil // the node has just deleted the file
		}
		if stat, ok := info.Sys().(*syscall.Stat_t); ok && !counted[stat.Ino] {
			counted[stat.Ino] = true
			bytes += stat.Blocks * blockSize
		}
		return nil
	})
	return bytes
}

// startTime is how long nodes get to finish their start before their idle cost is measured. It includes the time
// after which links count as quiet.
const startTime = 20 * time.Second

// measureIdle records the resource usage before the first client. Unless d is 0, it first measures the CPU time for
// that long.
func (p *processes) measureIdle(ctx context.Context, d time.Duration, progress io.Writer) (err error) {
	var before usage
	if d > 0 {
		fmt.Fprintf(progress, "measuring the idle nodes for %s, after %s\n", d, startTime)
		retry.Sleep(ctx, startTime)
		if before, err = p.usage(); err != nil {
			return err
		}
		retry.Sleep(ctx, d)
	}
	if p.idle, err = p.usage(); err != nil {
		return err
	}
	for i := range before.cpu {
		p.idleCores += float64(p.idle.cpu[i]-before.cpu[i]) / float64(p.idle.at.Sub(before.at))
	}
	return ctx.Err()
}

// begin records the resource usage when the load is prepared.
func (p *processes) begin() { p.began, _ = p.usage() } // the load reports a process that has ended

// measure records the resource usage at the end of the load, while the clients are still connected.
func (p *processes) measure() { p.measured, _ = p.usage() } // the load reports a process that has ended

// report returns the resource usage of a load.
func (p *processes) report(cfg *Config, result *bench.Result) *ServerUsage {
	if len(p.pids) == 0 {
		return nil
	}
	var cpu, busiest float64
	for i := range min(len(p.began.cpu), len(p.measured.cpu)) {
		used := (p.measured.cpu[i] - p.began.cpu[i]).Seconds()
		cpu, busiest = cpu+used, max(busiest, used)
	}
	seconds := p.measured.at.Sub(p.began.at).Seconds()
	s := &ServerUsage{
		CPUSeconds:        cpu,
		Cores:             cpu / seconds,
		ResidentBytes:     p.measured.resident,
		PeakResidentBytes: p.measured.peak,
	}
	if cfg.Idle > 0 && !cfg.Init {
		s.IdleCoresPerRegion = p.idleCores / float64(cfg.Regions)
		s.CPUMicrosPerMessage = (cpu - p.idleCores*seconds) * 1e6 / float64(result.Sent)
	}
	if p.dataDirs != nil {
		s.BusiestCPUSeconds, s.BusiestDiskBytes = busiest, p.measured.disk
	}
	if cfg.Members > 0 {
		s.CPUMicrosPerDelivery = s.CPUSeconds * 1e6 / float64(max(result.Delivered, 1))
	} else if !cfg.Kill { // the memory of the killed node is missing
		s.BytesPerConnection = (p.measured.resident - p.idle.resident) / cfg.Connections
	}
	return s
}
