package rooms

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// The region that wrote a deletion makes it final when all linked regions have confirmed it. A region confirms in two
// steps: it replicates this log past the deletion, and this region then replicates that region's log up to where it
// ended at that moment. All that the region wrote without knowing of the deletion is then applied here. Regions outside
// a pinned room's zone can deactivate its owner too, so the question names only rows.

const (
	// catchUpTime is how long a new leader treats no deletion as overdue. Its region may have been down, and may have
	// yet to learn that the room was restored.
	catchUpTime = 10 * time.Minute
	// confirmTimeout bounds one question to another region.
	confirmTimeout = 5 * time.Second
)

// finalizer makes the deletions in one shard final while this node leads it. It has a goroutine of its own, so that an
// unresponsive region delays no other work.
type finalizer struct {
	cfg       Config
	number    int // of the shard
	shard     shard.Shard
	startedAt time.Time
	wake      job.Signal
	round     *round // nil unless a deletion of this region is waiting
}

// round collects the confirmations of some deletions. Later deletions wait for the next round.
type round struct {
	rooms []*logpb.HiddenRoom
	upto  *logpb.LinkPosition            // a position in this region's log after all of the deletions
	ends  map[string]*logpb.LinkPosition // by region: where its log ended once it had reached upto
}

func newFinalizer(cfg Config, number int) *finalizer {
	return &finalizer{
		cfg:       cfg,
		number:    number,
		shard:     cfg.Shards[number],
		startedAt: time.Now(),
		wake:      job.NewSignal(),
	}
}

// wakeIfNeeded makes run take a step if the shard has hidden rooms. It never waits.
func (f *finalizer) wakeIfNeeded(view commitlog.LeaderView) error {
	rooms, err := view.HiddenRooms()
	if len(rooms) > 0 {
		f.wake.Send()
	}
	return err
}

// run takes steps until ctx is done.
func (f *finalizer) run(ctx context.Context, jobs *job.Runner) {
	j := job.Job{
		Name:     "room_deletions",
		Failure:  "cannot finalize the deletion of a room yet: retrying",
		Interval: time.Minute,
		Wake:     f.wake,
	}
	jobs.Run(ctx, j, func(ctx context.Context) error { return f.step(ctx, time.Now()) }, "shard", f.number)
}

// step finalizes the deletions that are overdue or confirmed.
func (f *finalizer) step(ctx context.Context, now time.Time) error {
	var hidden []*logpb.HiddenRoom
	err := f.shard.ReadAsLeader(ctx, func(view commitlog.LeaderView) (err error) {
		hidden, err = view.HiddenRooms()
		return err
	})
	if err != nil {
		return err
	}

	var overdue, own []*logpb.HiddenRoom
	for _, x := range hidden {
		if now.Sub(time.UnixMilli(x.GetSince())) >= state.MaxHidden && now.Sub(f.startedAt) >= catchUpTime {
			overdue = append(overdue, x)
		} else if event.RegionOf(x.GetDeletion().GetOrigin()) == f.cfg.Region {
			own = append(own, x)
		}
	}
	if err := f.finalize(ctx, overdue); err != nil || len(own) == 0 {
		return err
	}

	if f.round == nil {
		if err := f.startRound(ctx, own); err != nil {
			return err
		}
	}
	if isConfirmed, err := f.confirm(ctx); !isConfirmed {
		return err
	}

	confirmed := f.round.rooms
	f.round = nil
	return f.finalize(ctx, confirmed)
}

func (f *finalizer) startRound(ctx context.Context, rooms []*logpb.HiddenRoom) error {
	return f.shard.ReadAsLeader(ctx, func(view commitlog.LeaderView) error {
		meta, err := view.Meta()
		if err != nil {
			return err
		}

		upto := &logpb.LinkPosition{Origin: meta.GetBootstrap().GetOrigin()}
		if upto.Row, err = view.LastRowFor(""); err == nil {
			f.round = &round{rooms: rooms, upto: upto, ends: make(map[string]*logpb.LinkPosition)}
		}
		return err
	})
}

// confirm reports whether all regions have confirmed the current round.
func (f *finalizer) confirm(ctx context.Context) (isConfirmed bool, err error) {
	isConfirmed = true
	for _, a := range fanout.Each(ctx, confirmTimeout, f.cfg.Peers.All(), f.askConfirmation) {
		if a.Err != nil {
			err = cmp.Or(err, fmt.Errorf("wait for %s to confirm it: %w", a.From, a.Err))
			continue
		}
		f.round.ends[a.From] = a.Value.end
		isConfirmed = isConfirmed && a.Value.isComplete
	}
	return isConfirmed && err == nil, err
}

// confirmation is how far a region has got with a round.
type confirmation struct {
	end        *logpb.LinkPosition // as in round.ends
	isComplete bool
}

// askConfirmation returns a region's confirmation of the current round.
func (f *finalizer) askConfirmation(ctx context.Context, region string) (confirmation, error) {
	read, err := f.shard.LinkPosition(ctx, region)
	if err != nil {
		return confirmation{}, err
	}

	end := f.round.ends[region]
	if end.GetOrigin() == "" || !state.SameLog(end.GetOrigin(), read.GetOrigin()) { // it may have been recovered since
		end, err = confirmCall.Ask(ctx, f.cfg.Peers.Caller(), region, &querypb.ConfirmRequest{
			Region: f.cfg.Region,
			Shard:  uint32(f.number),
			Shards: uint32(len(f.cfg.Shards)),
			Origin: f.round.upto.GetOrigin(),
			Row:    f.round.upto.GetRow(),
		})
	}
	return confirmation{end, state.HasReached(read, end)}, err
}

var confirmCall = regioncall.Declare("/parley.link.v1.Region/Confirm", (*Rooms).serveConfirmation,
	regioncall.Policy{Timeout: confirmTimeout, Callers: regioncall.NamedRegion, Unreachable: regioncall.Fails})

// serveConfirmation returns the end of a shard's log, once that has replicated the caller's log up to a position. Until
// then the result is empty.
func (r *Rooms) serveConfirmation(ctx context.Context, q *querypb.ConfirmRequest) (*logpb.LinkPosition, error) {
	sh, err := r.cfg.Shards.Requested(r.cfg.Region, q)
	if err != nil {
		return nil, err
	}

	c, err := sh.Confirmation(ctx, q.GetRegion())
	if err != nil {
		return nil, err
	}
	if !state.HasReached(c.Read, &logpb.LinkPosition{Origin: q.GetOrigin(), Row: q.GetRow()}) {
		return &logpb.LinkPosition{}, nil
	}

	bootstrap, err := sh.Bootstrap(ctx)
	return &logpb.LinkPosition{Origin: bootstrap.GetOrigin(), Row: c.LastRow}, err
}

func (f *finalizer) finalize(ctx context.Context, rooms []*logpb.HiddenRoom) error {
	for _, x := range rooms {
		if _, err := f.shard.Execute(ctx, &logpb.Command{FinalizeDeletion: x}); err != nil {
			return err
		}
	}
	return nil
}
