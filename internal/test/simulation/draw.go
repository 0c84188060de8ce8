package simulation

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/knob"
)

// Draw returns the scenario of a seed. It depends on nothing else.
//
// A scenario has a few episodes. Each is a fault, some requests on all its sides, and a repair. Bugs are found where
// requests collide, so each scenario is narrow in its own way, as in Groce et al., "Swarm Testing": it has few users
// and rooms, a random subset of the requests and faults, some lowered limits, and its own preferences (see taste). Each
// request is the winner among several candidates, which mostly react to an earlier request: they are about the same
// room, user or key.
func Draw(seed uint64, hasDatabase bool) *Scenario {
	d := &drawer{rand: rand.New(rand.NewPCG(seed, 0))} //nolint:gosec // a seed must reproduce its scenario
	d.drawWorld()
	d.drawVoters(seed)
	d.s.Comment, d.s.HasDatabase = []string{fmt.Sprint("seed ", seed)}, hasDatabase
	d.sketch, d.taste = newSketch(d.s, d.homes), d.drawTaste()
	d.drawVerbs()

	if d.has("take-name") {
		d.addFault("registration-only", oneOf(d, "on", "on", "off"))
	}

	most := oneOf(d, 6, 9, 12, 20) // max requests after a fault; checks are most conclusive for short episodes
	for i := range 2 + d.rand.IntN(1+30/most) {
		if i == 0 || d.chance(80) {
			d.drawCast()
		}
		d.drawEpisode(most)
	}

	d.drawSequels()
	d.drawNarrowLinks(seed)
	d.drawPinnedRoom(seed)
	d.drawFinale(seed)
	d.drawLoneRoom(seed)
	d.drawDatabaseFaults(seed)
	d.drawEarlyChecks(seed)
	d.drawJourney(seed)
	d.drawRemoval(seed)
	d.drawTightDisks(seed)
	d.drawDownloads(seed)
	d.drawData(seed)
	d.drawStalls(seed)
	d.drawDatabaseLayout(seed)
	d.drawGrace(seed)
	d.drawDrains(seed)
	d.drawResetLinks(seed)
	return d.s
}

// drawTightDisks pauses the backfills of some scenarios. Otherwise they end so soon that few requests would find a
// partial replica.
func (d *drawer) drawTightDisks(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 40)) //nolint:gosec // as in Draw
	d.s.HasTightDisks = !d.s.HasDatabase && d.chance(40)
}

// drawer draws a scenario. It runs nothing, so it knows only which roles its steps have tried to give out, and what
// its sketch guesses.
type drawer struct {
	rand             *rand.Rand
	s                *Scenario
	sketch           *sketch
	taste            taste
	requests, faults []string // verb names, each repeated according to its weight

	homes    map[string]string // by user
	users    []string          // users with a token
	accounts []string          // users with a password
	admins   []string
	convs    []*drawnConv
	messages []named
	links    []named
	devices  []named
	episode  []Step   // the requests since the latest repair
	broken   []string // the regions that a fault has touched since the last repair
	// isCasting is set while the drawer sets up rooms and devices. It makes steps succeed: each targets the latest room
	// or device, and its actor is the creator.
	isCasting bool
}

// drawnConv is a conversation, with everyone who has ever had a role in it.
type drawnConv struct {
	name            string
	isDirect        bool
	members, owners []string
}

// named is a message, an invitation or a device, with the user who created it.
type named struct {
	name, by string
	conv     *drawnConv
}

func (d *drawer) chance(percent int) bool { return d.rand.IntN(100) < percent }

// oneOf returns a random element, or the zero value for an empty list.
func oneOf[T any](d *drawer, list ...T) (element T) {
	if len(list) == 0 {
		return element
	}
	return list[d.rand.IntN(len(list))]
}

func (d *drawer) drawWorld() {
	d.s = &Scenario{
		Regions:  []string{"aa", "bb", "cc", "dd", "ee"}[:oneOf(d, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5)],
		Delay:    time.Duration(oneOf(d, 5, 20, 40, 120)) * time.Millisecond,
		Standbys: make(map[string]string),
		Limits:   make(map[string]int32),
	}
	if d.chance(6) { // three-voter regions cost several times as much to run
		d.s.Regions = d.s.Regions[:3]
		d.s.ThreeVoters = d.s.Regions
	}

	regions, withStandby := d.s.Regions, oneOf(d, 0, 40, 100, 100)
	for i, region := range regions {
		if d.chance(withStandby) {
			d.s.Standbys[region] = regions[(i+1+d.rand.IntN(len(regions)-1))%len(regions)]
		}
	}

	if d.chance(45) {
		d.s.Zone = regions[:2]
	}

	lowered := oneOf(d, 0, 30, 70)
	for _, name := range slices.Sorted(maps.Keys(knob.All)) {
		if name != queueLimit && d.chance(lowered) { // see drawStalls
			d.s.Limits[name] = oneOf[int32](d, 1, 2, 3, 8)
		}
	}

	d.homes = make(map[string]string)
	for i, name := range []string{"ann", "ben", "cid", "dan", "eve", "fay"}[:oneOf(d, 3, 4, 5, 5, 6)] {
		d.homes[name], d.users = regions[i%2], append(d.users, name)
		if i > 1 && d.chance(45) {
			d.homes[name] = oneOf(d, regions...)
		}
		d.s.Users = append(d.s.Users, User{Name: name, Home: d.homes[name]})
	}
}

// drawVoters raises the share of scenarios with three voters to a quarter. To save time, it gives them to only one
// region, in which users live. It has its own random source.
func (d *drawer) drawVoters(seed uint64) {
	own := &drawer{rand: rand.New(rand.NewPCG(seed, 11))} //nolint:gosec // as in Draw
	if d.s.ThreeVoters == nil && own.chance(20) {
		d.s.ThreeVoters = []string{oneOf(own, d.s.Users...).Home}
	}
}

// drawVerbs selects the scenario's requests and faults: some topics, and most of their verbs. Some scenarios have no
// faults, so that only the delay between regions makes their requests concurrent.
func (d *drawer) drawVerbs() {
	topics := d.some(2, topicMessages, topicMessages, topicPersonal, topicMembers, topicMembers,
		topicMembers, topicSettings, topicModeration, topicAccounts, topicDevices, topicHomes, topicNames)
	hasFaults := d.s.HasDatabase || d.chance(90)
	if hasFaults {
		topics = append(topics, d.some(1, topicNetwork, topicNetwork, topicNetwork, topicNetwork, topicNetwork,
			topicRestarts, topicClocks, topicRecovery)...)
	}

	for _, name := range append(d.verbsOf(append(topics, topicTalk)), "say") { // "say" needs only drawCast's setup
		if v := findVerb(name); v.by != byNobody || v.topic == topicNames {
			d.requests = append(d.requests, name)
		} else if hasFaults {
			d.faults = append(d.faults, name)
		}
	}

	if d.s.HasDatabase {
		d.faults = append(d.faults, "recover", "recover")
	}
}

// some returns at least n random topics, and usually not many more. Topics may repeat.
func (d *drawer) some(n int, from ...topic) (topics []topic) {
	for len(topics) < n || d.chance(35) {
		topics = append(topics, oneOf(d, from...))
	}
	return topics
}

// verbsOf returns most of the verbs of the given topics, each repeated according to its weight.
func (d *drawer) verbsOf(topics []topic) (names []string) {
	for _, v := range verbs {
		if slices.Contains(topics, v.topic) && d.chance(80) {
			names = append(names, slices.Repeat([]string{v.name}, v.weight)...)
		}
	}
	return names
}

// has reports whether a verb is among the scenario's requests.
func (d *drawer) has(verb string) bool { return slices.Contains(d.requests, verb) }

// needs reports whether one of the scenario's requests has the given kind of actor or argument.
func (d *drawer) needs(by actor, kind argument) bool {
	return slices.ContainsFunc(d.requests, func(name string) bool {
		return findVerb(name).by == by || slices.Contains(findVerb(name).args, kind)
	})
}

// drawCast creates the rooms, roles and other objects that the scenario's requests act on. Earlier episodes may have
// used up their rooms, roles and devices.
func (d *drawer) drawCast() {
	d.add("create")
	d.isCasting = true
	for range oneOf(d, 1, 1, 2, 2, 3) {
		d.add("add")
	}

	for range 2 {
		if d.needs(byOwner, argOwner) && d.chance(50) {
			d.add("make-owner")
		}
		if d.needs(byAdministrator, argAdmin) {
			d.add("promote")
		}
		if d.needs(byAuthor, argMessage) || d.has("move") {
			d.add("say")
		}
	}

	if d.has("accept") || d.has("uninvite") {
		d.add("invite")
	}
	if d.needs(byAccount, argDevice) {
		d.add("register")
		d.add("sign-in")
	}

	d.isCasting, d.episode = false, nil
	d.addRequests(0, 2)
	if d.chance(95) {
		d.add("settle")
	}
}

func (d *drawer) drawEpisode(most int) {
	for isFirst := true; isFirst || d.chance(15); isFirst = false {
		if len(d.faults) > 0 {
			d.add(oneOf(d, d.faults...))
			if d.s.Steps[len(d.s.Steps)-1].Verb != "interrupt" && d.chance(d.taste.waits) {
				d.add("wait")
			}
		}

		d.addRequests(most/2, most)
		d.addUnused()
		for range 2 { // people keep talking, which shows who receives what
			d.addOneOf("say")
		}
	}

	if len(d.faults) > 0 {
		d.add("repair")
	}
	d.broken, d.episode = nil, d.episode[max(0, len(d.episode)-2):]

	if d.chance(85) {
		d.add("settle")
	}
	d.addRequests(0, 2)
}

// candidates is how many requests are drafted for each one that is added.
const candidates = 40

func (d *drawer) addRequests(least, most int) {
	for range least + d.rand.IntN(most-least+1) {
		d.addOneOf(d.requests...)
	}
}

// addOneOf drafts candidate steps with the given verbs, and adds one of them at random, weighted by the scenario's
// taste.
func (d *drawer) addOneOf(names ...string) {
	var winner *stepDraft
	for total, drafted := 0.0, 0; drafted < candidates; {
		if s := d.draft(oneOf(d, names...)); s != nil {
			weight := d.taste.weigh(d.sketch, s.plan)
			total, drafted = total+weight, drafted+1
			if d.rand.Float64()*total <= weight {
				winner = s
			}
		}
	}
	d.adopt(winner)
	if d.chance(d.taste.retries) {
		d.addRetry(winner)
	}
}

// addRetry repeats a request through an entry point where it will be decided by a region that is cut off from the
// region that decided the first attempt. It adds nothing if there is no such entry point.
func (d *drawer) addRetry(first *stepDraft) {
	step := first.Step
	if i := slices.Index(findVerb(step.Verb).args, argNewMessage); i >= 0 {
		step.Verb, step.Args = "resend", step.Args[i:i+1]
	}
	if step.Actor == "" || !first.plan.isValid {
		return
	}
	for _, i := range d.rand.Perm(len(d.s.Regions)) {
		step.Region = d.s.Regions[i]
		if s := d.draftOf(step); s.plan.isValid && !d.sketch.reaches(s.plan.region, first.plan.region) {
			d.adopt(s)
			return
		}
	}
}

// addUnused adds about half of the scenario's requests that it has not drawn yet, since requests that collide with
// nothing are rarely chosen.
func (d *drawer) addUnused() {
	for _, name := range slices.Compact(slices.Clone(d.requests)) {
		if !d.s.has(name) && d.chance(50) {
			d.add(name)
		}
	}
}

// add adds a step with the given verb, if it finds a step that is likely to succeed.
func (d *drawer) add(name string) { d.addIf(name, func(*stepDraft) bool { return true }) }

// addIf is like add, but the step must also meet a condition. It returns the step, or nil.
func (d *drawer) addIf(name string, meets func(*stepDraft) bool) *stepDraft {
	for range candidates {
		if s := d.draft(name); s != nil && (s.Actor == "" || s.plan.isValid) && meets(s) {
			d.adopt(s)
			return s
		}
	}
	return nil
}

// addFault adds a given step that has no actor.
func (d *drawer) addFault(name string, args ...string) {
	d.adopt(d.draftOf(Step{Verb: name, Args: args}))
}

// draft returns a step with a verb, or nil if the scenario has nothing yet for one of its arguments.
func (d *drawer) draft(name string) *stepDraft {
	v := findVerb(name)
	s := &stepDraft{drawer: d, Step: Step{Verb: name}, conv: &drawnConv{}}
	if d.chance(75) {
		s.cause = oneOf(d, d.episode...)
	}

	for _, kind := range v.args {
		s.Args = append(s.Args, s.drawArgument(kind))
	}
	s.Actor = s.drawActor(v.by)
	if slices.Contains(s.Args, "") || (s.Actor == "" && v.by != byNobody) {
		return nil
	}

	if s.Actor != "" {
		s.Region = d.entryOf(s.Actor)
		if v.by == byAdministrator && d.chance(50) {
			s.Region = d.entryOf(operator) // any region accepts an administrator's commands
		}
	}

	s.plan = d.sketch.try(s.Step)
	return s
}

// draftOf returns the draft of a given step.
func (d *drawer) draftOf(step Step) *stepDraft {
	return &stepDraft{drawer: d, Step: step, conv: &drawnConv{}, plan: d.sketch.try(step)}
}

// adopt adds a step from a draft, which must have been made after the previous step was added.
func (d *drawer) adopt(s *stepDraft) {
	d.sketch.adopt(s.plan)
	s.remember(findVerb(s.Verb))
	d.s.Steps = append(d.s.Steps, s.Step)
}

// entryOf returns where an actor connects: usually at home, or else wherever their device finds a node.
func (d *drawer) entryOf(actor string) string {
	home := d.homes[actor]
	standby := d.s.Standbys[home]
	switch {
	case home == "" && d.isCasting && len(d.convs) > 0: // where faults are likely
		return d.homes[oneOf(d, d.convs[len(d.convs)-1].members...)]
	case home == "" && len(d.broken) > 0 && d.chance(40):
		return oneOf(d, d.broken...)
	case home == "" || d.chance(15):
		return oneOf(d, d.s.Regions...)
	case standby != "" && slices.Contains(d.broken, home) && d.chance(50):
		return standby
	}
	return home
}

// newName returns a name that no earlier step uses. All candidates for one step get the same name.
func (d *drawer) newName(prefix string) string { return fmt.Sprint(prefix, len(d.s.Steps)+1) }
