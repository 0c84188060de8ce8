package link

import (
	"context"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// A log keeps its rows until the other regions have replicated them. A region reports its position with each Read, and
// at intervals while it reads.

// positionInterval is how often a region reports its position.
const positionInterval = time.Minute

// sendPositions reports this region's position to the other region until ctx ends. It calls stopReading if the position
// was removed or its origin has changed. An idle link would not notice that otherwise.
func (r *reader) sendPositions(ctx context.Context, stopReading func(), sent *logpb.LinkPosition) {
	tick := time.NewTicker(positionInterval)
	defer tick.Stop()
	failures := retry.NewFailureLog(r.log, "cannot send the read position to the other region")

	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}

		position, err := r.localShard().LinkPosition(ctx, r.peer.name)
		if err == nil && position.GetOrigin() != sent.GetOrigin() {
			stopReading()
			return
		}
		if err == nil && position.GetRow() != sent.GetRow() {
			_, err = r.peer.client.Reached(ctx, &linkpb.ReachedRequest{
				Region: r.region.Name(), Shard: uint32(r.shard), Shards: uint32(len(r.region.Shards())),
				Origin: position.GetOrigin(), Row: position.GetRow(),
			})
		}

		switch {
		case err == nil:
			sent = position
			failures.Record(nil)
		case ctx.Err() == nil:
			failures.Record(err)
		}
	}
}

// Reached implements the gRPC service. It records the position of another region.
func (s *Service) Reached(ctx context.Context, q *linkpb.ReachedRequest) (*linkpb.ReachedReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	shard, err := s.shard(q)
	if err != nil {
		return nil, err
	}

	bootstrap, err := shard.Bootstrap(ctx)
	if err == nil && state.SameLog(q.GetOrigin(), bootstrap.GetOrigin()) {
		err = recordPosition(ctx, shard, &logpb.ReaderPosition{Region: q.GetRegion(), Row: q.GetRow()})
	}
	return &linkpb.ReachedReply{}, toStatus(err)
}

// recordPosition records in the log how far another region has replicated it.
func recordPosition(ctx context.Context, shard shard.Shard, position *logpb.ReaderPosition) error {
	_, err := shard.AppendSync(ctx, &logpb.Command{ReaderPosition: position})
	return err
}

// unusedAlias returns an alias for the last of the given origins. The alias differs from all of them.
func unusedAlias(origins ...string) string {
	now := time.Now()
	for {
		name := state.Alias(origins[len(origins)-1], now)
		isUsed := false
		for _, origin := range origins {
			isUsed = isUsed || origin == name
		}
		if !isUsed {
			return name
		}
		now = now.Add(time.Minute)
	}
}
