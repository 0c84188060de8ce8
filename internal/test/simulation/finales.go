package simulation

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// Some promises are at stake only after several particular steps about one user, which random drawing hardly ever lines
// up. A finale has a member of a new room use every feature, and then does something drastic to them or their home.

// finales add their steps for a member of a room, and report whether the scenario's world allows them.
var finales = []func(d *drawer, room *drawnConv, user string) bool{
	(*drawer).eraseMember,
	(*drawer).destroyHome,
	(*drawer).returnSlowly,
}

// drawFinale ends some scenarios with a finale. The others end with crashes, if they have three voters. It has its own
// random source.
func (d *drawer) drawFinale(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 7))                         //nolint:gosec // as in Draw
	hasVotersEverywhere := len(d.s.ThreeVoters) == len(d.s.Regions) // such worlds are rare
	isDrastic := !hasVotersEverywhere && d.chance(35)
	if !isDrastic && d.s.ThreeVoters == nil {
		return
	}

	d.add("check")
	room := d.openRoom(func(s *stepDraft) bool {
		hasVoters := d.s.votersIn(d.homes[s.Actor]) > 1
		return !slices.Contains(s.Args, "pinned") && (isDrastic || hasVoters)
	})
	if room == nil {
		return
	}
	user := room.owners[0]
	if !isDrastic {
		d.crashEachNode(room, user)
		return
	}

	d.useEveryFeature(room, user)
	for _, i := range d.rand.Perm(len(finales)) {
		if finales[i](d, room, user) {
			break
		}
	}
	d.add("settle")
}

// useEveryFeature adds each request with which a user stores a message or something personal. The other members then
// build on the user's messages.
func (d *drawer) useEveryFeature(room *drawnConv, user string) {
	sharesHome := func(other string) bool { return d.homes[other] == d.homes[user] }
	isWanted := func(s *stepDraft) bool {
		spansRegions := !slices.ContainsFunc(s.Args, sharesHome) // so that the data outlasts the user's home
		isGroup := s.conv.isDirect && len(s.conv.members) > 2    // which has no blocks or calls
		return s.Actor == user && s.isAbout(room) && !s.plan.retracts && spansRegions && !isGroup
	}
	for _, v := range verbs {
		if v.topic == topicMessages || v.topic == topicPersonal || v.name == "topic" {
			d.addIf(v.name, isWanted)
		}
	}

	for _, v := range verbs {
		if v.topic == topicMessages {
			d.addIf(v.name, func(s *stepDraft) bool { return s.Actor != user && s.author == user && s.conv == room })
		}
	}
	d.add("settle")
}

// eraseMember erases a user, and then lets them back in to see what is left.
func (d *drawer) eraseMember(_ *drawnConv, user string) bool {
	region := oneOf(d, d.s.Regions...)
	d.adopt(d.draftOf(Step{Actor: operator, Region: region, Verb: "erase", Args: []string{user}}))
	d.add("settle")
	d.adopt(d.draftOf(Step{Actor: operator, Region: region, Verb: "reactivate", Args: []string{user}}))
	return true
}

// destroyHome recovers a user's home with nothing of its own, not even files.
func (d *drawer) destroyHome(_ *drawnConv, user string) bool {
	d.addFault("recover", d.homes[user], "without-files")
	return true
}

// returnSlowly brings a user's home back behind a narrow link, after its standby has built up a backlog.
func (d *drawer) returnSlowly(room *drawnConv, user string) bool {
	home := d.homes[user]
	standby := d.s.Standbys[home]
	if standby == "" {
		return false
	}

	d.addFault("lose", home)
	d.addFault("narrow", home, "64")
	d.addFault("wait", "12s")
	for range 6 {
		d.adopt(d.draftOf(Step{Actor: user, Region: standby, Verb: "say", Args: []string{room.name, d.newName("m")}}))
	}
	d.addFault("restart", home)
	d.add("repair")
	d.broken = nil
	return true
}

// crashEachNode crashes the nodes of a user's home in turn while the members chat, so that some connection outlasts a
// change of the room's leader. It goes backward, because the clients of a crashed node move to the next one.
func (d *drawer) crashEachNode(room *drawnConv, user string) {
	for _, node := range slices.Backward(d.s.nodes()) {
		if !strings.HasPrefix(node, d.homes[user]+"-") {
			continue
		}
		d.addFault("crash", node)
		for _, member := range slices.Backward(room.members) {
			d.addRequest(member, "say", room.name, d.newName("m"))
		}
		d.add("check")
		d.add("repair")
		d.add("settle")
	}
	d.broken = nil
}
