package accounts

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// An erasure is recorded before it begins (state/account_erasure.go). The region that has the request then asks every
// region to erase, and records which ones have. In any other region, each shard's leader does its own part later.
//
// By then, the user may have been reactivated in a region that this one can't reach. So a shard erases what is older
// than the erasure. It erases later events only if its own log has accepted them, and the user is still deactivated.

var erasuresJob = job.Job{
	Name:       "erasures",
	Failure:    "cannot complete an erasure: retrying",
	Interval:   5 * time.Second,
	Delay:      5 * time.Second,
	MaxBackoff: 10 * time.Second,
}

// EraseOnRecord is Erase for a user who was just deactivated. It returns why some regions haven't finished, and they
// then do so by themselves. home is the user's, which may be unlinked. The error wraps feature.ErrNotFinalized if this
// region can't record erasures yet.
func (er *Eraser) EraseOnRecord(ctx context.Context, user, home string) (events int, left map[string]error, _ error) {
	own := er.shards.OfUser(user)
	if err := er.peers.Check(ctx, own, feature.Erasures); err != nil {
		return 0, nil, err
	}
	account, err := own.Account(ctx, user)
	if err != nil {
		return 0, nil, err
	}

	x := &logpb.Erasure{User: user, Ts: account.GetDeactivated(), Regions: append(er.peers.All(), er.name)}
	isHomeUnconfirmed := er.peers.Standing(home) == peers.Unconfirmed
	if isHomeUnconfirmed {
		x.Regions = append(x.Regions, home)
	}
	if err := er.record(ctx, x); err != nil {
		return 0, nil, err
	}

	events, left = er.eraseInEachRegion(ctx, user, false)
	if isHomeUnconfirmed {
		left[home] = er.peers.NoLinkError(home)
	}
	x.Done = slices.DeleteFunc(slices.Clone(x.GetRegions()), func(name string) bool { return left[name] != nil })
	x.Regions = slices.AppendSeq(x.Regions, maps.Keys(left))
	_ = er.record(ctx, x) // otherwise the regions look again, and find nothing
	return events, left, nil
}

// record writes an erasure to every shard.
func (er *Eraser) record(ctx context.Context, x *logpb.Erasure) error {
	err := er.accounts.deliver(ctx, er.accounts.allShards(), &logpb.Command{PutErasure: x})
	if err != nil && !errors.Is(err, errLeftAsErrand) {
		return fmt.Errorf("record the erasure: %w", err)
	}
	return nil
}

// Unfinished returns the regions that have yet to complete an erasure, with the number of users in each. The numbers
// are lower bounds. On error, it still returns what some shards know.
func (er *Eraser) Unfinished(ctx context.Context) (map[string]int, error) {
	read := func(ctx context.Context, sh shard.Shard) (*logpb.Unfinished, error) { return sh.Unfinished(ctx, "") }
	answers, err := fanout.Partial(ctx, shard.Timeout, er.shards, read)

	users := make(map[string]int)
	for _, answer := range answers {
		inShard := make(map[string]int)
		for _, x := range answer.GetErasures() {
			lacks := state.ErasureLacks(x)
			if x.GetIsDue() && !slices.Contains(lacks, er.name) {
				lacks = append(lacks, er.name)
			}
			for _, name := range lacks {
				inShard[name]++
				users[name] = max(users[name], inShard[name])
			}
		}
	}
	return users, err
}

// Complete does the parts of recorded erasures in the shards that this node leads, until ctx is done.
func (er *Eraser) Complete(ctx context.Context, jobs *job.Runner) {
	jobs.Leadership.RunPerShard(ctx, len(er.shards), func(ctx context.Context, number int) {
		c := &completion{Eraser: er, number: number, shard: er.shards[number]}
		jobs.Run(ctx, erasuresJob, c.pass, "shard", number)
	})
}

// completion is the work on one shard during one leadership.
type completion struct {
	*Eraser

	number int
	shard  shard.Shard
	// seen has the times of the erasures that were due in the last pass. An erasure waits for one pass, in which its
	// request usually finishes it, and the user's sessions end.
	seen map[string]int64
}

// pass goes through the open erasures once. A failure doesn't hold up the others.
func (c *completion) pass(ctx context.Context) (failure error) {
	seen := c.seen
	c.seen = make(map[string]int64)
	hasCaughtUp := false

	for after := ""; ; {
		page, err := c.shard.Unfinished(ctx, after)
		if err != nil || len(page.GetErasures()) == 0 {
			return errors.Join(failure, err)
		}

		for _, x := range page.GetErasures() {
			after = x.GetUser()
			isReady := x.GetIsDue() && seen[after] == x.GetTs()
			if x.GetIsDue() {
				c.seen[after] = x.GetTs()
			}
			if isReady && !hasCaughtUp {
				c.catchUp(ctx)
				hasCaughtUp = true
			}

			if err := c.advance(ctx, x, isReady); err != nil && failure == nil {
				failure = fmt.Errorf("erase %s: %w", after, err)
			}
		}
	}
}

// advance records that removed regions need no erasure. With isReady, it also does the shard's own part.
func (c *completion) advance(ctx context.Context, x *logpb.Erasure, isReady bool) error {
	isExpected := func(name string) bool { return c.peers.Standing(name) != peers.Removed }
	done := slices.DeleteFunc(state.ErasureLacks(x), isExpected)
	if isReady {
		if err := c.eraseOwnPart(ctx, x); err != nil {
			return err
		}
		done = append(done, c.name)
		job.ReportProgress(ctx)
	}
	if len(done) == 0 {
		return nil
	}

	progress := &logpb.Erasure{User: x.GetUser(), Ts: x.GetTs(), Done: done}
	_, err := c.shard.Execute(ctx, &logpb.Command{PutErasure: progress})
	return err
}

// eraseOwnPart erases what the shard has of a user and of their bots.
func (c *completion) eraseOwnPart(ctx context.Context, record *logpb.Erasure) error {
	bootstrap, err := c.shard.Bootstrap(ctx)
	if err != nil {
		return err
	}
	bots, err := c.accounts.Bots(ctx, record.GetUser())
	if err != nil {
		return err
	}
	users := []string{record.GetUser()}
	for _, bot := range bots {
		users = append(users, bot.GetUser())
	}

	for _, user := range users {
		x := &erasure{Eraser: c.Eraser, user: user, record: record, origin: bootstrap.GetOrigin()}
		x.isLimited = slices.Contains(record.GetDone(), c.name) // after a recovery, which may have lost a reactivation
		if err := x.checkReactivation(ctx); err != nil {
			return err
		}

		x.eraseIn(ctx, c.shard)
		if event.UserShard(user, len(c.shards)) == c.number {
			x.eraseOwnRecords(ctx)
		}
		if x.err != nil {
			return x.err
		}
	}
	return nil
}

// eraseOwnRecords erases the user's records and uploads. After a reactivation, it erases only notification settings
// from before the erasure: the region with the request has erased the records that all regions share.
func (x *erasure) eraseOwnRecords(ctx context.Context) {
	if err := x.checkReactivation(ctx); err != nil {
		x.note(err)
		return
	}
	if !x.isLimited {
		x.eraseRecords(ctx)
		x.eraseUploads(ctx)
		return
	}

	found, err := x.shards.OfUser(x.user).Notifications(ctx, []string{x.user})
	x.note(err)
	if len(found) > 0 && max(found[0].GetTs(), found[0].GetBookmarks().GetTs()) <= x.record.GetTs() {
		x.note(x.accounts.eraseNotifications(ctx, x.user))
	}
}

// checkReactivation updates isLimited. It must follow the read of the events that covers then judges.
func (x *erasure) checkReactivation(ctx context.Context) error {
	if x.record == nil || x.isLimited {
		return nil
	}

	user := x.record.GetUser()
	account, err := x.shards.OfUser(user).Account(ctx, user)
	x.isLimited = err == nil && !state.IsDeactivatedSince(account, x.record)
	return err
}

// covers reports whether the erasure is for one of the user's events.
func (x *erasure) covers(e *event.Event) bool {
	return x.record == nil || e.Stamp.TS <= x.record.GetTs() || (!x.isLimited && e.Origin == x.origin)
}
