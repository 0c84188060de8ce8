package rooms

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

// joinTimeout bounds the joins to one default room.
const joinTimeout = 10 * time.Second

var roomsJob = job.Job{
	Name:       "rooms",
	Failure:    "cannot update default or deleted rooms: retrying",
	Interval:   500 * time.Millisecond,
	MaxBackoff: 2 * time.Second,
}

// Run adds new users to the default rooms, makes deletions final, and removes the remaining events of deleted rooms. It
// works on the shards that this node leads, until ctx is done.
func (r *Rooms) Run(ctx context.Context, jobs *job.Runner) {
	jobs.Leadership.RunPerShard(ctx, len(r.cfg.Shards), func(ctx context.Context, number int) {
		finalizer := newFinalizer(r.cfg, number)
		log := jobs.Logger.With("shard", number)
		var running sync.WaitGroup
		defer running.Wait()
		running.Go(func() { finalizer.run(ctx, jobs) })

		work := func(ctx context.Context) error { return r.work(ctx, r.cfg.Shards[number], finalizer, log) }
		jobs.Run(ctx, roomsJob, work, "shard", number)
	})
}

// work does all that is due in a shard. The two tasks take turns, so that a large room does not delay newcomers.
func (r *Rooms) work(ctx context.Context, sh shard.Shard, finalizer *finalizer, log *slog.Logger) error {
	for {
		var newcomers []*logpb.Newcomer
		var deleted event.Conv
		err := sh.ReadAsLeader(ctx, func(view commitlog.LeaderView) (err error) {
			if newcomers, err = view.Newcomers(time.Now().UnixMilli()); err == nil {
				deleted, err = view.DeletedRoom()
			}
			if err == nil {
				err = finalizer.wakeIfNeeded(view)
			}
			return err
		})

		if err == nil && len(newcomers) > 0 {
			failure := r.welcome(ctx, newcomers)
			if failure != nil && newcomers[0].GetAttempts() == 0 {
				log.Info("cannot add new users to all default rooms: retrying", "err", failure)
			}
			report := &logpb.Newcomers{Users: newcomers, Failed: failure != nil}
			_, err = sh.Execute(ctx, &logpb.Command{Welcomed: report})
		}

		if err == nil && !deleted.IsZero() {
			_, err = sh.Execute(ctx, &logpb.Command{EmptyRoom: deleted[:]})
		}

		if err != nil || (len(newcomers) < state.MaxJoins && deleted.IsZero()) {
			return err
		}
		job.ReportProgress(ctx)
	}
}

// welcome adds users to the default rooms of all regions that answer.
func (r *Rooms) welcome(ctx context.Context, newcomers []*logpb.Newcomer) error {
	members := make([]*logpb.Member, len(newcomers))
	for i, n := range newcomers {
		members[i] = &logpb.Member{User: n.GetUser(), Home: n.GetHome()}
	}

	page, err := r.ListAll(ctx, Query{Scope: logpb.RoomsQuery_DEFAULT})
	errs := []error{err, errUnreachable(page.Unreachable)}
	for _, room := range page.Rooms {
		ctx, cancel := progress.WithTimeout(ctx, joinTimeout)
		joins := &logpb.Joins{Conv: room.GetConv(), Members: members}
		errs = append(errs, r.changeIn(ctx, room.GetRegion(), &logpb.Command{JoinDefaultRoom: joins}))
		cancel()
	}
	return errors.Join(errs...)
}

// addNewcomers adds users to a default room of this region. Those whom the room refuses, for example because of its
// zone, do not keep out the others.
func (r *Rooms) addNewcomers(ctx context.Context, joins *logpb.Joins) error {
	conv, err := event.ConvFromBytes(joins.GetConv())
	if err != nil {
		return err
	}

	if err = r.cfg.Zones.CheckJoin(ctx, conv, joins.GetMembers()...); err == nil {
		_, err = r.cfg.Shards.Of(conv).Execute(ctx, &logpb.Command{JoinDefaultRoom: joins})
	}
	if coded.CodeOf(err) != coded.Forbidden {
		return err
	}
	if len(joins.GetMembers()) == 1 {
		return nil
	}

	var errs []error
	for _, m := range joins.GetMembers() {
		errs = append(errs, r.addNewcomers(ctx, &logpb.Joins{Conv: conv[:], Members: []*logpb.Member{m}}))
	}
	return errors.Join(errs...)
}
