package accounts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

// errandTimeout bounds the wait for a shard that has just answered to store errands.
const errandTimeout = 2 * time.Second

var errandsJob = job.Job{
	Name:       "revocations",
	Failure:    "cannot copy revocations to a shard: retrying",
	Interval:   5 * time.Second,
	Delay:      5 * time.Second,
	MaxBackoff: 2 * time.Second,
}

// errLeftAsErrand means that a shard is unavailable, and gets a command when it is back.
var errLeftAsErrand = errors.New("it takes effect by itself when the shard is back")

// deliver executes an idempotent command in the shards with some numbers, in parallel. If one fails, another shard
// keeps the command for it, and the error also wraps errLeftAsErrand.
func (a *Accounts) deliver(ctx context.Context, numbers []int, cmd *logpb.Command) error {
	write := func(ctx context.Context, number int) (struct{}, error) {
		return struct{}{}, execute(cmd)(ctx, a.shards[number])
	}

	var failed []int
	var failure error
	for _, answer := range fanout.Each(ctx, shard.Timeout, numbers, write) {
		if answer.Err != nil {
			failed = append(failed, answer.From)
			failure = cmp.Or(failure, answer.Err)
		}
	}
	if failure == nil {
		return nil
	}

	for number, keeper := range a.shards {
		if !slices.Contains(failed, number) && leaveErrands(ctx, keeper, failed, cmd) == nil {
			return fmt.Errorf("%w: %w", failure, errLeftAsErrand)
		}
	}
	return failure
}

// leaveErrands stores a command for other shards, even if the caller has given up waiting for them.
func leaveErrands(ctx context.Context, keeper shard.Shard, numbers []int, cmd *logpb.Command) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), errandTimeout)
	defer cancel()

	for _, number := range numbers {
		errand := &logpb.Errand{Shard: uint32(number), Command: cmd}
		if _, err := keeper.Execute(ctx, &logpb.Command{PutErrand: errand}); err != nil {
			return err
		}
	}
	return nil
}

// allShards returns the numbers of all shards.
func (a *Accounts) allShards() []int { return fanout.Numbers(len(a.shards)) }

// ownShard returns the number of the shard that has a user or a token ID, as a list.
func (a *Accounts) ownShard(name string) []int { return []int{event.UserShard(name, len(a.shards))} }

// otherShards returns the numbers of all shards but ownShard.
func (a *Accounts) otherShards(name string) []int {
	own := event.UserShard(name, len(a.shards))
	return slices.Delete(a.allShards(), own, own+1)
}

// RunErrands delivers the commands that the shards which this node leads have kept for others, until ctx is done.
func (a *Accounts) RunErrands(ctx context.Context, jobs *job.Runner) {
	jobs.RunPerShard(ctx, len(a.shards), errandsJob, a.runErrands)
}

// runErrands delivers the errands of one shard. It skips a shard that has failed until the next attempt.
func (a *Accounts) runErrands(ctx context.Context, number int) error {
	keeper := a.shards[number]
	var errands []*logpb.Errand
	err := keeper.ReadAsLeader(ctx, func(view commitlog.LeaderView) (err error) {
		errands, err = view.Errands(0)
		return err
	})

	failures := make([]error, len(a.shards))
	for _, x := range errands {
		to := x.GetShard()
		if failures[to] == nil {
			failures[to] = a.runErrand(ctx, keeper, x)
		}
	}
	return errors.Join(append(failures, err)...)
}

func (a *Accounts) runErrand(ctx context.Context, keeper shard.Shard, x *logpb.Errand) error {
	ctx, cancel := context.WithTimeout(ctx, shard.Timeout)
	defer cancel()

	if err := execute(x.GetCommand())(ctx, a.shards[x.GetShard()]); err != nil {
		return fmt.Errorf("shard %d: %w", x.GetShard(), err)
	}
	_, err := keeper.Execute(ctx, &logpb.Command{EndErrand: x})
	return err
}
