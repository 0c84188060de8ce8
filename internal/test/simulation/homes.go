package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/homes"
)

// homeRegion is the fact whose value is a user's home.
const homeRegion factKind = "home"

func homeOf(user string) fact { return fact{kind: homeRegion, name: user} }

// homeVerbs change which region serves a user.
var homeVerbs = []verb{
	{"move", topicHomes, 6, byOperator, args(argAnyone, argRegion), func(c *call) error {
		c.scope = everywhere
		c.sets(c.arg(1), homeOf(c.arg(0)))
		return c.invisibly(func(ctx context.Context) error {
			c.ctx = ctx
			return c.asAdministrator("/users/move", object{"user": c.arg(0), "to": c.arg(1)}, nil)
		})
	}},
	{"evacuate", topicHomes, 1, byOperator, args(argRegion), func(c *call) error {
		c.faults.evacuated[c.step.Region] = true
		return c.invisibly(func(ctx context.Context) error { return c.rehome(ctx, c.step.Region, c.arg(0)) })
	}},
	{"lose", topicHomes, 2, byNobody, args(argRegion), loseRegion},
	{"failover", topicHomes, 3, byOperator, args(argOnOff), func(c *call) error {
		standby := c.standbys[c.step.Region]
		if standby == "" || !c.world.Region(standby).IsRunning() {
			return errNotSent
		}
		c.faults.held[c.step.Region], c.faults.hasFailedOver = true, true
		request := admin.FailoverRequest{Region: c.step.Region, Back: c.arg(0) == "off"}
		api := c.world.Region(standby).Admin()
		return c.invisibly(func(ctx context.Context) error { return api.Failover(ctx, request) })
	}},
}

// rehome moves all users of a region to another region, and sends its future new users there too.
func (c *call) rehome(ctx context.Context, from, to string) error {
	api := c.world.Region(from).Admin()
	users, err := api.MoveCandidates(ctx, admin.RehomeRequest{From: from, To: to})
	if err != nil {
		return err
	}
	c.scope = everywhere
	for _, user := range users.People {
		c.sets(to, homeOf(user))
	}
	return api.MoveAll(ctx, users, to, admin.MoveProgress{Stage: func(string, homes.Stage) {}, Moved: func(string) {}})
}

// loseRegion crashes a region, whose standby then has to take over by itself.
func loseRegion(c *call) error {
	lost, standby := c.arg(0), c.standbys[c.arg(0)]
	if standby == "" || c.faults.held[lost] {
		return errNotSent
	}

	c.faults.hasFailedOver = true
	before := c.recordScreens(func(u User) bool { return u.Home == lost })
	c.world.Region(lost).Crash()

	if before != nil {
		c.wait(config.Defaults().StandbyAfter)
		for i := range before.users {
			before.users[i].Home = standby
		}
		c.compareWith(before)
	}
	return nil
}

// standbyCountAge is how long parley status may go on showing a standby as prepared after a user has moved in.
const standbyCountAge = 10 * time.Second

// invisibly makes a change that users must not notice.
func (c *call) invisibly(change func(context.Context) error) error {
	before := c.recordScreens(func(User) bool { return true })

	ctx, cancel := context.WithTimeout(c.t.Context(), requestTimeout)
	defer cancel()
	err := change(ctx)
	if len(c.standbys) > 0 {
		c.wait(standbyCountAge)
	}

	if err != nil {
		c.faults.mayBeMoving = true
		return err
	}

	if before != nil && c.settle() == nil {
		c.compareWith(before)
	}
	return nil
}

// endInterruptedMoves does at once what each region does a day after a move has failed.
func (r *run) endInterruptedMoves(ctx context.Context) (err error) {
	tomorrow, quiet := time.Now().AddDate(0, 0, 1), slog.New(slog.DiscardHandler)
	for _, region := range r.world.Regions {
		for shard := range region.Node().Region().Shards() {
			err = errors.Join(err, region.Node().Region().Moves.EndBefore(ctx, shard, tomorrow, quiet))
		}
	}
	return err
}

// screens is what some users see. Each connects to the region in their Home.
type screens struct {
	users []User
	seen  observations
}

// recordScreens returns what the selected users see once everything has settled. It returns nil during a fault.
func (c *call) recordScreens(selects func(User) bool) *screens {
	s := &screens{}
	if c.settleWithNewcomers() != nil || worldtest.Poll(c.t.Context(), func(ctx context.Context) error {
		all, err := c.reachableUsers(ctx)
		if err = cmp.Or(err, c.checkAnswered(all)); err != nil {
			return err
		}
		s.users = slices.DeleteFunc(all, func(u User) bool { return !selects(u) || c.mayBePartlyErased(u.Name) })
		s.seen, err = c.observeScreens(ctx, s.users)
		return err
	}) != nil {
		return nil
	}
	c.evictCachedFiles()
	return s
}

// welcomeTimeout is how long a new user may take to join the default rooms after a fault. The attempts to add them are
// up to 10 minutes apart.
const welcomeTimeout = 11 * time.Minute

// settleWithNewcomers is settle, but also waits until new users have joined the default rooms.
func (r *run) settleWithNewcomers() error {
	ctx := r.t.Context()
	if err := r.settle(); err != nil || r.checkWelcomed(ctx) == nil {
		return err
	}

	deadline := time.Now().Add(welcomeTimeout)
	for {
		err := worldtest.Poll(ctx, r.checkWelcomed)
		if err == nil {
			return r.settle()
		}
		if time.Now().After(deadline) || ctx.Err() != nil {
			if !r.faults.hasSteppedClock { // a clock that was ahead has postponed the next attempt
				r.report(Violation{Promise: workFinishes, Case: "newcomer is not welcomed", Detail: err.Error()})
			}
			return err
		}
	}
}

// checkWelcomed returns an error while a new user has yet to join the default rooms.
func (r *run) checkWelcomed(ctx context.Context) error {
	var waiting []*logpb.Newcomer
	collect := func(view commitlog.LeaderView) error {
		newcomers, err := view.Newcomers(time.Now().Add(time.Hour).UnixMilli())
		waiting = append(waiting, newcomers...)
		return err
	}

	for _, region := range r.world.Regions {
		for _, n := range region.RunningNodes() {
			for _, sh := range n.Region().Shards() {
				_ = sh.ReadAsLeader(ctx, collect) // it fails if another node leads the shard
			}
		}
	}

	if len(waiting) > 0 {
		return fmt.Errorf("%s has yet to join the default rooms", waiting[0].GetUser())
	}
	return nil
}

// observeScreens returns what users see.
func (r *run) observeScreens(ctx context.Context, users []User) (o observations, err error) {
	o = make(observations)
	for _, u := range users {
		err = errors.Join(err, r.observeUser(ctx, o, u, true))
	}
	return o, err
}

// compareWith reports what users see differently now.
func (c *call) compareWith(before *screens) {
	c.result.Comparisons++
	c.noteIf(len(before.users) > 0, stakeMoved)
	c.reportLasting(func(ctx context.Context) []Violation {
		after, err := c.observeScreens(ctx, before.users)
		if err != nil {
			return []Violation{{Promise: movesAreInvisible, Case: "request fails", Detail: err.Error()}}
		}
		return compareScreens(c.step, before.seen, after)
	})
}

func compareScreens(step Step, before, after observations) (all []Violation) {
	both := maps.Clone(after)
	maps.Copy(both, before)
	for _, f := range both.facts() {
		for _, user := range slices.Sorted(maps.Keys(both[f])) {
			if was, is := before[f][user], after[f][user]; was != is {
				detail := fmt.Sprintf("%s sees %q as %q before %q, and as %q after it", user, f, was, step, is)
				all = append(all, Violation{Promise: movesAreInvisible, Case: string(f.kind), Detail: detail})
			}
		}
	}
	return all
}
