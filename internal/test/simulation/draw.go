package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// Draw returns the scenario of a seed. It depends on nothing else.
//
// A scenario has a few episodes. Each is a fault, some requests on all its sides, and a repair. Faults are
// found where requests collide, so each scenario is narrow in its own way: it has few users and rooms, draws its verbs
// from a few topics, and most of its requests react to an earlier one: they are about the same room or user, and
// often come from the user whom that one was about.
func Draw(seed uint64, hasDatabase bool) *Scenario {
	d := &drawer{rand: rand.New(rand.NewPCG(seed, 0))} //nolint:gosec // a seed has to repeat its scenario
	d.drawWorld()
	d.s.Comment, d.s.HasDatabase = []string{fmt.Sprint("seed ", seed)}, hasDatabase
	d.requests = append(d.some(2, topicMessages, topicPersonal, topicMembers, topicSettings, topicModeration,
		topicAccounts, topicDevices, topicHomes), topicTalk)
	d.faults = d.some(1, topicNetwork, topicNetwork, topicNetwork, topicRestarts, topicClocks, topicRecovery)
	if seed%5 == 0 { // names have no bearing on the other topics
		d.requests = append(d.requests, topicNames, topicNames)
		d.s.Steps = append(d.s.Steps, Step{Verb: "registration-only", Args: []string{oneOf(d, "on", "on", "off")}})
	}
	if hasDatabase {
		d.faults = append(d.faults, topicRecovery)
	}
	for i := range 1 + d.rand.IntN(3) {
		if i == 0 || d.chance(70) {
			d.drawCast()
		}
		d.drawEpisode()
	}
	return d.s
}

// drawer draws a scenario. It runs nothing, so it knows only which roles its steps have tried to give out.
type drawer struct {
	rand             *rand.Rand
	s                *Scenario
	requests, faults []topic

	homes    map[string]string // by user
	users    []string          // with a token
	accounts []string          // with a password
	admins   []string
	convs    []*drawnConv
	messages []named
	links    []named
	devices  []named
	names    int      // counts the names that were given out
	episode  []Step   // the requests since the latest repair
	broken   []string // the regions that a fault has touched since the last repair
	// isCasting makes steps succeed: they are about the latest room or device, and by whoever has made it.
	isCasting bool
}

// drawnConv is a conversation, with everyone who has ever had a role in it.
type drawnConv struct {
	name            string
	isDirect        bool
	members, owners []string
}

// named is a message, an invitation or a device, with the user who has made it.
type named struct {
	name, by string
	conv     *drawnConv
}

func (d *drawer) chance(percent int) bool { return d.rand.IntN(100) < percent }

// oneOf returns a random element, or the zero value of an empty list.
func oneOf[T any](d *drawer, list ...T) (element T) {
	if len(list) == 0 {
		return element
	}
	return list[d.rand.IntN(len(list))]
}

// some returns at least n, and usually few, random topics. It may repeat one.
func (d *drawer) some(n int, from ...topic) (topics []topic) {
	for len(topics) < n || d.chance(35) {
		topics = append(topics, oneOf(d, from...))
	}
	return topics
}

func (d *drawer) drawWorld() {
	d.s = &Scenario{
		Regions:  []string{"aa", "bb", "cc", "dd", "ee"}[:oneOf(d, 3, 3, 3, 3, 4, 4, 5)],
		Voters:   1,
		Delay:    time.Duration(oneOf(d, 5, 20, 40, 120)) * time.Millisecond,
		Standbys: make(map[string]string),
	}
	if d.chance(8) { // they cost several times as much
		d.s.Regions, d.s.Voters = d.s.Regions[:3], 3
	}
	regions := d.s.Regions
	for i, region := range regions {
		if d.chance(40) {
			d.s.Standbys[region] = regions[(i+1+d.rand.IntN(len(regions)-1))%len(regions)]
		}
	}
	if d.chance(30) {
		d.s.Zone = regions[:2]
	}
	d.homes = make(map[string]string)
	for i, name := range []string{"ann", "ben", "cid", "dan", "eve"}[:3+d.rand.IntN(3)] {
		d.homes[name], d.users = oneOf(d, regions[i%len(regions)], oneOf(d, regions...)), append(d.users, name)
		d.s.Users = append(d.s.Users, User{Name: name, Home: d.homes[name]})
	}
}

// drawCast creates what the scenario's topics need in order to have anything to do. Earlier episodes may have used up
// their rooms, roles and devices.
func (d *drawer) drawCast() {
	has := func(topics ...topic) bool {
		return slices.ContainsFunc(topics, func(t topic) bool { return slices.Contains(d.requests, t) })
	}
	d.add("create")
	d.isCasting = true
	for range 1 + d.rand.IntN(len(d.users)-1) {
		d.add("add")
	}
	for range 2 {
		if has(topicMembers, topicSettings, topicModeration) && d.chance(50) {
			d.add("make-owner")
		}
		if has(topicAccounts, topicModeration) {
			d.add("promote")
		}
		if has(topicMessages, topicPersonal, topicHomes) {
			d.add("say")
		}
	}
	if has(topicDevices) {
		d.add("register")
		d.add("sign-in")
	}
	d.isCasting, d.episode = false, nil
	d.addRequests(0, 3)
	if d.chance(90) {
		d.add("settle")
	}
}

func (d *drawer) drawEpisode() {
	for isFirst := true; isFirst || d.chance(25); isFirst = false {
		d.addFrom(d.faults)
		if d.s.Steps[len(d.s.Steps)-1].Verb != "interrupt" && d.chance(40) {
			d.add("wait")
		}
		d.addRequests(5, 20)
	}
	d.add("repair")
	d.broken, d.episode = nil, d.episode[max(0, len(d.episode)-2):]
	if d.chance(75) {
		d.add("settle")
	}
	d.addRequests(0, 3)
}

func (d *drawer) addRequests(least, most int) {
	for range least + d.rand.IntN(most-least+1) {
		d.addFrom(d.requests)
	}
}

// addFrom adds a step with a verb of the topics.
func (d *drawer) addFrom(topics []topic) {
	var weighted []string
	for _, v := range verbs {
		if slices.Contains(topics, v.topic) {
			weighted = append(weighted, slices.Repeat([]string{v.name}, v.weight)...)
		}
	}
	for !d.add(oneOf(d, weighted...)) {
	}
}

// add adds a step with a verb, unless the scenario has nothing yet for one of its arguments.
func (d *drawer) add(name string) bool {
	v := findVerb(name)
	s := stepDraft{drawer: d, Step: Step{Verb: name}, conv: &drawnConv{}}
	if d.chance(75) {
		s.cause = oneOf(d, d.episode...)
	}
	for _, kind := range v.args {
		s.Args = append(s.Args, s.drawArgument(kind))
	}
	if s.Actor = s.drawActor(v.by); slices.Contains(s.Args, "") || s.Actor == "" && v.by != byNobody {
		return false
	}
	if s.Actor != "" {
		s.Region = d.entryOf(s.Actor)
	}
	s.remember(v)
	d.s.Steps = append(d.s.Steps, s.Step)
	return true
}

// entryOf returns where an actor connects: usually at home, or else wherever their device finds a node.
func (d *drawer) entryOf(actor string) string {
	home := d.homes[actor]
	standby := d.s.Standbys[home]
	switch {
	case home == "" && len(d.broken) > 0 && d.chance(30):
		return oneOf(d, d.broken...)
	case home == "" || d.chance(15):
		return oneOf(d, d.s.Regions...)
	case standby != "" && slices.Contains(d.broken, home) && d.chance(50):
		return standby
	}
	return home
}

func (d *drawer) newName(prefix string) string {
	d.names++
	return fmt.Sprint(prefix, d.names)
}
