package simulation

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/config"
)

// sketch is the drawer's guess at what a scenario's steps will do. It executes each step in a run without a world, in
// which all requests succeed, and so learns from the verb itself which rights the step needs and sets. The guess only
// steers the drawing, and no check relies on it.
type sketch struct {
	run   *run
	homes map[string]string // by user; the drawer adds new users
	plans []*plan           // the requests that their regions will probably accept
	known int               // all regions know the plans before this index

	sides     [][]string // as in faults.sides
	stopped   []string   // stopped regions
	hasWaited bool       // standbys may have taken over since the last repair
}

// plan is a step in a sketch.
type plan struct {
	*decision

	region        string // the region that decides the step
	index         int    // position in sketch.plans
	isValid       bool   // its region believes that its actor may perform it
	retracts      bool   // it ends or deletes something
	isProvocation bool   // see provokes
	isContesting  bool   // it withdraws a right that a concurrent step needs
	isContested   bool   // a concurrent step withdraws a right that it needs
	after         *run   // the sketch's run once it has taken the step
}

// inFlight is the number of steps during which other regions don't know of a request yet, even without a cut.
const inFlight = 2

func newSketch(s *Scenario, homes map[string]string) *sketch {
	r := newRun(s, Options{})
	r.users = slices.Clone(s.Users)
	return &sketch{run: r, homes: homes, sides: [][]string{s.Regions}}
}

// isSketch reports whether the run belongs to a sketch, and so sends nothing.
func (r *run) isSketch() bool { return r.world == nil }

// canBeSketched reports whether the verb reaches the world only in ways that a sketch can leave out.
func (v *verb) canBeSketched() bool {
	return v.topic == topicNetwork || (v.by != byNobody && v.topic != topicHomes && v.topic != topicNames)
}

// try returns the plan for a step. It doesn't change the sketch.
func (s *sketch) try(step Step) *plan {
	old, r, v := s.run, newRun(s.run.scenario, Options{}), findVerb(step.Verb)
	r.users, r.convs, r.posts = slices.Clone(old.users), maps.Clone(old.convs), maps.Clone(old.posts)
	r.invitations, r.devices = maps.Clone(old.invitations), maps.Clone(old.devices)
	r.passwords, r.faults.cuts = maps.Clone(old.passwords), maps.Clone(old.faults.cuts)

	p := &plan{decision: &decision{step: step, outcome: acknowledged}, index: len(s.plans), after: r}
	p.region = s.deciderOf(step)
	if (p.region == "" && v.by != byNobody) || !r.knowsNames(v, step) {
		return p
	}

	c := &call{run: r, decision: p.decision}
	if v.canBeSketched() && v.run(c) != nil {
		return p
	}

	isAboutItem := func(e effect) bool { return e.fact.item != "" }
	p.retracts = slices.ContainsFunc(p.effects, effect.isRetraction)
	p.effects = slices.DeleteFunc(p.effects, isAboutItem) // such steps collide through their arguments: see weighRival

	if i := slices.Index(v.args, argNewInvitation); i >= 0 {
		r.invitations[step.Args[i]] = invitation{token: "any", room: p.room, by: step.Actor}
	}
	if i := r.faults.interruption; i != nil {
		r.isolate(i.region)
	}

	if v.by != byNobody && v.by != byStranger && step.Actor != operator {
		c.uses(active(step.Actor))
	}
	if p.room != "" && (v.by == byMember || v.by == byAuthor) {
		c.uses(member(p.room, step.Actor))
	}

	p.isValid = !slices.ContainsFunc(p.needs, func(n need) bool { return s.valueFor(p, n.fact) != yes })
	p.isProvocation = p.isValid && s.provokes(p)
	return p
}

// deciderOf guesses which region decides a request, or returns "" if the request won't reach one.
func (s *sketch) deciderOf(step Step) string {
	home := s.homes[step.Actor]
	if home == "" || findVerb(step.Verb).by == byAdministrator {
		home = step.Region
	}
	standby := s.run.scenario.Standbys[home]
	switch {
	case s.reaches(step.Region, home):
		return home
	case s.reaches(step.Region, standby) && s.hasWaited:
		return standby
	}
	return ""
}

// reaches reports whether two regions are running, and are on the same side of all cuts.
func (s *sketch) reaches(a, b string) bool {
	hasBoth := func(side []string) bool { return slices.Contains(side, a) && slices.Contains(side, b) }
	return !slices.Contains(s.stopped, a) && !slices.Contains(s.stopped, b) && slices.ContainsFunc(s.sides, hasBoth)
}

// adopt adds a plan that try has returned since the last change of the sketch.
func (s *sketch) adopt(p *plan) {
	if p.step.Actor == "" {
		s.adoptFault(p)
		return
	}

	s.run = p.after
	if !p.isValid {
		return
	}

	for _, other := range s.plans {
		if !s.hasSeen(p, other) {
			if other.undermines(p) {
				other.isContesting, p.isContested = true, true
			}
			if p.undermines(other) {
				p.isContesting, other.isContested = true, true
			}
		} else if other.isContested && other.index >= s.known && other.supports(p) {
			p.isContested = true
		}
	}

	s.plans = append(s.plans, p)
}

func (s *sketch) adoptFault(p *plan) {
	if len(s.sides) == 1 || p.step.Verb == "repair" {
		s.known = len(s.plans)
	}

	s.run = p.after
	switch p.step.Verb {
	case "repair":
		clear(s.run.faults.cuts)
		s.stopped, s.hasWaited = nil, false
	case "wait":
		d, _ := time.ParseDuration(p.step.Args[0]) // the drawer only writes valid durations
		s.hasWaited = s.hasWaited || d > config.Defaults().StandbyAfter
	case "stop", "lose", "crash":
		if region, _, isNode := strings.Cut(p.step.Args[0], "-"); !isNode || s.run.scenario.votersIn(region) == 1 {
			s.stopped = append(s.stopped, region)
		}
	}

	s.sides = s.run.faults.sides(s.run.scenario.Regions)
}

// hasSeen guesses whether the region of a plan knows of an earlier plan.
func (s *sketch) hasSeen(p, earlier *plan) bool {
	return earlier.index < s.known || earlier.region == p.region ||
		(p.index-earlier.index > inFlight && s.reaches(p.region, earlier.region))
}

// valueFor guesses the value that a fact has in the region of a plan.
func (s *sketch) valueFor(p *plan, f fact) string {
	for _, earlier := range slices.Backward(s.plans) {
		i := slices.IndexFunc(earlier.effects, func(e effect) bool { return e.fact == f })
		if isUndone := earlier.isContested && earlier.index < s.known; i >= 0 && !isUndone && s.hasSeen(p, earlier) {
			return earlier.effects[i].value
		}
	}
	return valueOf(f.kind.holdsAtFirst())
}

// setsNeedOf reports whether a plan assigns the given value to a right that another plan needs.
func (p *plan) setsNeedOf(other *plan, value string) bool {
	return slices.ContainsFunc(p.effects, func(e effect) bool {
		return e.value == value && slices.ContainsFunc(other.needs, func(n need) bool { return n.fact == e.fact })
	})
}

func (p *plan) undermines(other *plan) bool { return p.setsNeedOf(other, no) }
func (p *plan) supports(other *plan) bool   { return p.setsNeedOf(other, yes) }

// provokes reports whether a plan withdraws a right that its holder can go on using in a region that won't hear of it.
func (s *sketch) provokes(p *plan) bool {
	isUnaware := func(region string) bool { return s.reaches(region, region) && !s.reaches(region, p.region) }
	return slices.ContainsFunc(p.effects, func(e effect) bool {
		home := s.homes[cmp.Or(s.run.devices[e.fact.name].user, e.fact.name)]
		standby := s.run.scenario.Standbys[home]
		isServed := isUnaware(home) || (s.hasWaited && isUnaware(standby) && !s.reaches(home, standby))
		return e.fact.kind.isRight() && e.value == no && isServed && s.valueFor(p, e.fact) == yes
	})
}

// empowers reports whether a plan grants a new right to a user who can use it at once.
func (s *sketch) empowers(p *plan) bool {
	return slices.ContainsFunc(p.effects, func(e effect) bool {
		return e.fact.kind.isRight() && e.value == yes && s.reaches(p.region, s.homes[e.fact.name]) &&
			s.valueFor(p, e.fact) == no
	})
}
