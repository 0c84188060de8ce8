package homes

import (
	"slices"
	"time"

	"github.com/parley-chat/parley/region/event"
)

// Responsibility says whether this region notifies the users of a home region.
type Responsibility int

const (
	// NotResponsible means that another region notifies the users.
	NotResponsible Responsibility = iota
	// MaybeResponsible means that another region may notify the users, and cannot be reached. This region notifies them
	// only of messages that the other region lacks: see IsOnlyHere.
	MaybeResponsible
	// Responsible means that this region notifies the users.
	Responsible
)

const (
	// maxAnswerAge is how recently a region must have answered to count as reachable, if one of the two regions is the
	// standby of the other. Such regions ask each other every second, and the rest every five.
	maxAnswerAge, maxOtherAnswerAge = 3 * time.Second, 10 * time.Second
	// lostAfter is how long a standby must be silent to count as lost, if the other regions do not reach it either.
	lostAfter = 20 * time.Second
	// maxMaybeResponsible is how long a region leaves notifications to its standby if no third region can tell whether
	// the standby is running.
	maxMaybeResponsible = 10 * time.Minute
)

// Responsibility returns whether this region notifies the users whose home region is home. At most one of the two
// regions that may serve the users is Responsible, unless they cannot tell for too long whether the other region is
// running.
func (fs *Failovers) Responsibility(home string) Responsibility {
	if home == fs.name {
		return fs.responsibilityForOwnUsers()
	}

	for _, f := range fs.Decisions() {
		switch {
		case f.GetRegion() != home || !f.GetActive():
		case f.GetHeld() || len(fs.peers.Names()) == 1 || fs.reachesAny(""):
			return Responsible
		default: // assume that this region is cut off, not that all others are lost
			return MaybeResponsible
		}
	}
	return NotResponsible
}

func (fs *Failovers) responsibilityForOwnUsers() Responsibility {
	if fs.peers.IsStandalone() || fs.standby.Name() == "" {
		return Responsible
	}

	standby := fs.peers.Info(fs.standby.Name())
	decision := fs.StandbyDecision()

	isReachable := fs.reaches(fs.standby.Name(), maxAnswerAge)
	switch {
	case isReachable && decision.GetActive():
		return NotResponsible
	case isReachable:
		return Responsible
	case decision.GetHeld() && !decision.GetActive(): // an operator has told the standby not to take over
		return Responsible
	}

	maxSilence := lostAfter
	switch isReached, hasTakenOver := fs.askForStandby(); {
	case hasTakenOver:
		return MaybeResponsible
	case len(fs.peers.Names()) > 1 && !fs.reachesAny(fs.standby.Name()): // this region is cut off
		return MaybeResponsible
	case isReached: // it may take over soon
		maxSilence = maxPending
	case len(fs.peers.Names()) == 1:
		maxSilence = maxMaybeResponsible
	}

	if time.Since(standby.AnsweredAt) < maxSilence {
		return MaybeResponsible
	}
	return Responsible
}

// askForStandby returns whether any other region reaches the standby of this one, and whether the standby has told it
// that it serves this region's users.
func (fs *Failovers) askForStandby() (isReached, hasTakenOver bool) {
	for _, name := range fs.peers.Names() {
		served, reached := fs.peers.Info(name).Reachable[fs.standby.Name()]
		if reached && fs.reaches(name, maxOtherAnswerAge) {
			isReached = true
			hasTakenOver = hasTakenOver || slices.Contains(served, fs.name)
		}
	}
	return isReached, hasTakenOver
}

// reaches reports whether a region has answered within a time.
func (fs *Failovers) reaches(name string, within time.Duration) bool {
	info := fs.peers.Info(name)
	return info.IsKnown && info.SilentSince.IsZero() && time.Since(info.AnsweredAt) < within
}

// reachesAny reports whether this region reaches any region other than except.
func (fs *Failovers) reachesAny(except string) bool {
	return slices.ContainsFunc(fs.peers.Names(), func(name string) bool {
		return name != except && fs.reaches(name, maxOtherAnswerAge)
	})
}

// ReachableRegions returns the regions that answer this one, each with the lost regions whose users it serves.
func (fs *Failovers) ReachableRegions() map[string][]string {
	reachable := make(map[string][]string)
	for _, name := range fs.peers.Names() {
		if !fs.reaches(name, maxOtherAnswerAge) {
			continue
		}

		reachable[name] = nil
		for _, f := range fs.peers.Info(name).Failovers {
			if f.GetActive() {
				reachable[name] = append(reachable[name], f.GetRegion())
			}
		}
	}
	return reachable
}

// IsOnlyHere reports whether the other region that may notify the users of home lacks a message, because it was written
// here after that region could last be reached.
func (fs *Failovers) IsOnlyHere(e *event.Event, home string) bool {
	if home == fs.name {
		home = fs.standby.Name()
	}
	return event.RegionOf(e.Origin) == fs.name && e.Stamp.TS >= fs.peers.Info(home).AnsweredAt.UnixMilli()
}
