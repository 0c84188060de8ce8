package node

import (
	"context"
	"runtime/debug"
	runtimemetrics "runtime/metrics"

	"github.com/parley-chat/parley/cluster/report"
)

const (
	// minMemoryLimit is the limit on a machine with the minimum of 1 GiB, of which the kernel keeps a part.
	minMemoryLimit = 768 << 20
	// sharedMemoryLimit is what a node plans with if it shares its process with others.
	sharedMemoryLimit = 1280 << 20
)

// memoryPart reports how much of its memory the node needs.
func memoryPart(n *Node) part {
	return part{
		open: func(context.Context) error {
			if limit := n.memoryLimit(); limit < minMemoryLimit {
				n.log.Warn("too little memory: a node needs at least 1 GiB", "limit_mib", limit>>20)
			}
			n.metrics.register(memoryGauges())
			return nil
		},
		status: func(s *report.Sources) {
			if !n.sharesProcess() {
				s.Memory = readMemory
			}
		},
	}
}

func (n *Node) sharesProcess() bool { return n.dev.Listeners != nil }

// memoryLimit returns the bytes that the node may use. Package tuning has set that limit.
func (n *Node) memoryLimit() int64 {
	if n.sharesProcess() {
		return sharedMemoryLimit
	}
	return debug.SetMemoryLimit(-1)
}

// cacheBudget bounds the cache and the memtables of the commit log and the search index.
func (n *Node) cacheBudget() int64 { return n.memoryLimit() / 4 }

// queueBudget bounds what waits to be written to clients.
func (n *Node) queueBudget() int64 { return min(n.memoryLimit()/8, 128<<20) }

// readMemory measures the process. Resident memory would include garbage, which may fill the limit without harm.
func readMemory() report.Memory {
	samples := []runtimemetrics.Sample{
		{Name: "/gc/gomemlimit:bytes"},
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/stacks:bytes"},
	}
	runtimemetrics.Read(samples)
	return report.Memory{
		Limit: samples[0].Value.Uint64(),
		Live:  samples[1].Value.Uint64() + samples[2].Value.Uint64(),
	}
}

func memoryGauges() *gauges {
	g := &gauges{}
	limit := g.add("parley_memory_limit_bytes", "Memory that the node may use (GOMEMLIMIT).")
	live := g.add("parley_memory_live_bytes", "Memory that the latest garbage collection could not free.")
	g.collect = func(emit emitFunc) {
		m := readMemory()
		emit(limit, float64(m.Limit))
		emit(live, float64(m.Live))
	}
	return g
}
