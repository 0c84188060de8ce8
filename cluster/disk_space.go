package cluster

import (
	"context"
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
)

// diskSample is a result of LeastDiskSpace.
type diskSample struct {
	voter    string
	reserves float64
	at       time.Time
}

// LeastDiskSpace implements history.DiskSpace for a shard that this node stores. It leaves out the voters that don't
// respond, or that run an earlier version.
func (c *Cluster) LeastDiskSpace(ctx context.Context, number int) (voter string, reserves float64, err error) {
	cached, _ := c.diskSamples.Load(number)
	if least, ok := cached.(diskSample); ok && time.Since(least.at) < diskSampleAge {
		return least.voter, least.reserves, nil
	}

	local, err := c.localShard(number)
	if err != nil {
		return "", 0, err
	}
	voters, err := local.Voters()
	if err != nil {
		return "", 0, err
	}

	ask := func(ctx context.Context, name string) (*clusterpb.FoundReply, error) {
		client, err := c.client(name)
		if err != nil {
			return nil, err
		}
		return client.Found(ctx, &clusterpb.FoundRequest{Shard: uint32(number)})
	}
	least := diskSample{voter: c.cfg.Node, reserves: c.freeReserves(local)}
	for _, a := range fanout.Each(ctx, diskSampleTimeout, c.presentOthers(voters, number), ask) {
		if a.Err == nil && a.Value.FreeReserves != nil && a.Value.GetFreeReserves() < least.reserves {
			least = diskSample{voter: a.From, reserves: a.Value.GetFreeReserves()}
		}
	}

	least.at = time.Now()
	c.diskSamples.Store(number, least)
	return least.voter, least.reserves, nil
}

// freeReserves returns this node's free disk space, in multiples of its reserve.
func (c *Cluster) freeReserves(s *commitlog.Shard) float64 {
	if c.cfg.FreeReserves != nil {
		return c.cfg.FreeReserves()
	}

	free, reserve := s.DiskSpace()
	return float64(free) / float64(max(reserve, 1))
}
