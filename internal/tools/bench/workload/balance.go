package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/tools/localnode/spread"
	"github.com/parley-chat/parley/internal/util/retry"
)

const (
	balanceTimeout      = time.Minute
	balancePollInterval = 200 * time.Millisecond
	// moveTimeout is the time allowed for each replica of an empty shard to move.
	moveTimeout = 10 * time.Second
	// settleTime is longer than a leader takes to hand its shard over to the preferred one.
	settleTime = 5 * time.Second
)

// waitForBalance waits until a region has stopped moving its leaders, so that a load measures neither the transfers
// nor a node that leads every shard.
func waitForBalance(ctx context.Context, node *admin.Client) error {
	ctx, cancel := context.WithTimeout(ctx, balanceTimeout)
	defer cancel()
	for {
		status, err := node.Status(ctx)
		if err = cmp.Or(err, checkBalance(status.Shards)); err == nil {
			return nil
		}
		if !retry.Sleep(ctx, balancePollInterval) {
			return fmt.Errorf("wait for balanced leaders: %w", errors.Join(err, ctx.Err()))
		}
	}
}

// waitForPlacement is waitForBalance for a region with log.replicas, which starts with all shards on its first nodes.
// It waits until replicas and leaders are spread evenly, and have stayed in place for settleTime.
func waitForPlacement(ctx context.Context, node *admin.Client, voters []string, cfg *Config) error {
	ctx, cancel := context.WithTimeout(ctx, balanceTimeout+time.Duration(cfg.Shards*cfg.Replicas)*moveTimeout)
	defer cancel()

	var last admin.Voters
	for since := time.Now(); ; {
		shards, err := node.Voters(ctx, admin.VotersChange{})
		err = cmp.Or(err, spread.CheckReplicas(shards, voters, cfg.Replicas), spread.CheckLeaders(shards, voters))
		if err != nil || !reflect.DeepEqual(shards, last) {
			last, since = shards, time.Now()
		} else if time.Since(since) >= settleTime {
			return nil
		}

		if !retry.Sleep(ctx, balancePollInterval) {
			return fmt.Errorf("wait for the shards to spread: %w", errors.Join(err, ctx.Err()))
		}
	}
}

// checkBalance returns an error unless each shard has its preferred leader: the voters take turns, in order of name.
// An even count is not enough, because the nodes would still swap shards.
func checkBalance(shards []report.Shard) error {
	if len(shards) == 0 {
		return errors.New("no voter has reported its shards")
	}
	for _, s := range shards {
		if len(s.Voters) == 0 {
			return fmt.Errorf("shard %d has no voters", s.Number)
		}
		if want := s.Voters[s.Number%len(s.Voters)].Name; s.Leader != want {
			return fmt.Errorf("leader of shard %d: %q: want %s", s.Number, s.Leader, want)
		}
	}
	return nil
}
