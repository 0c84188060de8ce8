package node

import (
	"context"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/link"
	"github.com/parley-chat/parley/region/regioncall"
)

// commitLogPart opens the region's commit log and serves the peer port. It has started when each shard has a leader.
func commitLogPart(n *Node) part {
	var disk diskSpeed
	return part{
		open: func(context.Context) error {
			commits := n.metrics.durations("parley_commit_seconds",
				"Time until a majority of voters has an entry on disk, measured by the shard's leader.")
			writes := n.metrics.durations("parley_disk_write_seconds",
				"Time to write commit log entries to this voter's disk.")
			ticks := prometheus.NewCounter(prometheus.CounterOpts{
				Name: "parley_commit_ticks_total",
				Help: "Times that this voter has proposed commands that it held for a batch because it was busy.",
			})
			n.metrics.register(ticks)
			n.metrics.register(n.rivalGauges())

			n.commitLog.ObserveTick = ticks.Inc
			n.commitLog.ObserveCommit = func(elapsed time.Duration) { commits.Observe(elapsed.Seconds()) }
			n.commitLog.ObserveWrite = func(elapsed time.Duration) {
				writes.Observe(elapsed.Seconds())
				disk.observe(elapsed)
			}
			n.commitLog.MaxOpenFiles = stateFileLimit(descriptorLimit(), n.cfg.Log.Shards)
			return nil
		},
		start: func(ctx context.Context) (err error) {
			stopWaiting := n.notifyIfWaiting()
			defer stopWaiting()

			listener := n.listeners.Peer
			n.listeners.Peer = nil // the cluster closes it, even if it fails to start
			n.cluster, err = cluster.Start(ctx, cluster.Config{
				Node:            n.cfg.Node,
				Members:         n.members,
				Network:         n.loaded.peerNetwork,
				Listener:        listener,
				Server:          n.peerServer,
				Voters:          n.cfg.Log.Voters,
				Replicas:        n.cfg.Log.Replicas,
				ReplaceAfter:    n.cfg.Log.ReplaceAfter,
				Log:             n.commitLog,
				FinalizeAfter:   n.cfg.Log.FinalizeAfter,
				CheckRegions:    n.checkRegionVersions,
				MaxEntryVersion: n.dev.MaxEntryVersion,
				UploadReserve:   n.uploadReserve(),
				FreeReserves:    n.dev.FreeReserves,
				IndexProgress:   n.indexProgress,
				OnStarting:      n.publishStartingStatus,
				Jobs:            n.jobs,
				Logger:          n.log,
			})
			if err == nil {
				n.metrics.register(n.commitLogGauges())
				n.metrics.register(n.placementGauges())
			}
			return err
		},
		status: func(s *report.Sources) { s.SlowPercent = disk.slowPercent },
		close: func() error {
			if n.cluster == nil { // the part has opened, but not started
				return nil
			}
			return n.cluster.Close()
		},
	}
}

// checkRegionVersions returns an error if a linked region answers, and is too old to run beside this one.
func (n *Node) checkRegionVersions(ctx context.Context) error {
	return link.CheckVersions(ctx, link.Config{
		Peers:   n.cfg.Links,
		Detours: link.Detours{Disabled: true},
		Network: n.loaded.peerNetwork,
		Logger:  n.log,
	})
}

// commitLogConfig returns the settings of the commit log, to which parts add their callbacks.
func (n *Node) commitLogConfig() commitlog.Config {
	return commitlog.Config{
		Region:          n.cfg.Region,
		Dir:             n.cfg.DataDir,
		Shards:          n.cfg.Log.Shards,
		ElectionTimeout: n.cfg.Log.ElectionTimeout,
		ReserveBytes:    uint64(n.cfg.Log.ReserveBytes),
		CacheBytes:      n.cacheBudget(),
		SegmentBytes:    n.dev.SegmentBytes,
		ObserveCommand:  n.dev.ObserveCommand,
		Load:            n.dev.Load,
		Now:             n.now,
		StampClock:      n.steady,
		Logger:          n.log,
	}
}

// newPeerServer returns the servers for the peer port, which check the sender of each request.
func (n *Node) newPeerServer() (*regioncall.Server, *grpc.Server) {
	access := cluster.Access{
		Region:  n.cfg.Region,
		Members: n.members,
		Voters:  n.cfg.Log.Voters,
		Refused: &transport.Refusals{},
		Logger:  n.log,
	}
	return regioncall.NewServer(access.Check, n.guardState)
}

// commitLogGauges exports the node's clock offset and, if it is a voter, the state of its shards and its disk.
func (n *Node) commitLogGauges() *gauges {
	g := &gauges{}
	var (
		leader  = g.add("parley_shard_leader", "1 if this voter leads the shard, else 0.", "shard")
		votes   = g.add("parley_shard_votes", "1 if this voter can vote in the shard, 0 while it catches up.", "shard")
		applied = g.add("parley_shard_applied_index", "Index of the last entry that this voter has applied.", "shard")
		version = g.add("parley_shard_entry_version", "Entry version that the shard uses.", "shard")
		voterUp = g.add("parley_voter_up", "1 if this voter sees the other voter in gossip, else 0.", "voter")
		reads   = g.add("parley_log_reads_waiting", "Clients' reads, from all nodes, that wait for this voter.")

		rolledBack = g.add("parley_shard_rolled_back",
			"1 if the shard accepts nothing because its disks were rolled back or a second copy has written, else 0.",
			"shard")

		diskFree    = g.add("parley_disk_free_bytes", "Free space on the disk that holds this voter's commit log.")
		diskReserve = g.add("parley_disk_reserve_bytes", "Space to keep free on that disk (log.reserve_bytes).")
		diskDamaged = g.add("parley_disk_damaged", "1 if this voter has found damage in its commit log, else 0.")
		diskWait    = g.add("parley_disk_wait_seconds",
			"Mean wait for that disk over about 30 seconds, without the longest one. If it hangs, the wait so far.")
		clockOffset = g.add("parley_clock_offset_seconds",
			"Offset of this node's clock from the majority's, positive if it is ahead. Absent without a majority.")
	)
	g.collect = func(emit emitFunc) {
		if offset, known := n.cluster.ClockOffset(); known {
			emit(clockOffset, offset.Seconds())
		}
		others := make(map[string]bool) // the voters that share a shard with this one
		for i, s := range n.cluster.LocalShards() {
			shard, status := strconv.Itoa(s.Number()), s.Status()
			emit(leader, boolValue(status.Leader == n.cfg.Node), shard)
			emit(applied, float64(status.Applied), shard)
			emit(version, float64(s.Format().InUse), shard)
			emit(rolledBack, boolValue(s.Rollback() != nil), shard)
			voters, err := s.Voters()
			if err != nil {
				continue // the commit log is closing
			}
			for _, v := range voters {
				if v.Name == n.cfg.Node {
					emit(votes, boolValue(v.Votes), shard)
				} else if !others[v.Name] {
					others[v.Name] = true
					_, found := n.members.Find(v.Name)
					emit(voterUp, boolValue(found), v.Name)
				}
			}
			if i == 0 {
				emit(reads, float64(s.Reads().Waiting()))
				free, reserve := s.DiskSpace()
				emit(diskFree, float64(free))
				emit(diskReserve, float64(reserve))
				emit(diskDamaged, boolValue(n.cluster.Damage() != nil))
				speed := n.cluster.DiskSpeed()
				emit(diskWait, max(speed.Sustained, speed.HungFor).Seconds())
			}
		}
	}
	return g
}

// rivalGauges exports the nodes that belong to another commit log. A node needs no leader for that.
func (n *Node) rivalGauges() *gauges {
	g := &gauges{}
	rival := g.add("parley_other_commit_log", "1 while the other node belongs to another commit log.", "other")
	g.collect = func(emit emitFunc) {
		for _, other := range n.members.Rivals() {
			emit(rival, 1, other.Name)
		}
	}
	return g
}
