package simulation

import (
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Each "settle" checks that the replicas have every acknowledged message. This file adds that each connected member has
// received all that their replica has, as frames, and on a connection that ended only when a step gave it a reason to.

// maxLatency returns how long an event may take without a fault. Most cross one link, and perhaps a relay, but one that
// follows a join may wait for the round trips that start a replica.
func (s *Scenario) maxLatency() time.Duration { return 10*s.Delay + 500*time.Millisecond }

// isFault reports whether a step may delay messages or end anybody's connection. The database's faults must do neither,
// but a wrong URL takes a restart.
func (d *decision) isFault() bool {
	topics := []topic{topicNetwork, topicBandwidth, topicRestarts, topicClocks, topicHomes, topicRecovery}
	return d.rearranges() || slices.Contains(topics, d.topic) || d.step.Verb == "wrong-database"
}

// rearranges reports whether a step may change which regions serve users, or what those regions have.
func (d *decision) rearranges() bool {
	if d.step.Verb == "lose" || d.step.Verb == "backup" {
		return false // they stop nodes at most
	}
	return slices.Contains([]topic{topicHomes, topicTravel, topicRecovery, topicSequels}, d.topic)
}

// signsOut reports whether a step may end a user's connections on purpose.
func (d *decision) signsOut(user string) bool {
	return (d.topic == topicAccounts || d.topic == topicDevices) && slices.Contains(d.step.Args, user)
}

// unsettled returns the steps since the regions last settled, including the current one.
func (r *run) unsettled() []*decision {
	return append(slices.Clone(r.decisions[r.lastSettled(never)+1:]), r.current)
}

// checkLive checks that the members who are connected have received all events of their region's replica, and
// that former members know of their removal.
func (a *audit) checkLive(c *copies) {
	for _, replica := range c.replicas {
		for _, s := range a.sessions {
			a.violations = append(a.violations, s.checkReceived(c.name, replica)...)
			a.violations = append(a.violations, s.checkToldOfReads(c.name, replica)...)
		}
	}
	for _, s := range a.sessions {
		a.violations = append(a.violations, s.checkToldOfRemoval(c)...)
	}
}

// checkToldOfRemoval returns a violation if the session still lists a room that, in its region, the user has left.
// During an outage, the leave may wait behind events that are out of reach.
func (s *session) checkToldOfRemoval(c *copies) []Violation {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current == nil || !s.current.isListed[c.id] || s.run.hasOutage() {
		return nil
	}

	if home := c.in(s.current.home); home == nil || !home.hasLeftAfter(s.Name, event.Stamp{}) {
		return nil
	}
	return []Violation{s.violation(deliveredLive, "silent removal", "was never told of leaving %s", c.name)}
}

// checkToldOfReads returns a violation if the session doesn't know of a post that its user has marked as read, on any
// device. A full send queue holds such marks back.
func (s *session) checkToldOfReads(name string, replica *stored) []Violation {
	s.mu.Lock()
	defer s.mu.Unlock()
	marks := replica.snapshot.GetReadMarks()
	i := slices.IndexFunc(marks, func(m *logpb.ReadMark) bool { return m.GetUser() == s.Name })
	if i < 0 || s.current == nil || s.current.home != replica.region || !replica.hasMember(s.Name) {
		return nil
	}

	stored, told := logpb.ToCursor(marks[i].GetUpto()), s.current.read[replica.ID]
	for _, p := range s.run.postsIn(name) {
		isMarked := stored.Covers(p.cursor()) && s.run.mayHaveBeen(yes, p.fact(hasRead, s.Name))
		if isMarked && !told.Covers(p.cursor()) {
			v := s.violation(deliveredLive, "no read mark", "has read %q in %s, want %q", told, name, stored)
			return []Violation{v}
		}
	}
	return nil
}

// checkReceived returns a violation if a replica's region serves the session as a member, and has events that the
// session lacks. Only those behind a gap may come from the history.
func (s *session) checkReceived(name string, replica *stored) []Violation {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current == nil || s.current.home != replica.region || !replica.hasMember(s.Name) {
		return nil
	}

	live := s.current.live[replica.ID]
	for _, e := range replica.events {
		if e.Seq > live.Get(e.Origin) {
			missed := describeEvents([]*event.Event{e})
			v := s.violation(deliveredLive, "no frame", "is at %q in %s, without %.80q", live, name, missed)
			return []Violation{v}
		}
	}

	// During an outage, the client may be waiting for history that is out of reach.
	if handled := s.Cursors()[replica.ID]; !handled.Covers(live) && !s.run.hasOutage() {
		v := s.violation(deliveredLive, "client is stuck", "is at %q in %s, want %q", handled, name, live)
		return []Violation{v}
	}

	s.run.noteIf(s.current == s.settled && len(s.current.latest) > 0, stakeLive)
	return nil
}

// checkConnectionsLasted reports the connections that have ended for no reason since the regions last settled.
func (r *run) checkConnectionsLasted() {
	steps := r.unsettled()
	if slices.ContainsFunc(steps, (*decision).isFault) {
		return
	}

	// The effects of some faults outlast a settle. Minutes later, a relay leaves its detour, and a client that took an
	// event stream after a slow handshake returns to a WebSocket.
	hadFault := slices.ContainsFunc(r.decisions, (*decision).isFault)
	for _, s := range r.sessions {
		if s.settled == nil || s.settled == s.connection() || r.maySignOut(s.Name) {
			continue
		}
		isRelayed := s.settled.home != s.entry
		if isExplained := hadFault && (isRelayed || s.settled.hasLeftStream); !isExplained {
			r.report(s.violation(deliveredLive, "needless reconnect", "was disconnected: %s", s.settled.end))
		}
	}
}

// maySignOut reports whether a step since the regions last settled may have ended a user's connections on purpose.
func (r *run) maySignOut(user string) bool {
	return slices.ContainsFunc(r.unsettled(), func(d *decision) bool { return d.signsOut(user) })
}

// settleSessions records the connections that must last, and that must get their events in time, until the next fault.
func (r *run) settleSessions() {
	for _, s := range r.sessions {
		s.mu.Lock()
		s.settled = s.current
		if s.current != nil && !r.current.isFault() && !r.faults.hasSteppedClock { // events are timed by their stamps
			s.current.calmSince = time.Now()
		}
		s.mu.Unlock()
	}
}

// prepareSessions updates what the sessions may expect, before the current step runs.
func (r *run) prepareSessions() {
	r.noteOutages()
	if r.current.endsStalls() {
		r.resumeAll()
	}

	for _, s := range r.sessions {
		s.mu.Lock()
		if s.current != nil && r.current.isFault() {
			s.current.calmSince = time.Time{}
		}
		switch {
		case r.current.rearranges():
			s.owed = nil
		case r.isFailedOverLocked(s):
			s.owed = ownEvents(s.entry, s.current.live)
		}
		s.mu.Unlock()
	}
}

// noticeTime is how long a standby may take to notice that the region it protects doesn't respond.
const noticeTime = 5 * time.Second

// noteOutages records since when each region has been out of its standby's reach.
func (r *run) noteOutages() {
	sides := r.faults.sides(r.scenario.Regions)
	for home, standby := range r.standbys {
		hasBoth := func(side []string) bool { return slices.Contains(side, home) && slices.Contains(side, standby) }
		if r.world.Region(home).IsRunning() && slices.ContainsFunc(sides, hasBoth) {
			delete(r.faults.lostSince, home)
		} else if r.faults.lostSince[home].IsZero() {
			r.faults.lostSince[home] = time.Now()
		}
	}
}

// isFailedOverLocked reports whether the region that a session connects to has taken its user over by itself, and knows
// that their home is still out of reach. Other sessions may reach that home before it has caught up.
func (r *run) isFailedOverLocked(s *session) bool {
	home := r.firstHome(s.Name)
	if s.current == nil || s.current.home != s.entry || r.standbys[home] != s.entry {
		return false
	}

	since := r.faults.lostSince[home]
	mayHaveMoved := len(r.declared(homeRegion, s.Name)) > 0
	isByOperator := r.faults.held[home] || r.faults.drained[home]
	return !since.IsZero() && time.Since(since) >= noticeTime && !isByOperator && !mayHaveMoved
}

// ownEvents returns the parts of cursors that a region has written.
func ownEvents(region string, cursors map[event.Conv]event.Cursor) map[event.Conv]event.Cursor {
	own := make(map[event.Conv]event.Cursor)
	for conv, cursor := range cursors {
		for _, p := range cursor {
			if event.RegionOf(p.Origin) == region {
				own[conv] = own[conv].With(p.Origin, p.Seq)
			}
		}
	}
	return own
}
