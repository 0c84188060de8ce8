package simulation

import "slices"

// taste says which requests a scenario prefers. Each factor says how much more likely a kind of request is to be
// drawn than others. The kinds follow from what the verbs declare, so they cover a new verb too.
type taste struct {
	collision   float64 // the request needs a right that a concurrent request withdraws, or the reverse
	circle      float64 // it withdraws a right that such a withdrawal needs
	race        float64 // a concurrent request is about the same fact, message, device, invitation or name
	chain       float64 // it uses a right that a request of this episode has granted
	aftermath   float64 // it is in a room in which its region has just withdrawn a right
	unneeded    float64 // it changes nothing in its region
	unpermitted float64 // its region will refuse it

	waits   int // the percentage of faults that last until links have broken and standbys have taken over
	retries int // the percentage of requests that are repeated on the other side of a cut
}

func (d *drawer) drawTaste() taste {
	return taste{
		collision:   oneOf(d, 5.0, 30, 30),
		circle:      oneOf(d, 0.02, 0.02, 0.02, 10),
		race:        oneOf(d, 2.0, 10, 30),
		chain:       oneOf(d, 3.0, 10),
		aftermath:   oneOf(d, 2.0, 5),
		unneeded:    oneOf(d, 0.1, 0.5),
		unpermitted: oneOf(d, 0.02, 0.02, 0.3),
		waits:       oneOf(d, 20, 90, 90),
		retries:     oneOf(d, 0, 20, 50),
	}
}

// weigh returns a plan's relative weight in the draw for the scenario's next request.
func (t taste) weigh(s *sketch, p *plan) float64 {
	if !p.isValid {
		return t.unpermitted
	}

	weight := 1.0
	for _, earlier := range s.plans[s.known:] {
		if s.hasSeen(p, earlier) {
			weight = max(weight, t.weighSequel(p, earlier))
		} else if p.undermines(earlier) && (earlier.undermines(p) || earlier.isContesting) {
			return t.circle
		} else {
			weight = max(weight, t.weighRival(p, earlier))
		}
	}

	hasProvoked := func(earlier *plan) bool { return earlier.isProvocation }
	if p.isProvocation && !slices.ContainsFunc(s.plans[s.known:], hasProvoked) {
		weight = max(weight, t.collision) // the first half of a collision
	}
	if weight > 1 && s.empowers(p) {
		weight *= 8 // a chain can follow
	}

	isNews := func(e effect) bool { return s.valueFor(p, e.fact) != e.value }
	if len(p.effects) > 0 && !slices.ContainsFunc(p.effects, isNews) {
		weight *= t.unneeded
	}

	isInRoom := func(earlier *plan) bool { return earlier.room == p.room }
	if p.room != "" && !slices.ContainsFunc(s.plans[:s.known], isInRoom) {
		weight = min(weight, 1) / 3 // the other regions may not have the room yet
	}
	if findVerb(p.step.Verb).topic == topicHomes && (len(s.sides) > 1 || len(s.stopped) > 0) {
		weight /= 5 // it will mostly wait and fail
	}

	return weight * novelty(s, p)
}

// novelty favors a verb that the scenario hasn't had yet, and keeps any verb from filling an episode.
func novelty(s *sketch, p *plan) float64 {
	factor := 3.0
	for _, earlier := range s.plans {
		if earlier.step.Verb == p.step.Verb {
			factor = min(factor, 1)
			if earlier.index >= s.known {
				factor *= 0.6
			}
			if earlier.index >= s.known && earlier.step.String() == p.step.String() {
				factor *= 0.2
			}
		}
	}
	return factor
}

// weighSequel weighs a plan against an earlier plan that it has seen.
func (t taste) weighSequel(p, earlier *plan) float64 {
	isRestriction := func(e effect) bool { return e.fact.kind.isRight() && e.value == no }
	switch {
	case earlier.supports(p) && earlier.isContested && len(p.effects) > 0:
		return t.chain * t.collision
	case earlier.supports(p) && len(p.effects) > 0:
		return t.chain
	case p.room != "" && p.room == earlier.room && earlier.isContesting:
		return t.aftermath * t.aftermath
	case p.room != "" && p.room == earlier.room && slices.ContainsFunc(earlier.effects, isRestriction):
		return t.aftermath
	}
	return 1
}

// weighRival weighs a plan against a concurrent plan.
func (t taste) weighRival(p, rival *plan) float64 {
	isRivals := func(e effect) bool {
		return slices.ContainsFunc(rival.effects, func(other effect) bool { return other.fact == e.fact })
	}
	switch {
	case p.undermines(rival) && len(rival.effects) > 0, rival.undermines(p) && len(p.effects) > 0:
		return t.collision
	case slices.ContainsFunc(p.effects, isRivals):
		return t.race
	}

	for i, kind := range findVerb(p.step.Verb).args {
		isThing := slices.Contains([]argument{argMessage, argDevice, argInvitation, argName}, kind)
		if isThing && slices.Contains(rival.step.Args, p.step.Args[i]) {
			return t.race
		}
	}
	return 1
}
