package workload

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/tools/bench"
	"github.com/parley-chat/parley/internal/util/retry"
)

// warmupTime is how long the work that follows a change of the load takes to begin or end, such as read marks.
const warmupTime = 3 * time.Second

// Cost is work that all regions have done together.
type Cost struct {
	NodeCPUMillis     float64 `json:"node_cpu_ms"`
	EdgeCPUMillis     float64 `json:"edge_cpu_ms,omitempty"` // the part of that on nodes that don't vote
	DatabaseCPUMillis float64 `json:"database_cpu_ms"`
	RaftEntries       float64 `json:"raft_entries"`     // each counts once, however many voters store it
	SQLTransactions   float64 `json:"sql_transactions"` // those that write
	ClientFrames      float64 `json:"frames_from_clients"`
	ClientBytes       float64 `json:"bytes_to_clients"`
}

// plus returns c + factor × other.
func (c Cost) plus(factor float64, other Cost) Cost {
	c.NodeCPUMillis += factor * other.NodeCPUMillis
	c.EdgeCPUMillis += factor * other.EdgeCPUMillis
	c.DatabaseCPUMillis += factor * other.DatabaseCPUMillis
	c.RaftEntries += factor * other.RaftEntries
	c.SQLTransactions += factor * other.SQLTransactions
	c.ClientFrames += factor * other.ClientFrames
	c.ClientBytes += factor * other.ClientBytes
	return c
}

// per returns c / n.
func (c Cost) per(n float64) Cost { return Cost{}.plus(1/n, c) }

// DeploymentUsage has the figures that need Config.Init.
type DeploymentUsage struct {
	// PerMessage is the cost of an accepted message. Its CPU time omits the backlog of a search index that lags.
	PerMessage Cost `json:"per_message"`
	// WithoutIdle leaves out what the deployment does while its clients are connected but silent. It needs Config.Idle.
	WithoutIdle *Cost `json:"per_message_without_idle,omitempty"`
	// IndexLagSeconds is how many seconds of accepted messages the slowest search index lacks after the last delivery.
	// It is missing without search.
	IndexLagSeconds *float64 `json:"index_lag_seconds,omitempty"`
}

// Figure is a line of a table.
type Figure struct {
	Name  string
	Value float64
}

// Figures lists the usage for a table.
func (u *DeploymentUsage) Figures() []Figure {
	all := u.PerMessage.figures("")
	if u.WithoutIdle != nil {
		all = append(all, u.WithoutIdle.figures(", without idle")...)
	}
	if u.IndexLagSeconds != nil {
		all = append(all, Figure{"Search index lag at the end (s)", *u.IndexLagSeconds})
	}
	return all
}

func (c Cost) figures(suffix string) []Figure {
	return []Figure{
		{"CPU time per message" + suffix + " (ms)", c.NodeCPUMillis + c.DatabaseCPUMillis},
		{"  of the nodes", c.NodeCPUMillis},
		{"  of PostgreSQL", c.DatabaseCPUMillis},
		{"Raft entries per message" + suffix, c.RaftEntries},
		{"SQL write transactions per message" + suffix, c.SQLTransactions},
		{"Frames from clients per message" + suffix, c.ClientFrames},
		{"Bytes to clients per message" + suffix, c.ClientBytes},
	}
}

// meter measures a deployment during a load in rooms. Only the goroutine that runs the load uses it.
type meter struct {
	cfg   *Config
	nodes *localNodes

	idleFrom, idleTo counters
	from, to         counters
	warmupMessages   int64 // accepted before from
	profiling        errgroup.Group
	err              error
}

// attach adds the meter to the callbacks of a load.
func (m *meter) attach(ctx context.Context, load *bench.Rooms) {
	read := func() counters {
		c, err := m.nodes.readCounters(ctx, m.cfg.Search)
		m.err = errors.Join(m.err, err)
		return c
	}
	inner := *load

	load.Began = func() {
		if m.cfg.Idle > 0 {
			retry.Sleep(ctx, warmupTime)
		}
		m.err = m.nodes.waitForRegions(ctx) // the standbys are still copying the new users

		if m.cfg.Idle > 0 {
			m.idleFrom = read()
			retry.Sleep(ctx, m.cfg.Idle)
		}
		m.idleTo = read()
		m.from = m.idleTo
		if m.cfg.ProfileDir != "" {
			m.profiling.Go(func() error { return m.nodes.writeProfiles(ctx, m.cfg.ProfileDir, m.cfg.Duration) })
		}
		inner.Began()
	}

	// A run that is too short for a warmup counts in full.
	load.Progress = func(p bench.Progress) {
		inner.Progress(p)
		if m.warmupMessages == 0 && p.Elapsed >= warmupTime && p.Elapsed < m.cfg.Duration/2 {
			m.warmupMessages = p.Sent
			if load.Refused != nil {
				m.warmupMessages -= load.Refused()
			}
			m.from = read()
		}
	}

	load.Measured = func() {
		m.to = read()
		inner.Measured()
		m.err = errors.Join(m.err, m.profiling.Wait())
	}
}

// report returns the figures of a load that has ended.
func (m *meter) report(result *bench.Result) (*DeploymentUsage, error) {
	if m.err != nil {
		return nil, fmt.Errorf("measure the nodes: %w", m.err)
	}

	accepted := result.Sent - result.Refused
	messages := float64(max(accepted-m.warmupMessages, 1))
	used := m.to.plus(-1, m.from.Cost)
	u := &DeploymentUsage{PerMessage: used.per(messages)}

	if m.cfg.Idle > 0 {
		idle := m.idleTo.plus(-1, m.idleFrom.Cost).per(m.idleTo.at.Sub(m.idleFrom.at).Seconds())
		u.WithoutIdle = new(used.plus(-m.to.at.Sub(m.from.at).Seconds(), idle).per(messages))
	}
	if m.cfg.Search {
		missing := float64(m.cfg.accounts().Messages()) + float64(accepted) - m.to.indexed
		acceptedRate := float64(max(accepted, 1)) / m.cfg.Duration.Seconds()
		u.IndexLagSeconds = new(max(missing, 0) / acceptedRate)
	}
	return u, nil
}
