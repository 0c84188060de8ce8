package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/shard"
)

// This file contains the voter manager's work for the shards that this node leads: it decides whether another voter
// should lead them.

const (
	// maxLeaderLag is how many entries a voter may be behind and still become the leader.
	maxLeaderLag = 100
	// minLeaderChecks is how many checks a leader waits before it hands a shard over to the preferred leader or to a
	// voter with a faster disk. The wait applies after an election, and between attempts.
	minLeaderChecks = 3
)

// handoverWait is the time in which a leader waits before it hands a shard over without need.
type handoverWait struct {
	checks    int
	committed uint64 // the leader's last committed entry at the first check
}

// isFollowing reports whether a voter has caught up with the start of the wait. After an outage, Raft sends it no
// entries for up to 10 seconds, and a transfer would block the shard in vain.
func (w handoverWait) isFollowing(r *clusterpb.FoundReply) bool {
	return r.GetCommitted() >= w.committed
}

// balanceLeaders hands a shard over if this node's disk is nearly full or slow, or if the shard's preferred leader is
// present. The latter distributes the load, and returns leaderships to a node that was offline.
func (m *voterManager) balanceLeaders(
	ctx context.Context, s *commitlog.Shard, leader *commitlog.Leader, voters []commitlog.Voter, preferred string,
) error {
	c := m.cluster
	number := s.Number()
	others := c.presentOthers(voters, number)
	if s.IsDiskLow() {
		to := c.findSuccessor(ctx, s, others, anyDisk)
		s.SetOnlyCandidate(to == "")
		return transfer(leader, to)
	}
	s.SetOnlyCandidate(false)

	speed := c.DiskSpeed()
	isSlow := speed.SlowFor > 0
	hasPreferred := slices.Contains(others, preferred)
	if !isSlow && !hasPreferred {
		delete(m.handovers, number)
		return nil
	}

	wait, isWaiting := m.handovers[number]
	if !isWaiting {
		wait.committed = s.LastCommitted()
	}
	wait.checks++
	if wait.checks <= minLeaderChecks {
		m.handovers[number] = wait
		return nil
	}
	delete(m.handovers, number)

	to := ""
	if isSlow {
		to = c.findSuccessor(ctx, s, others, func(r *clusterpb.FoundReply) bool {
			return speed.ShouldYieldTo(diskWait(r)) && wait.isFollowing(r)
		})
	}
	if to == "" && hasPreferred {
		to = c.findSuccessor(ctx, s, []string{preferred}, func(r *clusterpb.FoundReply) bool {
			return speed.MayYieldTo(diskWait(r)) && wait.isFollowing(r)
		})
	}
	return transfer(leader, to)
}

func anyDisk(*clusterpb.FoundReply) bool { return true }

func diskWait(r *clusterpb.FoundReply) time.Duration {
	return time.Duration(r.GetDiskWaitMs()) * time.Millisecond
}

// presentOthers returns the other voters of a shard that are up and have a vote. Their order depends on the shard's
// number, so that the shards that this node gives up are spread among them.
func (c *Cluster) presentOthers(voters []commitlog.Voter, number int) []string {
	var names []string
	for _, v := range voters {
		if _, isUp := c.cfg.Members.Find(v.Name); isUp && v.Votes && v.Name != c.cfg.Node {
			names = append(names, v.Name)
		}
	}
	first := number % max(len(names), 1)
	return slices.Concat(names[first:], names[:first])
}

// findSuccessor returns the first of the named voters that could lead a shard immediately and whose disk is good
// enough, or "". A new leader accepts no commands until it has caught up.
func (c *Cluster) findSuccessor(
	ctx context.Context, s *commitlog.Shard, names []string, hasGoodDisk func(*clusterpb.FoundReply) bool,
) string {
	for _, name := range names {
		client, err := c.client(name)
		if err != nil {
			continue
		}

		r, err := client.Found(ctx, &clusterpb.FoundRequest{Shard: uint32(s.Number())})
		canLead := err == nil && r.GetHas() && !r.GetFailed() && r.GetLast()+maxLeaderLag >= s.LastEntry()
		if canLead && hasGoodDisk(r) {
			return name
		}
	}
	return ""
}

// transfer hands a shard's leadership to a voter. It does nothing if to is "".
func transfer(leader *commitlog.Leader, to string) error {
	if to == "" {
		return nil
	}
	if err := leader.TransferTo(to); err != nil {
		return fmt.Errorf("%w: transfer leadership to %s: %w", shard.ErrUnavailable, to, err)
	}
	return nil
}
