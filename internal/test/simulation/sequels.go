package simulation

import (
	"math/rand/v2"
	"slices"
)

// A feature's data is often lost or left behind when it is copied, long after the request that stored it. So most
// scenarios end with a room in which many features have stored something, and then with sequels: steps that copy or
// rebuild that room and its members' data. Afterthoughts come last: requests that change or retract the copied data.

// sequels add their steps for a room, and report whether they have found anything to do. Cheap sequels are listed
// several times, so that they are drawn more often.
var sequels = []func(*drawer, *drawnConv) bool{
	(*drawer).startReplica, (*drawer).startReplica, (*drawer).startReplica,
	(*drawer).endReplica, (*drawer).endReplica, (*drawer).endReplica,
	(*drawer).moveMember, (*drawer).moveMember,
	(*drawer).recoverHome, (*drawer).recoverHome,
	(*drawer).failOver,
	(*drawer).passDays,
}

// isRetraction reports whether an effect ends or deletes something.
func (e effect) isRetraction() bool {
	closesRoom := e.fact.kind == isArchived || e.fact.kind == isAnnouncement
	return e.value == no || e.value == postEmpty || closesRoom
}

func (d *drawer) drawSequels() {
	if !d.chance(60) {
		return
	}

	d.add("settle")
	room := d.furnishRoom(func(*stepDraft) bool { return true })
	if room == nil {
		return
	}

	for range oneOf(d, 1, 1, 2) {
		for _, i := range d.rand.Perm(len(sequels)) {
			if sequels[i](d, room) {
				break
			}
		}
		d.add("settle")
	}

	d.add("check")
	d.addAfterthoughts(room)
	d.renewBot()
}

// drawPinnedRoom furnishes a pinned room in most scenarios with a zone, because each feature has its own way to leak
// data from the zone. It has its own random source.
func (d *drawer) drawPinnedRoom(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 5)) //nolint:gosec // as in Draw
	if len(d.s.Zone) == 0 || !d.chance(80) {
		return
	}
	d.add("check")
	d.furnishRoom(func(s *stepDraft) bool {
		return slices.Contains(s.Args, "pinned") && slices.Contains(d.s.Zone, d.homes[s.Actor])
	})
}

// renewBot suspends a bot by revoking its creator's tokens, and lets the creator renew it. Random drawing hardly ever
// produces all three steps: creation, revocation and renewal.
func (d *drawer) renewBot() {
	i := slices.IndexFunc(d.s.Steps, func(s Step) bool { return s.Verb == "bot" && s.Args[0] == "on" })
	if i < 0 {
		return
	}
	creator := d.s.Steps[i].Actor
	d.adopt(d.draftOf(Step{Actor: operator, Region: d.homes[creator], Verb: "revoke", Args: []string{creator}}))
	d.addFault("wait", "1s")
	d.addRequest(creator, "renew-bot")
}

// anyRequests returns the requests that need no special setting, each repeated according to its weight.
func anyRequests() (names []string) {
	for _, v := range verbs {
		if v.by != byNobody && v.topic != topicHomes && v.topic != topicNames {
			names = append(names, slices.Repeat([]string{v.name}, v.weight)...)
		}
	}
	return names
}

// isAbout reports whether a step is about the given room, or about no room at all.
func (s *stepDraft) isAbout(room *drawnConv) bool {
	return s.conv == room || s.conv.name == "" || s.conv.isDirect
}

// openRoom creates a room with two members and a message. It returns nil if nobody can create the wanted room.
func (d *drawer) openRoom(isWanted func(creation *stepDraft) bool) *drawnConv {
	created := d.addIf("create", isWanted)
	if created == nil {
		return nil
	}

	d.isCasting, d.episode = true, nil
	d.add("add")
	d.add("say")
	d.isCasting = false
	d.add("settle")
	return created.conv
}

// furnishRoom creates a room and furnishes it. It returns nil if nobody can create the wanted room.
func (d *drawer) furnishRoom(isWanted func(creation *stepDraft) bool) *drawnConv {
	room := d.openRoom(isWanted)
	if room != nil {
		d.furnish(func(s *stepDraft) bool { return s.isAbout(room) })
	}
	return room
}

// furnish adds most of the requests that store something, among those that meet a condition. The verb tables list each
// verb after the verbs that it builds on.
func (d *drawer) furnish(meets func(*stepDraft) bool) {
	stores := func(s *stepDraft) bool { return meets(s) && !s.plan.retracts }
	for _, name := range slices.Compact(anyRequests()) {
		if d.chance(chanceToFurnish(name)) {
			d.addIf(name, stores)
		}
	}
	d.add("settle")
}

// chanceToFurnish returns the percentage of furnished rooms that get a request.
func chanceToFurnish(name string) int {
	switch name {
	case "add", "accept", "join": // these could give every region a replica
		return 20
	case "register": // hashing passwords is slow, and the other requests of an account follow
		return 30
	}
	return 65
}

// addAfterthoughts adds some requests of any kind. It repeats half of them, since a second change has to merge with the
// first.
func (d *drawer) addAfterthoughts(room *drawnConv) {
	for range 6 + d.rand.IntN(10) {
		s := d.addIf(oneOf(d, anyRequests()...), func(s *stepDraft) bool { return s.isAbout(room) })
		if s == nil || !d.chance(50) {
			continue
		}
		if again := d.draftOf(s.Step); again.plan.isValid {
			d.addFault("wait", "1s")
			d.adopt(d.draftOf(s.Step))
		}
	}
}

// membersOf guesses who is in a room now.
func (d *drawer) membersOf(room *drawnConv) []string {
	now := &plan{index: len(d.sketch.plans)}
	return slices.DeleteFunc(slices.Clone(d.users), func(user string) bool {
		return d.sketch.valueFor(now, member(room.name, user)) != yes
	})
}

// regionsWithout guesses which regions have no replica of a room.
func (d *drawer) regionsWithout(room *drawnConv) []string {
	return slices.DeleteFunc(slices.Clone(d.s.Regions), func(region string) bool {
		return slices.ContainsFunc(d.membersOf(room), func(user string) bool {
			return d.homes[user] == region || d.s.Standbys[d.homes[user]] == region
		})
	})
}

// addRequest adds a given request, which its actor sends to their home.
func (d *drawer) addRequest(actor, name string, args ...string) {
	d.adopt(d.draftOf(Step{Actor: actor, Region: d.homes[actor], Verb: name, Args: args}))
}

// startReplica adds a new user whose home has no replica of the room.
func (d *drawer) startReplica(room *drawnConv) bool {
	region, host := oneOf(d, d.regionsWithout(room)...), oneOf(d, d.membersOf(room)...)
	if region == "" || host == "" {
		return false
	}
	d.addGuest(room, host, region)
	return true
}

// addGuest lets a host add a new user, whose home is the given region.
func (d *drawer) addGuest(room *drawnConv, host, region string) {
	guest := d.newName("newcomer")
	d.adopt(d.draftOf(Step{Actor: guest, Region: region, Verb: "arrive"}))
	d.addRequest(host, "add", room.name, guest)
	room.members = append(room.members, guest)
}

// endReplica lets the members of one region leave, and the others then retract something.
func (d *drawer) endReplica(room *drawnConv) bool {
	members := d.membersOf(room)
	region := d.homes[oneOf(d, members...)]
	if !slices.ContainsFunc(members, func(user string) bool { return d.homes[user] != region }) {
		return false
	}

	for _, user := range members {
		if d.homes[user] == region {
			d.addRequest(user, "leave", room.name)
		}
	}
	d.add("settle")

	for _, name := range slices.Compact(anyRequests()) {
		if findVerb(name).topic == topicMessages || d.chance(5) {
			d.addIf(name, func(s *stepDraft) bool { return s.conv == room && s.plan.retracts })
		}
	}
	return true
}

// moveMember moves a member, if possible to a region without a replica.
func (d *drawer) moveMember(room *drawnConv) bool {
	user, to := oneOf(d, d.membersOf(room)...), oneOf(d, d.regionsWithout(room)...)
	if to == "" {
		to = oneOf(d, d.s.Regions...)
	}
	if user == "" || to == d.homes[user] {
		return false
	}
	d.adopt(d.draftOf(Step{Actor: operator, Region: d.homes[user], Verb: "move", Args: []string{user, to}}))
	d.homes[user] = to
	return true
}

// recoverHome destroys the disks of a member's home. Its backup is missing, outdated or current.
func (d *drawer) recoverHome(room *drawnConv) bool {
	home := d.homes[oneOf(d, d.membersOf(room)...)]
	if home == "" {
		return false
	}
	if d.chance(50) {
		d.addFault("backup", home)
		d.addAfterthoughts(room)
	}
	d.add("check") // before anything can be excused as lost
	d.addFault("recover", home, oneOf(d, "with-backup", "with-backup", "without-backup"))
	return true
}

// failOver has the standby of a member's home serve them for a while.
func (d *drawer) failOver(room *drawnConv) bool {
	home := d.homes[oneOf(d, d.membersOf(room)...)]
	if d.s.Standbys[home] == "" {
		return false
	}
	d.addFault("lose", home)
	d.addFault("wait", "1s")
	d.sketch.hasWaited = true // the "lose" step waits for the standby
	d.addAfterthoughts(room)
	d.add("repair")
	d.broken = nil
	return true
}

// passDays cuts a member's home off for over a week, sometimes with a retention period for the room.
func (d *drawer) passDays(room *drawnConv) bool {
	home := d.homes[oneOf(d, d.membersOf(room)...)]
	if home == "" {
		return false
	}
	if d.chance(50) {
		d.adopt(d.draftOf(Step{Actor: operator, Region: home, Verb: "retention", Args: []string{room.name, "on"}}))
		d.add("settle")
	}
	d.addFault("isolate", home)
	d.addAfterthoughts(room)
	d.addFault("days")
	d.add("repair")
	d.broken = nil
	return true
}
