package simulation

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/removal"
)

// drawRemoval ends some scenarios with the removal of a region. It has its own random source.
func (d *drawer) drawRemoval(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 4)) //nolint:gosec // as in Draw
	if !d.chance(12) || d.s.has("travel") {
		return
	}

	removed, how := oneOf(d, d.s.Users...).Home, oneOf(d, argRemoval.choices()...)
	others := d.s.Regions
	if slices.Contains(d.s.Zone, removed) {
		others = d.s.Zone
	}
	to := oneOf(d, slices.DeleteFunc(slices.Clone(others), func(region string) bool { return region == removed })...)
	if standby := d.s.Standbys[removed]; slices.Contains(others, standby) && d.chance(75) {
		to = standby
	}

	d.add("check")
	if how == "lost" && d.chance(50) { // so that some data is lost with the region
		d.addFault("isolate", removed)
		d.addRequests(3, 8)
	}
	d.addFault("remove-region", removed, to, how)
}

func (r *run) isRemoved(region string) bool { return slices.Contains(r.removed, region) }

// removeRegion follows the manual's steps to remove the first region, whose users go to the second. An interrupted
// removal runs into a partition, and is run again.
func removeRegion(c *call) error {
	request := admin.RemovalRequest{Region: c.arg(0), To: c.arg(1), Lost: c.arg(2) == "lost"}
	leavesZone := slices.Contains(c.scenario.Zone, request.Region) && !slices.Contains(c.scenario.Zone, request.To)
	if request.Region == request.To || leavesZone || len(c.world.Regions) < 3 {
		return errNotSent
	}

	c.scope = everywhere
	if request.Lost {
		c.removeLost(request)
		return nil
	}

	c.repairAll()
	c.replaceStandby(request.Region)
	before := c.recordScreens(func(User) bool { return true })
	if before == nil {
		return errNotSent
	}

	c.declareRemoval(request)
	if c.arg(2) == "interrupted" {
		c.interruptRemoval(request)
	}
	c.runRemoval(request.Region, request)

	c.deleteRegion(request)
	c.noteIf(true, stakeRemoved)
	c.compareAfterRemoval(before, request)
	return nil
}

// compareAfterRemoval reports what users see differently now that some of them connect to their new home.
func (c *call) compareAfterRemoval(before *screens, request admin.RemovalRequest) {
	for i, u := range before.users {
		if u.Home == request.Region {
			before.users[i].Home = request.To
		}
	}
	if c.settle() == nil {
		c.compareWith(before)
	}
}

// removeLost destroys a region with its file storage, without waiting for the others to read its log. The removal must
// be invisible to users only if they go to a standby that has all their data.
func (c *call) removeLost(request admin.RemovalRequest) {
	if c.faults.mayKeepFailovers() || len(c.faults.evacuated) > 0 {
		c.repairAll()
	}

	lost := c.world.Region(request.Region)
	var before *screens
	if c.standbys[lost.Name] == request.To {
		before = c.recordScreens(func(User) bool { return true })
	}

	c.loseDisks(lost, backup{})
	c.loseFiles(lost)
	lost.Destroy()
	c.removed = append(c.removed, lost.Name)
	c.repair()
	c.replaceStandby(lost.Name)

	for f := range c.authority().attempts {
		if f.kind == homeRegion && c.mayHaveBeen(lost.Name, f) {
			c.maySet(request.To, f)
		}
	}
	for _, user := range slices.Concat(c.everyone(), slices.Collect(maps.Keys(c.passwords))) {
		if !mayServe(c.t.Context(), c.world.Region(request.To), user) { // only their home hands thread marks over
			c.unprepared = append(c.unprepared, user)
		}
	}

	c.runRemoval(request.To, request)
	c.noteIf(true, stakeLost)
	c.deleteRegion(request)
	if before != nil {
		c.compareAfterRemoval(before, request)
	}
}

// replaceStandby stops other regions from using the given region as their standby.
func (c *call) replaceStandby(standby string) {
	for _, region := range c.world.Regions {
		if c.standbys[region.Name] == standby {
			delete(c.standbys, region.Name)
			region.Restart()
		}
	}
}

// declareRemoval declares the new home of the region's users.
func (c *call) declareRemoval(request admin.RemovalRequest) {
	page, _ := c.world.Region(request.To).Admin().Users(c.t.Context(), admin.PageRequest{}) // recordScreens has read it
	for _, u := range page.Users {
		if u.Home == request.Region {
			c.sets(request.To, homeOf(u.User))
		}
	}
}

// interruptRemoval begins a removal, isolates the new home in one of its steps, and gives up.
func (c *call) interruptRemoval(request admin.RemovalRequest) {
	ctx, cancel := context.WithTimeout(c.t.Context(), 20*time.Second)
	defer cancel()
	step := 2 + c.now%5
	_, err := c.world.Region(request.Region).Admin().RemoveRegion(ctx, request, func(p removal.Progress) {
		if p.Step == step {
			c.world.Isolate(request.To)
		}
	})
	c.noteIf(err != nil, stakeInterrupted)
	c.world.Heal()
}

// runRemoval runs parley admin remove-region in a region. It repeats the command until it succeeds or the wait times
// out.
func (c *call) runRemoval(region string, request admin.RemovalRequest) {
	var last removal.Progress
	err := worldtest.Poll(c.t.Context(), func(ctx context.Context) error {
		return errorOf(c.world.Region(region).Admin().RemoveRegion(ctx, request, func(p removal.Progress) { last = p }))
	})
	if err != nil {
		detail := fmt.Sprintf("%q while %s: %s: %v", c.step, last.Name, last.Note, err)
		c.report(Violation{Promise: workFinishes, Case: "removal fails", Detail: detail})
		panic(errHarness) // no check applies to a region that is half removed
	}
}

// deleteRegion deletes a removed region. Its clients end, and tokens name the new home.
func (c *call) deleteRegion(request admin.RemovalRequest) {
	for _, session := range c.sessions {
		if session.entry == request.Region {
			session.Close()
			session.handleState(client.State{})
		}
	}
	for i, u := range c.users {
		if u.Home == request.Region {
			c.users[i].Home = request.To
		}
	}
	c.removed = append(c.removed, request.Region)
	delete(c.standbys, request.Region)
	c.world.Remove(c.world.Region(request.Region))
}
