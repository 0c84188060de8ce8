package report

import "time"

// The alerts ParleyNodeRestarting and ParleyMemoryLow have the same thresholds.
const (
	// CrashWindow is how long a crash counts as recent.
	CrashWindow = 30 * time.Minute
	// repeatedCrashes is the number of recent crashes from which a node keeps restarting.
	repeatedCrashes = 3
	// lowMemoryShare is the share of the limit above which garbage collection becomes expensive.
	lowMemoryShare = 0.8
)

// Memory is how much memory a node needs, and how much it may use.
type Memory struct {
	Live  uint64 `json:"live_bytes"` // what the latest garbage collection could not free
	Limit uint64 `json:"limit_bytes"`
}

// IsLow reports whether the node is close to its limit. m may be nil.
func (m *Memory) IsLow() bool { return m != nil && float64(m.Live) > lowMemoryShare*float64(m.Limit) }

// KeepsRestarting reports whether the node has crashed repeatedly within CrashWindow.
func (n *Node) KeepsRestarting() bool { return n.RecentCrashes >= repeatedCrashes }
