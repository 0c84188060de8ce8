package simulation

import (
	"math"
	"slices"
)

// never is the end time of a decision that may still take effect.
const never = math.MaxInt

// outcome is what the actor of a request knows about it.
type outcome int

const (
	unknown outcome = iota // it may have taken effect, or still may
	acknowledged
	refused
)

// String returns the outcome for a log.
func (o outcome) String() string { return [...]string{"unknown", "acknowledged", "refused"}[o] }

// scope says which regions store a decision.
type scope int

const (
	atHome     scope = iota // the regions that serve a user
	inRoom                  // the regions with a replica of the room
	everywhere              // all regions
)

// decision is a request that was sent, and what it means. Times are the indexes of steps.
type decision struct {
	step       Step
	topic      topic // of its verb
	start, end int
	outcome    outcome
	servedBy   string // the region that made the decision, if the actor knows it
	scope      scope
	room       string // if its scope is inRoom
	content    string // text that it adds to the room, and that only its retries share; may be ""
	effects    []effect
	needs      []need
	// isOnRecord is set for an erasure that some regions had yet to finish.
	isOnRecord bool
	// isAtRisk is set if a disk was destroyed that may have had the only copy.
	isAtRisk bool
	// marksAtRisk names the users whose thread marks from this decision may have been only on a destroyed disk.
	marksAtRisk []string
	// roomsAtRisk names the conversations in which an erasure's deletions may have been only on a destroyed disk.
	roomsAtRisk []string
}

// isSafe reports whether the decision was acknowledged, and no destroyed disk excuses its loss.
func (d *decision) isSafe() bool { return d.outcome == acknowledged && !d.isAtRisk }

// history records what has happened in a run. It works out who could have known what from network connectivity alone,
// without asking the nodes. hasSeen and cannotHaveSeen are both conservative, so for many pairs of decisions neither is
// true.
type history struct {
	decisions []*decision
	// sides lists, for each step, the groups of regions that could reach each other, directly or not.
	sides [][][]string
	// settled lists the steps after which all regions had everything, in order.
	settled []int
	// recoveries lists the steps at which a region lost its disks.
	recoveries []int
}

// settledBefore returns the latest step, earlier than the given step, after which all regions had everything. It
// returns -1 if there is none, or if a region lost its disks between then and upto.
func (h *history) settledBefore(step, upto int) int {
	settled := h.lastSettled(step)
	if h.hasRecovery(settled, upto) {
		return -1
	}
	return settled
}

// lastSettled is like settledBefore, but ignores what regions have lost since.
func (h *history) lastSettled(step int) int {
	i, _ := slices.BinarySearch(h.settled, step)
	if i == 0 {
		return -1
	}
	return h.settled[i-1]
}

// hasRecovery reports whether a region lost its disks at a step in the range (from, upto].
func (h *history) hasRecovery(from, upto int) bool {
	return slices.ContainsFunc(h.recoveries, func(step int) bool { return from < step && step <= upto })
}

// hasSeen reports whether the region that made decision b certainly knew of decision a at that time.
func (h *history) hasSeen(b, a *decision) bool {
	if a.end <= h.settledBefore(b.start, b.end) {
		return true
	}
	isSameRoom := a.scope == inRoom && a.room == b.room
	isSameUser := a.scope == atHome && b.scope == atHome && a.step.Actor == b.step.Actor
	isSameServer := a.servedBy != "" && a.servedBy == b.servedBy
	return a.end < b.start && (isSameRoom || isSameUser) && isSameServer && !h.hasRecovery(a.start, b.end)
}

// setting returns the decisions that may have set fact f to value.
func (h *history) setting(value string, f fact) (found []*decision) {
	isMatch := func(e effect) bool { return e.fact == f && e.value == value }
	for _, d := range h.decisions {
		if d.outcome != refused && slices.ContainsFunc(d.effects, isMatch) {
			found = append(found, d)
		}
	}
	return found
}

// mayHaveBeen reports whether a fact may have had a value at some time.
func (h *history) mayHaveBeen(value string, f fact) bool { return len(h.setting(value, f)) > 0 }

// declared returns the facts of a kind about a user that any step has tried to set.
func (h *history) declared(kind factKind, user string) (facts []fact) {
	for _, d := range h.decisions {
		for _, e := range d.effects {
			if e.fact.kind == kind && e.fact.name == user && !slices.Contains(facts, e.fact) {
				facts = append(facts, e.fact)
			}
		}
	}
	return facts
}

// cannotHaveSeen reports whether the region that made decision b certainly did not know of decision a at that time.
func (h *history) cannotHaveSeen(b, a *decision) bool {
	if b.end < a.start {
		return true
	}
	if a.outcome != acknowledged || b.outcome != acknowledged {
		return false // it may have been forwarded anywhere
	}

	informed := []string{a.step.Region}
	for _, groups := range h.sides[a.start : b.end+1] {
		for _, group := range groups {
			if slices.ContainsFunc(group, func(region string) bool { return slices.Contains(informed, region) }) {
				informed = append(informed, group...)
			}
		}
	}

	return !slices.Contains(informed, b.step.Region)
}

// areConcurrent reports whether two decisions were certainly made without knowledge of each other.
func (h *history) areConcurrent(a, b *decision) bool {
	return h.cannotHaveSeen(a, b) && h.cannotHaveSeen(b, a)
}
