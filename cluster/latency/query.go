package latency

import (
	"cmp"
	"context"
	"errors"
	"io"
	"math"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// maxSentMinutes bounds the minutes in one message.
const maxSentMinutes = 60

// ReadMeasurements reads the measurements of a region in parts, and calls handle for each part. It begins with the
// minute from, counted since 1970. conn leads to any node of the region; nil means this region.
func (rec *Recorder) ReadMeasurements(
	ctx context.Context, conn grpc.ClientConnInterface, from int64, handle func(*logpb.Measurements) error,
) error {
	if conn == nil {
		return rec.ReadLocalMeasurements(ctx, from, math.MaxInt64, handle)
	}
	return receiveRecord(ctx, conn, &latencypb.RecordRequest{From: from}, handle)
}

func receiveRecord(
	ctx context.Context,
	conn grpc.ClientConnInterface,
	q *latencypb.RecordRequest,
	handle func(*logpb.Measurements) error,
) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := latencypb.NewTallyClient(conn).Record(ctx, q)
	if err != nil {
		return err
	}

	for {
		m, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := handle(m); err != nil {
			return err
		}
	}
}

// ReadLocalMeasurements reads this region's measurements in parts, and calls handle for each part. It reads the minutes
// in the range [from, before), from each shard's leader in turn.
func (rec *Recorder) ReadLocalMeasurements(
	ctx context.Context, from, before int64, handle func(*logpb.Measurements) error,
) error {
	for shard := range rec.collectors {
		if err := rec.readFromLeader(ctx, shard, from, before, handle); err != nil {
			if shard == 0 {
				_ = rec.sendHeartbeat(handle) // shows when the outage began; the first error is the one that matters
			}
			return err
		}
	}
	return nil
}

// readFromLeader reads the measurements of one shard.
func (rec *Recorder) readFromLeader(
	ctx context.Context, shard int, from, before int64, handle func(*logpb.Measurements) error,
) error {
	leader, err := rec.cluster.Leader(ctx, shard)
	if err != nil {
		return err
	}
	if leader == rec.cfg.Node {
		return rec.readShard(shard, from, before, handle)
	}

	conn, err := rec.cluster.Conn(leader)
	if err != nil {
		return err
	}
	q := &latencypb.RecordRequest{From: from, Upto: before, SingleShard: true}
	q.Shard = uint32(shard)
	return receiveRecord(ctx, conn, q, handle)
}

// readShard reads the measurements of a shard that this node leads.
func (rec *Recorder) readShard(shard int, from, before int64, handle func(*logpb.Measurements) error) error {
	local := commitlog.Find(rec.cluster.LocalShards(), shard)
	if local == nil {
		return status.Error(codes.FailedPrecondition, "this node does not store the shard")
	}
	leader, err := local.Leader()
	if err != nil {
		return err
	}

	if shard == 0 {
		if err := rec.sendHeartbeat(handle); err != nil {
			return err
		}
	}
	return leader.Read(func(view commitlog.LeaderView) error { return readMeasurements(view, from, before, handle) })
}

func readMeasurements(view commitlog.LeaderView, from, before int64, handle func(*logpb.Measurements) error) error {
	m := &logpb.Measurements{}
	err := view.Measurements(from, before, func(minute *logpb.Minute) error {
		m.Minutes = append(m.Minutes, minute)
		if len(m.GetMinutes()) < maxSentMinutes {
			return nil
		}
		full := m
		m = &logpb.Measurements{}
		return handle(full)
	}, func(i *logpb.Incident) error {
		m.Incidents = append(m.Incidents, i)
		return nil
	})
	if err != nil {
		return err
	}
	if len(m.GetMinutes())+len(m.GetIncidents()) == 0 {
		return nil
	}

	if err := addRelistings(view, m); err != nil {
		return err
	}
	return handle(m)
}

// addRelistings adds an incident for each removal in m whose region exists again. Otherwise a report would take that
// region's next outage for its removal.
func addRelistings(view commitlog.LeaderView, m *logpb.Measurements) error {
	for _, i := range m.GetIncidents() {
		if i.GetKind() != slo.KindRemoval {
			continue
		}

		roster, err := view.Roster()
		if err != nil {
			return err
		}
		if r := logpb.FindRegion(roster.GetRecords(), i.GetRegion()); r != nil && !r.GetIsRemoved() {
			m.Incidents = append(m.Incidents, slo.PackIncident(slo.Relisting(slo.UnpackIncident(i))))
		}
	}
	return nil
}

// Record implements the gRPC service.
func (rec *Recorder) Record(q *latencypb.RecordRequest, stream grpc.ServerStreamingServer[logpb.Measurements]) error {
	if err := rec.ready(); err != nil {
		return err
	}
	before := cmp.Or(q.GetUpto(), math.MaxInt64)
	if q.GetSingleShard() {
		return rec.readShard(int(q.GetShard()), q.GetFrom(), before, stream.Send)
	}
	return rec.ReadLocalMeasurements(stream.Context(), q.GetFrom(), before, stream.Send)
}
