package latency

import (
	"cmp"
	"context"
	"time"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

const (
	// heartbeatInterval is how often the leader of shard 0 proves that the region can commit.
	heartbeatInterval = 2 * time.Second
	// outageGap is the shortest gap between two heartbeats that counts as an outage. An election is shorter, and only
	// delays requests.
	outageGap = 6 * time.Second
)

// heart writes the region's heartbeats while this node leads shard 0.
type heart struct {
	recorder *Recorder
	lastAt   int64     // the time of this node's last heartbeat
	lastMade time.Time // lastAt as a monotonic clock reading
}

// run writes heartbeats until ctx ends.
func (h *heart) run(ctx context.Context) {
	rec := h.recorder
	for {
		if last, origin, ok := rec.readHeartbeat(); ok {
			if err := h.write(ctx, h.next(last, origin, rec.cfg.MajorityTime())); err != nil && ctx.Err() == nil {
				rec.cfg.Logger.Debug("cannot write the region's heartbeat", "err", err)
			}
		}

		select {
		case <-clock.Tick(heartbeatInterval):
		case <-ctx.Done():
			return
		}
	}
}

// write commits a heartbeat as the leader. A request that may be forwarded would have an ID, whose outcome the state
// would have to look up and store. A refused heartbeat needs no handling, because the next heartbeat continues from
// whichever one is stored.
func (h *heart) write(ctx context.Context, m *logpb.Measurements) error {
	local := commitlog.Find(h.recorder.cluster.LocalShards(), 0)
	if local == nil {
		return &commitlog.NotLeader{}
	}
	leader, err := local.Leader()
	if err == nil {
		_, err = leader.AppendSync(ctx, &logpb.Command{Measurements: m})
	}
	return err
}

// next returns the heartbeat that follows last, which is nil before the first one. A gap between them is recorded as an
// incident in the same command, so no crash can lose it.
func (h *heart) next(last *logpb.Heartbeat, origin string, now time.Time) *logpb.Measurements {
	at := now.UnixMilli()
	cfg := h.recorder.cfg
	m := &logpb.Measurements{
		By:        cfg.Node,
		Heartbeat: &logpb.Heartbeat{At: at, Previous: last.GetAt(), Since: cmp.Or(last.GetSince(), at), Origin: origin},
	}

	gap := now.Sub(time.UnixMilli(last.GetAt()))
	if last.GetAt() == h.lastAt {
		gap = time.Since(h.lastMade) // a clock that was set forward is not an outage
	}
	h.lastAt = at
	h.lastMade = time.Now()
	if last == nil || gap < outageGap {
		return m
	}

	// The region failed at some time before the next heartbeat was due.
	i := slo.Incident{
		Start: now.Add(heartbeatInterval/2 - gap), End: now,
		Region: cfg.Region, Kind: slo.KindOutage, Observer: cfg.Node,
	}
	if last.GetOrigin() != origin {
		i.Kind = slo.KindRecovery // the region may have run long after the backup that it was recovered from
	}
	i.Text = i.Describe()

	// Incidents expire based on their start time, so a long incident is stored day by day.
	for began := i.Start; i.End.After(began) && now.Sub(i.End) < slo.Retention; i.End = i.Start {
		i.Start = i.End.Add(-min(i.End.Sub(began), 24*time.Hour))
		m.Incidents = append(m.Incidents, slo.PackIncident(i))
	}
	return m
}

// readHeartbeat returns the last heartbeat in this node's replica of shard 0, which may be nil, and the log's origin.
// ok is false without a replica.
func (rec *Recorder) readHeartbeat() (last *logpb.Heartbeat, origin string, ok bool) {
	local := commitlog.Find(rec.cluster.LocalShards(), 0)
	if local == nil {
		return nil, "", false
	}

	err := local.Replica().Read(func(r state.Reader) error {
		meta, err := r.Meta()
		if err != nil {
			return err
		}
		origin = meta.GetBootstrap().GetOrigin()
		last, err = r.Heartbeat()
		return err
	})
	return last, origin, err == nil
}

// sendHeartbeat calls handle with the last heartbeat that this node knows, if any. If the next heartbeat is overdue, it
// adds an open-ended outage. This works without a leader.
func (rec *Recorder) sendHeartbeat(handle func(*logpb.Measurements) error) error {
	last, _, ok := rec.readHeartbeat()
	if !ok || last == nil {
		return nil
	}
	return handle(&logpb.Measurements{Heartbeat: last, Incidents: rec.presentOutage(last, rec.cfg.MajorityTime())})
}

// presentOutage returns an open-ended outage if the heartbeat after last is overdue. The outage begins no earlier than
// this node started: after a crash, its replica lacks the latest heartbeats until a majority is back.
func (rec *Recorder) presentOutage(last *logpb.Heartbeat, now time.Time) []*logpb.Incident {
	gap := min(now.Sub(time.UnixMilli(last.GetAt())), time.Since(rec.createdAt))
	if gap < outageGap {
		return nil
	}

	i := slo.Incident{
		Start: now.Add(heartbeatInterval/2 - gap), Region: rec.cfg.Region, Kind: slo.KindOutage, Observer: rec.cfg.Node,
	}
	i.Text = i.Describe()
	return []*logpb.Incident{slo.PackIncident(i)}
}
