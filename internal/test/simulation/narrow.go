package simulation

import (
	"math/rand/v2"
	"strconv"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transport/wan"
)

// drawNarrowLinks limits link bandwidth in some scenarios, on top of their other faults. It has its own random source,
// because bandwidth doesn't change which requests collide.
func (d *drawer) drawNarrowLinks(seed uint64) {
	own := &drawer{rand: rand.New(rand.NewPCG(seed, 3))} //nolint:gosec // a seed must reproduce its scenario
	if !own.chance(15) {
		return
	}

	var steps []Step
	isNarrow := false
	for _, step := range d.s.Steps {
		if isNarrow && (step.Verb == "settle" || step.Verb == "check") {
			steps = append(steps, Step{Verb: "repair"})
		}
		steps = append(steps, step)
		if step.Verb != "settle" && step.Verb != "repair" {
			continue
		}

		isNarrow = step.Verb == "settle" && own.chance(50)
		if isNarrow {
			home := oneOf(own, d.s.Users...).Home
			steps = append(steps, Step{Verb: "narrow", Args: []string{home, oneOf(own, argKbit.choices()...)}})
		}
	}

	if isNarrow {
		steps = append(steps, Step{Verb: "repair"})
	}
	d.s.Steps = steps
}

// narrow limits the bandwidth of all of a region's links, so that no detour offers more. Until the repair, messages
// have the maximum length, and one of them can take longer to cross than a link may be silent.
func narrow(c *call) error {
	kbit, err := strconv.Atoi(c.arg(1))
	if err != nil {
		return err
	}
	c.faults.isNarrow = true
	for _, other := range c.scenario.Regions {
		if other == c.arg(0) {
			continue
		}
		if err := c.world.WAN.SetBandwidth(c.arg(0), other, wan.Bandwidth(kbit)*wan.Kbit); err != nil {
			return err
		}
	}
	return nil
}

// checkNarrowLinks checks that links catch up without a repair, if their bandwidth is the only fault.
func (r *run) checkNarrowLinks() {
	if !r.faults.isNarrow || r.hasOutage() {
		return
	}
	if err := worldtest.Poll(r.t.Context(), r.world.CheckLinks); err != nil {
		r.report(Violation{Promise: workFinishes, Case: "narrow link doesn't catch up", Detail: err.Error()})
	}
}
