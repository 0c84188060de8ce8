package simulation

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

// drainTimeout is how long a step waits for a drain. The run's clients have no other address, so they stay anyway.
const drainTimeout = 5 * time.Second

var drainVerbs = []verb{{"drain", topicHomes, 0, byOperator, args(argRegion, argOnOff), drain}}

// drawDrains drains a region at a "settle" of some scenarios, so that the following requests and faults meet the drain,
// and has any region undo it at a later one. It has its own random source.
func (d *drawer) drawDrains(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 70)) //nolint:gosec // as in Draw
	if !d.chance(20) || d.s.has("travel") {
		return
	}

	var steps []Step
	region, change := oneOf(d, d.s.Users...).Home, "on"
	for _, step := range d.s.Steps {
		if step.Verb == "remove-region" { // no later step may name that region
			change = ""
		}

		steps = append(steps, step)
		if step.Verb == "settle" && change != "" && d.chance(50) {
			at := oneOf(d, d.s.Regions...)
			steps = append(steps, Step{Actor: operator, Region: at, Verb: "drain", Args: []string{region, change}})
			change = map[string]string{"on": "off"}[change]
		}
	}
	d.s.Steps = steps
}

// drain drains a region, or undoes that. Without a fault, all regions must then agree on the drains.
func drain(c *call) error {
	request := admin.DrainRequest{Region: c.arg(0), Undo: c.arg(1) == "off"}
	if c.isSketch() || c.hasOutage() || c.isRemoved(request.Region) {
		return errNotSent
	}

	api := c.world.Region(c.step.Region).Admin()
	c.faults.hasFailedOver = true
	return c.invisibly(func(ctx context.Context) error {
		c.faults.drained[request.Region] = true
		if err := api.Drain(ctx, request); err != nil {
			return err
		}
		if request.Undo {
			delete(c.faults.drained, request.Region)
		} else if _, err := api.AwaitDrain(ctx, request.Region, drainTimeout, func(string) {}); err != nil {
			return err
		}

		c.reportLasting(c.checkDrains)
		return nil
	})
}

// checkDrains checks that each region knows the drains, and passes the DNS check unless it is drained while
// others aren't.
func (r *run) checkDrains(ctx context.Context) (all []Violation) {
	want := slices.Sorted(maps.Keys(r.faults.drained))
	for _, region := range r.world.Regions {
		s, _ := region.Admin().Status(ctx) // checkStatus reports a failure
		var known []string
		for _, d := range s.Drains {
			known = append(known, d.Region)
		}

		isWithdrawn := r.faults.drained[region.Name] && len(want) < len(r.world.Regions)
		if isInDNS := r.passesDNSCheck(ctx, region); !slices.Equal(known, want) || isInDNS == isWithdrawn {
			detail := fmt.Sprintf("%s takes %v for drained, want %v; in DNS: %v", region.Name, known, want, isInDNS)
			all = append(all, Violation{Promise: regionsAgree, Case: "drains", Detail: detail})
		}
	}
	return all
}

func (r *run) passesDNSCheck(ctx context.Context, region *worldtest.Region) bool {
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, region.URL()+"/readyz?dns", nil) // the URL is valid
	response, err := r.world.HTTP.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

// undoDrains puts all regions back into service.
func (r *run) undoDrains() {
	for _, region := range slices.Sorted(maps.Keys(r.faults.drained)) {
		r.world.WaitUntil(region+" is back in service", func(ctx context.Context) error {
			api := r.world.Region(region).Admin()
			if err := r.world.CheckLinks(ctx); err != nil { // a recovered region must have the drain to supersede it
				return err
			}
			return api.Drain(ctx, admin.DrainRequest{Region: region, Undo: true})
		})
	}
	clear(r.faults.drained)
}
