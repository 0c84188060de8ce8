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
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/retry"
)

// processes are the processes of a service on this machine.
type processes struct {
	pids     []int
	names    []string // of each process; nil if one process runs several nodes
	dataDirs []string // likewise
	edges    int      // how many of the last processes don't vote
	idle     usage    // before the first client
	began    usage    // after the preparation of the load
	measured usage    // at the end of the load

	live      []int   // bytes that each process couldn't free at the end of the load; nil if that wasn't measured
	idleCores float64 // without clients; 0 if that was not measured
}

// usage is the resource usage of some processes.
type usage struct {
	cpu      []time.Duration // by process
	disk     int64           // bytes in the largest data directory
	resident []int           // bytes, by process
	peak     []int           // the most resident bytes so far, by process
	// proportional is the sum of resident, with each shared page divided among the processes that map it.
	proportional int
	at           time.Time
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
		u.resident = append(u.resident, s.ResidentMemory())

		status, err := process.NewStatus()
		if err != nil {
			return u, err
		}
		u.peak = append(u.peak, int(status.VmHWM))

		if mapped, err := process.ProcSMapsRollup(); err == nil { // a node that the load has killed has none
			u.proportional += int(mapped.Pss)
		}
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

	seconds := p.measured.at.Sub(p.began.at).Seconds()
	each := p.reportEach(seconds)
	s := &ServerUsage{ProportionalBytes: p.measured.proportional}
	var busiest float64
	for _, u := range each {
		s.CPUSeconds += u.CPUSeconds
		s.Cores += u.Cores
		s.ResidentBytes += u.ResidentBytes
		s.PeakResidentBytes = max(s.PeakResidentBytes, u.PeakResidentBytes)
		busiest = max(busiest, u.CPUSeconds)
	}

	if cfg.Idle > 0 && !cfg.Init {
		s.IdleCoresPerRegion = p.idleCores / float64(cfg.Regions)
		s.CPUMicrosPerMessage = (s.CPUSeconds - p.idleCores*seconds) * 1e6 / float64(result.Sent)
	}
	if p.dataDirs != nil {
		s.BusiestCPUSeconds, s.BusiestDiskBytes = busiest, p.measured.disk
		s.Nodes = each
	}
	if cfg.Name == "costs" { // most of its CPU time isn't for deliveries
		return s
	}
	if cfg.Members > 0 {
		s.CPUMicrosPerDelivery = s.CPUSeconds * 1e6 / float64(max(result.Delivered, 1))
	} else if !cfg.Kill && cfg.Conversations == 0 { // a killed node and the creation of accounts would distort it
		added := s.ResidentBytes
		for _, resident := range p.idle.resident {
			added -= resident
		}
		s.BytesPerConnection = added / cfg.Connections
	}
	return s
}

// reportEach returns the resource usage of each process, during a load that took so many seconds.
func (p *processes) reportEach(seconds float64) []NodeUsage {
	each := make([]NodeUsage, min(len(p.began.peak), len(p.measured.peak)))
	for i := range each {
		used := (p.measured.cpu[i] - p.began.cpu[i]).Seconds()
		each[i] = NodeUsage{
			Role:              transport.RoleVoter,
			CPUSeconds:        used,
			Cores:             used / seconds,
			ResidentBytes:     p.measured.resident[i],
			PeakResidentBytes: p.measured.peak[i],
		}

		if p.names != nil {
			each[i].Name = p.names[i]
		}
		if p.live != nil {
			each[i].LiveBytes = p.live[i]
		}
		if i >= len(p.pids)-p.edges {
			each[i].Role = transport.RoleEdge
		}
	}
	return each
}
