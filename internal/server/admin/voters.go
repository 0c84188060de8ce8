package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
)

// VotersPath is the path of the command below.
const VotersPath = "/voters"

// VotersChange names a node to add or remove. At most one field is set.
type VotersChange struct {
	Add    string `json:"add,omitempty"`
	Remove string `json:"remove,omitempty"`
}

// Voters has the voters of each shard.
type Voters []cluster.Voters

// Voters applies a change, which may be empty, and returns the voters.
func (c *Client) Voters(ctx context.Context, change VotersChange) (Voters, error) {
	return call[Voters](ctx, c, VotersPath, change)
}

// votePollInterval is how often AddVoter checks whether the node has its vote.
const votePollInterval = 200 * time.Millisecond

// AddVoter adds a voter, and waits until it has caught up and can vote in all shards. In a placed region it
// does not wait, because the voter gets its shards in the background.
func (c *Client) AddVoter(ctx context.Context, node string) (Voters, error) {
	voters, err := c.Voters(ctx, VotersChange{Add: node})
	if err != nil {
		return nil, err
	}

	for lastResponse := time.Now(); !voters.HasVote(node); {
		if s, err := c.Status(ctx); err == nil && s.Placement != nil {
			break
		}
		if !retry.Sleep(ctx, votePollInterval) {
			return nil, fmt.Errorf("%s cannot vote yet: it is still catching up", node)
		}

		// A new vote can cause an election, during which no node knows the voters. So errors are tolerated for a while.
		switch current, err := c.Voters(ctx, VotersChange{}); {
		case err == nil:
			voters, lastResponse = current, time.Now()
		case time.Since(lastResponse) > RequestTimeout:
			return nil, fmt.Errorf("%s cannot vote yet: %w", node, err)
		}
	}

	return voters, nil
}

// drainPollInterval is how often WaitUntilRemoved checks the placement.
const drainPollInterval = 500 * time.Millisecond

// WaitUntilRemoved waits until a leaving voter of a placed region has no shards and has left the pool. It calls
// progress with each placement that still has the voter.
func (c *Client) WaitUntilRemoved(ctx context.Context, node string, progress func(*report.Placement)) error {
	wasLeaving := false // the node that responds may learn of the removal a moment later
	for lastResponse := time.Now(); ; {
		s, err := c.Status(ctx)
		switch v := s.Placement.Voter(node); {
		case err != nil || s.Placement == nil: // the node may be restarting
			if time.Since(lastResponse) > RequestTimeout {
				return fmt.Errorf("%s may still have shards: %w", node,
					cmp.Or(err, errors.New("the node that was asked does not know the placement")))
			}
		case v == nil:
			return nil
		case wasLeaving && !v.Leaving:
			return fmt.Errorf("%s is no longer leaving: it was added again", node)
		default:
			wasLeaving, lastResponse = v.Leaving, time.Now()
			progress(s.Placement)
		}

		if !retry.Sleep(ctx, drainPollInterval) {
			return fmt.Errorf("%s is still leaving: keep it running until parley status no longer lists it as a voter",
				node)
		}
	}
}

// HasVote reports whether a node can vote in all shards.
func (v Voters) HasVote(node string) bool {
	return !slices.ContainsFunc(v, func(shard cluster.Voters) bool {
		return !slices.Contains(shard.Voters, commitlog.Voter{Name: node, Votes: true})
	})
}

// Contains reports whether a node is a voter of any shard, even one that is still catching up.
func (v Voters) Contains(node string) bool {
	return slices.ContainsFunc(v, func(shard cluster.Voters) bool {
		return slices.ContainsFunc(shard.Voters, func(voter commitlog.Voter) bool { return voter.Name == node })
	})
}
