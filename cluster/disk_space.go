package cluster

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog"
)

const (
	// diskSampleAge is how long LeastDiskSpace repeats its result.
	diskSampleAge = time.Second
	// diskSampleTimeout is how long it waits for a voter.
	diskSampleTimeout = time.Second
	// lowReserves is a free space at which a disk takes no backfill.
	lowReserves = 2
)

// diskSample is a result of LeastDiskSpace.
type diskSample struct {
	voter    string
	reserves float64
	at       time.Time
}

// LeastDiskSpace implements history.DiskSpace. It leaves out the voters that don't respond.
func (c *Cluster) LeastDiskSpace(ctx context.Context, number int) (voter string, reserves float64) {
	cached, _ := c.diskSamples.Load(number)
	if least, ok := cached.(diskSample); ok && time.Since(least.at) < diskSampleAge {
		return least.voter, least.reserves
	}

	least := diskSample{voter: c.cfg.Node, reserves: math.Inf(1)}
	var replicas []commitlog.Voter
	if local, err := c.localShard(number); err == nil {
		least.reserves = c.freeReserves(local)
		replicas, _ = local.Voters() // without them, all voters are asked
	}

	ask := func(ctx context.Context, name string) (*clusterpb.FoundReply, error) {
		client, err := c.client(name)
		if err != nil {
			return nil, err
		}
		return client.Found(ctx, &clusterpb.FoundRequest{Shard: uint32(number)})
	}
	for _, a := range fanout.Each(context.WithoutCancel(ctx), diskSampleTimeout, c.othersAmong(replicas), ask) {
		if a.Err == nil && a.Value.FreeReserves != nil && a.Value.GetFreeReserves() < least.reserves {
			least = diskSample{voter: a.From, reserves: a.Value.GetFreeReserves()}
		}
	}

	least.at = time.Now()
	c.diskSamples.Store(number, least)
	return least.voter, least.reserves
}

// othersAmong returns the other running nodes among a shard's replicas, including those that are still catching up. If
// the replicas are unknown, it returns all other voters.
func (c *Cluster) othersAmong(replicas []commitlog.Voter) (names []string) {
	for _, n := range c.cfg.Members.Nodes() {
		isReplica := slices.ContainsFunc(replicas, func(v commitlog.Voter) bool { return v.Name == n.Name })
		mayBeReplica := len(replicas) == 0 && n.Voter
		if n.Name != c.cfg.Node && (isReplica || mayBeReplica) {
			names = append(names, n.Name)
		}
	}
	return names
}

// freeReserves returns this node's free disk space, in multiples of its reserve.
func (c *Cluster) freeReserves(s *commitlog.Shard) float64 {
	if c.cfg.FreeReserves != nil {
		return c.cfg.FreeReserves()
	}

	free, reserve := s.DiskSpace()
	return countReserves(free, reserve, c.cfg.UploadReserve)
}

// countReserves divides free space by the log's reserve. A disk that will soon refuse uploads counts as low.
func countReserves(free, reserve, uploadReserve uint64) float64 {
	reserves := float64(free) / float64(max(reserve, 1))
	if free < uploadReserve+reserve {
		return min(reserves, lowReserves)
	}
	return reserves
}
