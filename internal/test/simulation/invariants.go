package simulation

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// invariants contains a check for each invariant under "Regions" in docs/internals/architecture.md, in the same order.
var invariants = []struct {
	beginning string // how the invariant's text begins
	check     func(*audit, *copies)
}{
	{"A member's home has a replica", (*audit).checkReplicasExist},
	{"Replicated messages aren't authorized again", (*audit).checkReplicasAreCurrent},
	{"A backfilled replica has the same indexes", (*audit).checkDerivedState},
	{"The latest stamp wins", (*audit).checkLatestEvents},
	{"If several events have the same sender and idempotency key", (*audit).checkDuplicates},
	{"A region outside a pinned room's zone stores nothing", (*audit).checkOutsideZone},
	{"A region without members may have a stale copy", (*audit).checkStaleCopies},
	{"A region drops a replica only", (*audit).checkLastCopies},
	{"Deletions and leaves also reach former replicas", (*audit).checkFormerReplicas},
}

// audit is one check of the invariants.
type audit struct {
	*run

	ctx        context.Context
	authority  *authority
	tables     tables       // nil without a database
	seen       observations // with the regions' commit logs as witnesses
	violations []Violation
}

func (a *audit) breaks(promise Promise, what string, c *copies, region, detail string) {
	detail = strings.TrimSpace(fmt.Sprintf("%s in %s %s", c.name, region, detail))
	a.violations = append(a.violations, Violation{Promise: promise, Case: what, Detail: detail})
}

// checkReplicasExist checks that each member's home and standby have a replica, and that they have backfilled it.
func (a *audit) checkReplicasExist(c *copies) {
	for _, s := range c.replicas {
		for _, m := range s.members {
			for _, region := range []string{m.Home, a.standbys[m.Home]} {
				if region == "" || a.isRemoved(region) || !a.mayStore(region, c.conversation) {
					continue
				}

				there := c.in(region)
				switch {
				case there == nil || !there.NeedsReplica:
					a.breaks(storesAreRight, "no replica", c, region, "for "+m.User)
				case region != m.Home && len(there.HistoryStart) > 0:
					detail := fmt.Sprintf("for %s up to %s (backfill pending: %v)",
						m.User, there.HistoryStart, there.NeedsBackfill)
					a.breaks(storesAreRight, "a standby lacks history", c, region, detail)
				case len(there.HistoryStart) > 0 && !a.scenario.HasTightDisks:
					a.breaks(storesAreRight, "a home lacks history", c, region, "up to "+there.HistoryStart.String())
				case region != m.Home:
					isHome := func(other event.Member) bool { return other.Home == region }
					a.noteIf(!slices.ContainsFunc(s.members, isHome), stakeStandby)
				}
			}
		}
	}
}

// checkReplicasAreCurrent checks that each replica has all messages, whatever has become of their senders' rights. It
// also records the replica's other facts, which must be the ones that the valid decisions have set.
func (a *audit) checkReplicasAreCurrent(c *copies) {
	for _, s := range c.replicas {
		w := witness{name: "the log of " + s.region, all: a.seen}
		for _, p := range a.postsIn(c.name) {
			if p.isSafe() && !s.HistoryStart.Covers(p.cursor()) && !slices.ContainsFunc(s.events, p.isAt) {
				a.breaks(exactlyOnce, "not stored", c, s.region, fmt.Sprintf("lacks %q", p.step))
			}
			isAltered := func(e *event.Event) bool { return p.is(e) && !e.Stored && e.HasContent() && !p.matches(e) }
			if slices.ContainsFunc(s.events, isAltered) {
				a.breaks(exactlyOnce, "stored with other content", c, s.region, fmt.Sprintf("after %q", p.step))
			}
			if !a.mayLack(p) && len(p.repeats) == 0 { // otherwise only a replica with the message can tell
				w.sees(p.fact(isPinned, ""), valueOf(slices.Contains(s.pins, p.id)))
			}
		}

		for _, mark := range s.snapshot.GetReadMarks() {
			if a.isUser(mark.GetUser()) && s.hasMember(mark.GetUser()) {
				a.seesReadMark(w, c.name, mark.GetUser(), logpb.ToCursor(mark.GetUpto()))
			}
		}

		if c.isDirect {
			continue
		}
		roles := make(map[string]string)
		for _, m := range s.members {
			roles[m.User] = m.Role
		}

		a.seesMembers(w, c.name, roles)
		for _, u := range a.users {
			w.sees(unbanned(c.name, u.Name), valueOf(!s.isBanned(u.Name)))
		}
		w.seesSettings(c.name, s.Name, s.Settings.IsPublic(), s.Settings.IsArchived(), s.Settings.IsAnnouncement())
		w.sees(fact{kind: roomTopic, room: c.name}, s.Topic)
	}
}

// checkLatestEvents checks that the state of each complete replica is what its latest events say.
func (a *audit) checkLatestEvents(c *copies) {
	for _, s := range c.replicas {
		if !s.isComplete() {
			continue
		}

		isSuperseded := make(map[string]bool)
		for _, e := range slices.Backward(s.events) {
			for subject, holds := range s.claimsOf(e, len(a.recoveries) > 0) {
				if !holds && !isSuperseded[subject] {
					detail := fmt.Sprintf("contradicts %q about %s", describeEvents([]*event.Event{e}), subject)
					a.breaks(storesAreRight, "not as the latest "+e.Kind, c, s.region, detail)
				}
				isSuperseded[subject] = true
			}
		}
	}
}

// opposites lists the two values of each setting.
var opposites = [][2]string{
	{event.SettingPublic, event.SettingPrivate},
	{event.SettingAnnouncement, event.SettingDiscussion},
	{event.SettingArchived, event.SettingUnarchived},
	{event.SettingDefault, event.SettingOptional},
}

// claimsOf returns the subjects that an event changes. For each, it reports whether the copy agrees with the event.
// mayLackLeaves is for a room that may have been recovered from a former replica, which gets leaves without their
// events.
func (s *stored) claimsOf(e *event.Event, mayLackLeaves bool) map[string]bool {
	claims := make(map[string]bool)
	switch e.Kind {
	case event.KindRename:
		claims["the name"] = e.Stored || s.Name == e.Text
	case event.KindTopic:
		claims["the topic"] = e.Stored || s.Topic == e.Text
	case event.KindJoin, event.KindLeave:
		for _, m := range e.Members {
			agrees := s.hasMember(m.User) == (e.Kind == event.KindJoin)
			claims["the membership of "+m.User] = agrees || (mayLackLeaves && s.hasLeftAfter(m.User, e.Stamp))
			claims["the role of "+m.User] = true // inheriting ownership produces no event
		}
	case event.KindRole:
		for _, m := range e.Members {
			isOwner := func(x event.Member) bool { return x.User == m.User && x.Role == event.RoleOwner }
			claims["the role of "+m.User] = m.Role != event.RoleOwner || !s.hasMember(m.User) ||
				slices.ContainsFunc(s.members, isOwner)
		}
	case event.KindPin, event.KindUnpin:
		if id, err := event.ParseID(e.Text); err == nil && s.hasOnlyCopy(id) {
			claims["the pin of "+e.Text] = slices.Contains(s.pins, id) == (e.Kind == event.KindPin)
		}
	case event.KindSetting:
		if user, isBanned := event.ParseBan(e.Text); user != "" { // after an owner's unban, an admin's ban may remain
			claims["the ban of "+user] = s.isBanned(user) == isBanned || (!isBanned && e.From != event.Administrator)
		}
		for _, pair := range opposites {
			if slices.Contains(pair[:], e.Text) {
				claims["the setting "+pair[0]] = s.Settings.Has(pair[0]) == (e.Text == pair[0])
			}
		}
	}
	return claims
}

// hasOnlyCopy reports whether a message is there with its content, and without duplicates.
func (s *stored) hasOnlyCopy(id event.ID) bool {
	isIntact := func(e *event.Event) bool { return e.ID() == id && e.Kind == event.KindMessage && !e.IsDeleted() }
	isDuplicate := func(e *event.Event) bool { return e.Kind == event.KindDup && e.Ref == id }
	return slices.ContainsFunc(s.events, isIntact) && !slices.ContainsFunc(s.events, isDuplicate)
}

// checkDuplicates checks that only the first event with a key stands, and that its thread contains the duplicates'
// edits and replies.
func (a *audit) checkDuplicates(c *copies) {
	for _, s := range c.replicas {
		firsts := make(map[[2]string]*event.Event)
		for _, e := range s.events {
			key := [2]string{e.From, e.Key}
			first := firsts[key]
			switch {
			case e.Kind == event.KindDelete: // a repeated deletion doesn't become a dup
			case first == nil && e.Kind == event.KindDup && s.isComplete():
				a.breaks(exactlyOnce, "the first copy is a dup", c, s.region, "for "+e.Key)
			case first == nil:
				firsts[key] = e
			case e.Kind != event.KindDup || e.HasContent():
				a.breaks(exactlyOnce, "a second copy is stored", c, s.region, "for "+e.Key)
			case first.Kind == event.KindMessage && first.Ref.IsZero():
				a.checkMovedReplies(c, s, first, e)
			}
		}
	}
}

func (a *audit) checkMovedReplies(c *copies, s *stored, first, duplicate *event.Event) {
	sh := a.world.Region(s.region).Node().Region().ShardOf(c.id)
	thread, err := sh.Page(a.ctx, c.id, state.Query{Thread: first.ID(), Limit: len(s.events)})
	for _, e := range s.events {
		isInThread := func(other *event.Event) bool { return other.ID() == e.ID() }
		mustMove := (e.Kind == event.KindMessage || e.Kind == event.KindEdit) && e.Root() == duplicate.ID()
		if mustMove && !e.IsDeleted() && (err != nil || !slices.ContainsFunc(thread.Events, isInThread)) {
			a.breaks(exactlyOnce, "an edit or a reply stays with a dup", c, s.region, "for "+e.Key)
		}
	}
}

// checkOutsideZone checks the commit logs. checkZone searches the disks.
func (a *audit) checkOutsideZone(c *copies) {
	for _, s := range c.all {
		if !a.mayStore(s.region, c.conversation) {
			a.breaks(staysInZone, "a copy is stored", c, s.region, "")
		}
	}
}

// checkStaleCopies checks that no copy has events that a replica lacks, as it would if a stale copy had reopened the
// room.
func (a *audit) checkStaleCopies(c *copies) {
	for _, replica := range c.replicas {
		for _, other := range c.all {
			if !other.Settings.IsDeleted() && !replica.Head.Covers(other.Head) && !a.onlyDemotes(other, replica.Head) {
				detail := fmt.Sprintf("is at %s, and %s at %s", replica.Head, other.region, other.Head)
				a.breaks(storesAreRight, "a replica is stale", c, replica.region, detail)
			}
		}
	}
}

// onlyDemotes reports whether a former replica's events beyond a cursor are all demotions. A region that is recovered
// from a backup can write a demotion for an owner whose ban it learns of, and it then has no member left to show it to.
func (a *audit) onlyDemotes(s *stored, known event.Cursor) bool {
	for _, e := range s.events {
		isDemotion := e.Kind == event.KindRole && strings.HasPrefix(e.Text, event.RoleMember)
		if isDemotion && e.Seq == known.Get(e.Origin)+1 {
			known = known.With(e.Origin, e.Seq)
		}
	}
	return len(a.recoveries) > 0 && !s.NeedsReplica && known.Covers(s.Head)
}

// checkFormerReplicas checks that no copy has content that is gone, or a member who has left.
func (a *audit) checkFormerReplicas(c *copies) {
	for _, s := range c.all {
		if c.isDeleted() && !s.Settings.IsDeleted() {
			a.breaks(deletedForGood, "a deleted room is stored", c, s.region, "")
		}

		for _, p := range a.postsIn(c.name) {
			if s.Settings.IsDeleted() && a.storesContent(s.region, p) {
				a.breaks(deletedForGood, "a deleted room has a message", c, s.region, fmt.Sprintf("has %q", p.step))
			}
			i := slices.IndexFunc(s.events, p.is)
			if mustBeGone, _ := a.isGone(p); mustBeGone && i >= 0 {
				a.noteIf(!s.NeedsReplica, stakeFormerReplica)
				if !s.events[i].IsDeleted() || s.events[i].HasContent() {
					a.breaks(deletedForGood, "stored", c, s.region, fmt.Sprintf("has %q", p.step))
				}
			}
		}

		for _, m := range s.members {
			if !s.NeedsReplica && s.isOpen() && a.hasLeft(c, m.User) {
				a.breaks(restrictionsWin, "a former replica misses a leave", c, s.region, "has "+m.User)
			}
		}
	}
}

// storesContent reports whether a region's commit log has a post's content, even if no page shows it.
func (a *audit) storesContent(region string, p *post) bool {
	e, err := a.world.Region(region).Node().Region().ShardOf(p.frame.Conv).Event(a.ctx, p.frame.Conv, p.id)
	return err == nil && e != nil && e.HasContent()
}

// hasLeft reports whether a user is certainly out of a conversation. An empty room has no replica that could tell.
func (a *audit) hasLeft(c *copies, user string) bool {
	if len(c.replicas) > 0 {
		return !c.replicas[0].hasMember(user)
	}
	v, isCertain := a.authority.expect(member(c.name, user), omniscient)
	return isCertain && v.value == no && v.because != nil
}
