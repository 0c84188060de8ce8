package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/job"
)

// FinalizeUpgrade makes all shards use the newest entry version. After that, no node can be rolled back to an older
// binary. It fails while a voter runs an older binary, and may be called again.
func (c *Cluster) FinalizeUpgrade(ctx context.Context) ([]Voters, error) {
	all, err := c.voters(ctx, func(shard uint32) *clusterpb.VotersRequest {
		return &clusterpb.VotersRequest{Shard: shard, Upgrade: true}
	})
	if err != nil {
		return nil, err
	}

	for i, v := range all {
		if v.Format.InUse < state.Version {
			// A leader with the previous binary has upgraded the shard to its own version.
			return nil, fmt.Errorf("shard %d: its leader, node %s, runs an older version: upgrade it first",
				i, v.Leader)
		}
	}
	return all, nil
}

// upgrade upgrades a shard that this node leads, unless a voter runs an older binary.
func (s *service) upgrade(ctx context.Context, shard *commitlog.Shard, l *commitlog.Leader) error {
	if shard.Format().Possible >= state.Version {
		return l.Upgrade(ctx) // all voters can read the new version
	}

	voters, err := shard.Voters()
	if err != nil {
		return err
	}
	for _, v := range append(voters, poolOf(s.cluster.Placement())...) {
		n, found := s.cluster.cfg.Members.Find(v.Name)
		switch {
		case !found:
			return status.Errorf(codes.InvalidArgument, "voter %s is down and may run an older version: start it first",
				v.Name)
		case n.MaxEntryVersion < state.Version:
			return status.Errorf(codes.InvalidArgument, "voter %s runs an older version (%s): upgrade it first",
				v.Name, n.Version)
		}
	}

	return l.Upgrade(ctx)
}

// autoFinalize finalizes upgrades without an operator, until ctx ends.
func (c *Cluster) autoFinalize(ctx context.Context) {
	f := &finalizer{after: c.cfg.FinalizeAfter, log: c.cfg.Logger}
	j := job.Job{
		Name:       "upgrade",
		Failure:    "cannot finalize the upgrade yet",
		Interval:   c.cfg.ManageInterval,
		Delay:      c.cfg.ManageInterval,
		MaxBackoff: c.cfg.ManageInterval,
	}

	c.cfg.Jobs.Run(ctx, j, func(ctx context.Context) error {
		var shards []shardVersion
		for _, s := range c.LocalShards() {
			shard := shardVersion{Format: s.Format(), number: s.Number()}
			if leader, err := s.Leader(); err == nil {
				shard.upgrade = leader.Upgrade
			}
			shards = append(shards, shard)
		}
		return f.check(ctx, shards)
	})
}

// shardVersion is a shard as the finalizer sees it.
type shardVersion struct {
	commitlog.Format
	upgrade func(context.Context) error // nil unless this node leads the shard
	number  int
}

func (s shardVersion) isUpgraded() bool { return s.InUse >= state.Version }

func (s shardVersion) canUpgrade() bool { return !s.isUpgraded() && s.Possible >= state.Version }

// finalizer decides when a voter upgrades the shards that it leads. It belongs to the goroutine of autoFinalize.
type finalizer struct {
	after time.Duration // Config.FinalizeAfter
	log   *slog.Logger

	// When all voters began to support a newer version, regardless of leader changes since then. It is zero while any
	// voter lacks that support.
	possibleSince time.Time
}

// check upgrades the shards that this node leads, once all voters have supported the new version for long enough. It
// does not wait if another shard is upgraded, because no voter can be rolled back then anyway.
func (f *finalizer) check(ctx context.Context, shards []shardVersion) error {
	if !slices.ContainsFunc(shards, shardVersion.canUpgrade) {
		f.possibleSince = time.Time{}
		return nil
	}

	if f.possibleSince.IsZero() {
		f.possibleSince = time.Now()
	}
	isDue := time.Since(f.possibleSince) >= f.after || slices.ContainsFunc(shards, shardVersion.isUpgraded)

	var errs []error
	for _, s := range shards {
		if s.upgrade == nil || !s.canUpgrade() || !isDue {
			continue
		}
		if err := s.upgrade(ctx); err != nil {
			errs = append(errs, fmt.Errorf("shard %d: %w", s.number, err))
			continue
		}
		f.log.Info("upgrade finalized: voters can no longer be rolled back", "shard", s.number, "version", s.Possible)
	}
	return errors.Join(errs...)
}
