package simulation

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	roaming "github.com/parley-chat/parley/internal/server/follow"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

const (
	// travelDay is the length of a day in a scenario with a journey.
	travelDay = 4 * time.Second
	// daysToSettle is the length of a stay in another region that is safely long enough for the user to be moved.
	daysToSettle = 10
	// maxPause is how long after a repair the probes that had failed may still pause moves.
	maxPause = 4 * time.Minute
)

// argJourney says how a new user connects through a region other than their home.
const argJourney argument = "for-good|briefly|with-a-device-at-home|exempt|there-and-back"

// travelVerbs take as long as a home needs to follow its user, so Draw adds them only at the end of a scenario.
var travelVerbs = []verb{
	{"travel", topicTravel, 0, byNewcomer, args(argRegion, argJourney), travel},
}

// drawJourney ends some scenarios with a journey, sometimes during an outage. It has its own random source.
func (d *drawer) drawJourney(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 2)) //nolint:gosec // as in Draw
	if !d.chance(8) {
		return
	}
	order := d.rand.Perm(len(d.s.Regions))
	home, via, third := d.s.Regions[order[0]], d.s.Regions[order[1]], d.s.Regions[order[2]]
	if d.chance(20) {
		d.s.Steps = append(d.s.Steps, Step{Verb: "stop", Args: []string{third}})
	}
	args := []string{home, oneOf(d, argJourney.choices()...)}
	d.s.Steps = append(d.s.Steps, Step{Actor: d.newName("traveler"), Region: via, Verb: "travel", Args: args})
}

// journey is a call of the "travel" verb.
type journey struct {
	*call

	home, via string
	clients   []*session // the connected clients
	// isCalm means that no fault can keep the user from being noticed.
	isCalm bool
	// isReturning means that via is the home that the user has just been moved from.
	isReturning bool
}

// travel lets a new user, whose home is the first argument, connect through the step's region for over a period. An
// operator then moves them if parley admin rehome --follow would.
func travel(c *call) error {
	j, kind := &journey{call: c, home: c.arg(0), via: c.step.Region}, c.arg(1)
	if j.home == j.via || !c.isWhole(c.world.Region(j.home)) || !c.isWhole(c.world.Region(j.via)) {
		return errNotSent
	}

	ctx, cancel := context.WithTimeout(c.t.Context(), worldtest.Patience+maxPause+50*travelDay)
	defer cancel()
	defer j.leave()
	c.ctx, c.users = ctx, append(c.users, User{Name: c.actor(), Home: j.home})

	if c.settle() == nil && len(c.faults.evacuated) == 0 && !c.faults.mayKeepFailovers() {
		for waited := time.Duration(0); !j.isCalm && waited < maxPause; waited += 2 * travelDay {
			c.wait(2 * travelDay)
			j.isCalm = true
			if _, err := j.verdict(); err != nil {
				return err
			}
		}
	}

	c.wait(2 * travelDay) // nodes take a moment to notice an outage, and remember it for a day
	days, regions := daysToSettle, []string{j.via}
	switch kind {
	case "briefly":
		days = 3
	case "with-a-device-at-home":
		regions = append(regions, j.home)
	}

	if err := j.stay(days, regions...); err != nil {
		return err
	}

	switch kind {
	case "briefly":
		j.leave()
		c.wait(5 * travelDay)
	case "exempt":
		if err := j.checkExemption(); err != nil {
			return err
		}
	}

	hasMoved, err := j.follow(days == daysToSettle && len(regions) == 1)
	if err != nil || !hasMoved || kind != "there-and-back" {
		return err
	}
	return j.goBack()
}

// goBack lets a user who has just moved settle in their previous home. That moves them back immediately, even out of a
// zone, but only once: when they then settle in the other region again, their home must not change.
func (j *journey) goBack() error {
	j.home, j.via, j.isReturning = j.via, j.home, true
	if err := j.stay(daysToSettle, j.via); err != nil {
		return err
	}
	if hasMoved, err := j.follow(true); err != nil || !hasMoved {
		return err
	}
	j.home, j.via = j.via, j.home
	if err := j.stay(daysToSettle, j.via); err != nil {
		return err
	}
	return j.checkStays("moves a third time")
}

// leave closes the user's clients.
func (j *journey) leave() {
	for _, user := range j.clients {
		user.Close()
	}
	j.clients = nil
}

// stay connects the user through only the given regions, and waits for a number of days.
func (j *journey) stay(days int, regions ...string) error {
	j.leave()
	for _, region := range regions {
		user := j.connect(j.actor(), region)
		j.clients = append(j.clients, user)
		ctx, cancel := context.WithTimeout(j.ctx, connectTimeout)
		defer cancel()
		if welcome, err := user.Connected(ctx); err != nil || welcome.Home != j.home {
			return fmt.Errorf("%w: no connection to %s", errNotSent, j.home)
		}
	}
	j.wait(time.Duration(days) * travelDay)
	return nil
}

// verdict returns what the user's home lists about them, or nil.
func (j *journey) verdict() (*roaming.Roamer, error) {
	all, err := j.world.Region(j.home).Admin().Roamers(j.ctx)
	j.isCalm = j.isCalm && all.Paused == ""
	if i := slices.IndexFunc(all.Users, func(r roaming.Roamer) bool { return r.User == j.actor() }); i >= 0 {
		return &all.Users[i], err
	}
	return nil, err
}

func (j *journey) breaks(what string) {
	j.report(Violation{Promise: homesFollowUsers, Case: what, Detail: fmt.Sprintf("%q", j.step)})
}

// checkStays reports a violation if the user would move.
func (j *journey) checkStays(what string) error {
	r, err := j.verdict()
	if r != nil && r.Stays == "" {
		j.breaks(what)
	}
	return err
}

// checkExemption exempts the user in the region where they connect, and lifts the exemption once their home has honored
// it.
func (j *journey) checkExemption() error {
	if err := j.world.Region(j.via).Admin().Exempt(j.ctx, j.actor(), true); err != nil {
		return err
	}
	if j.settle() == nil {
		if err := j.checkStays("moves despite an exemption"); err != nil {
			return err
		}
	}
	return j.world.Region(j.home).Admin().Exempt(j.ctx, j.actor(), false)
}

// follow checks the verdict on the user, and moves them if it says so. hasSettled means that they have connected
// through only one region for a period.
func (j *journey) follow(hasSettled bool) (hasMoved bool, _ error) {
	r, err := j.verdict()
	if err != nil {
		return false, err
	}
	j.noteIf(j.isCalm, stakeTraveled)

	isDown := func(region *worldtest.Region) bool { return !region.IsRunning() }
	leavesZone := slices.Contains(j.scenario.Zone, j.home) && !slices.Contains(j.scenario.Zone, j.via)
	losesStandby := j.standbys[j.home] != "" && j.standbys[j.via] == ""
	switch {
	case r == nil && hasSettled && j.isCalm:
		j.breaks("isn't noticed")
	case r == nil:
	case !hasSettled || r.To != j.via:
		j.breaks("is taken to have settled")
	case slices.ContainsFunc(j.world.Regions, isDown):
		j.breaks("is noticed during an outage")
	case r.Stays == "" && leavesZone && !j.isReturning:
		j.breaks("leaves a zone")
	case r.Stays == "" && losesStandby:
		j.breaks("loses their standby")
	case r.Stays != "" && j.isReturning && j.isCalm && !losesStandby:
		j.breaks("can't return")
	case r.Stays == "" && j.isCalm && j.scenario.Delay <= 5*time.Millisecond:
		j.breaks("moves for no gain")
	case r.Stays == "" && j.isCalm:
		err := j.world.Region(j.home).Admin().Follow(j.ctx, *r)
		j.faults.mayBeMoving = j.faults.mayBeMoving || err != nil
		return err == nil, err
	}
	return false, nil
}
