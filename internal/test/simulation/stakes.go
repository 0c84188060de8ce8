package simulation

import (
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// Stake is a situation in which a promise could be broken, and a check would notice. Most histories keep most promises
// only because nothing threatens them, so a search that passes counts how often each Stake arose.
type Stake struct {
	Promise   Promise
	Situation string
}

// String returns the promise and the situation.
func (s Stake) String() string { return string(s.Promise) + ": " + s.Situation }

// MarshalText implements encoding.TextMarshaler, so that a Result can pass between processes.
func (s Stake) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *Stake) UnmarshalText(text []byte) error {
	promise, situation, _ := strings.Cut(string(text), ": ")
	*s = Stake{Promise: Promise(promise), Situation: situation}
	return nil
}

// Stakes lists all stakes. It does not change after initialization.
var Stakes []Stake

func newStake(promise Promise, situation string) Stake {
	Stakes = append(Stakes, Stake{promise, situation})
	return Stake{promise, situation}
}

var (
	stakeConcurrentValues = newStake(regionsAgree, "two sides of a cut set different values")
	stakeLateAnswer       = newStake(exactlyOnce, "a client repeated a message until a fault had ended")
	stakeDuplicate        = newStake(exactlyOnce, "two regions accepted the same message")
	stakeData             = newStake(exactlyOnce, "a client received a message with data")
	stakeDownload         = newStake(exactlyOnce, "a user downloaded a file outside their home")
	stakeLoneRoom         = newStake(exactlyOnce, "a recovery had to restore a room that no other region had")
	stakeTrimmed          = newStake(exactlyOnce, "only the database had a message")
	stakeRestored         = newStake(exactlyOnce, "a restored dump lacked a message")
	stakeDatabaseLost     = newStake(exactlyOnce, "a region was lost together with its database")
	stakeResumed          = newStake(inOrder, "a client received events after it had reconnected")
	stakeFullQueue        = newStake(inOrder, "a client stopped reading until its send queue was full")
	stakeLive             = newStake(deliveredLive, "a connection that received events had to last")
	stakeVoterLost        = newStake(autonomous, "a region with three voters lost one of them")
	stakeAutonomous       = newStake(autonomous, "a region had to serve its users during a fault")
	stakeOutOfReach       = newStake(autonomous, "a member read new messages while old ones were out of reach")
	stakeDetour           = newStake(workFinishes, "a cut link had a detour")
	stakeReturned         = newStake(movesAreInvisible, "a standby handed back a user who had received its events")
	stakeContested        = newStake(decisionsStand, "a value must stand despite a void decision")
	stakeRace             = newStake(restrictionsWin, "a restriction met a concurrent grant")
	stakeVoidGrant        = newStake(restrictionsWin, "a grant was void")
	stakeVoidChain        = newStake(restrictionsWin, "a decision rested on a void grant")
	stakeDeleted          = newStake(deletedForGood, "a message was deleted or erased")
	stakeDeletedData      = newStake(deletedForGood, "a message with data was deleted or erased")
	stakeExcluded         = newStake(onlyMembersRead, "a message followed a user's exclusion")
	stakeEvicted          = newStake(onlyMembersRead, "a message crossed a void admission")
	stakeOldURL           = newStake(onlyMembersRead, "a user who had lost access tried a file's old URL")
	stakePinned           = newStake(staysInZone, "a disk in the zone had a pinned room")
	stakePinnedDownload   = newStake(staysInZone, "a region outside the zone served a pinned room's file")
	stakeContestedName    = newStake(oneName, "two people wanted a name on two sides of a cut")
	stakeMoved            = newStake(movesAreInvisible, "users were compared before and after")
	stakeTraveled         = newStake(homesFollowUsers, "a user connected through another region while all were healthy")
	stakeRolledBack       = newStake(regionsAgree, "a disk was rolled back to before what others had read")
	stakeCompacted        = newStake(regionsAgree, "a region dropped rows that another one hadn't read")
	stakeExpired          = newStake(deletedForGood, "a message expired")
	stakeFormerReplica    = newStake(deletedForGood, "a former replica had a deleted message")
	stakeDropped          = newStake(storesAreRight, "a replica's grace period ended")
	stakeLastCopy         = newStake(exactlyOnce, "a room stayed empty beyond the grace period")
	stakeBackfilled       = newStake(storesAreRight, "a backfilled replica was compared with another")
	stakeStandby          = newStake(storesAreRight, "only a standby's user needed a replica")
	stakeRemoved          = newStake(movesAreInvisible, "a region was removed")
	stakeInterrupted      = newStake(movesAreInvisible, "a removal was interrupted")
	stakeLost             = newStake(workFinishes, "a lost region was removed")
	stakeRecovered        = newStake(workFinishes, "a region lost its disks")
)

// noteIf records that a stake has arisen, if hasArisen is true. Any goroutine may call it.
func (r *run) noteIf(hasArisen bool, s Stake) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if hasArisen {
		r.result.Stakes[s] = true
	}
}

func (r *run) hasArisen(s Stake) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.result.Stakes[s]
}

// noteStakes records the stakes that follow from the history. The checks record the others.
func (r *run) noteStakes(a *authority) {
	r.noteIf(len(r.recoveries) > 0, stakeRecovered)
	for _, attempts := range a.attempts {
		for _, x := range attempts {
			r.noteIf(slices.ContainsFunc(attempts, func(y attempt) bool {
				return x.value != y.value && a.areConcurrent(x.decision, y.decision)
			}), stakeConcurrentValues)
			r.noteIf(a.isVoid(x.decision, omniscient) && !isContested(a, x.decision), stakeVoidChain)
		}
	}

	for _, session := range r.sessions {
		isDuplicate := func(e *event.Event) bool { return e.Kind == event.KindDup }
		r.noteIf(slices.ContainsFunc(session.Received(), isDuplicate), stakeDuplicate)
	}

	for _, x := range r.decisions {
		r.noteIf(x.step.Verb == "take-name" && slices.ContainsFunc(r.decisions, func(y *decision) bool {
			return y.step.Verb == "take-name" && y.step.Args[0] == x.step.Args[0] && r.wereApart(x, y)
		}), stakeContestedName)
	}
}

// isContested reports whether a right that a decision needs was withdrawn concurrently.
func isContested(a *authority, d *decision) bool {
	return slices.ContainsFunc(d.needs, func(n need) bool {
		return slices.ContainsFunc(a.attempts[n.fact], func(x attempt) bool {
			return x.value == no && a.areConcurrent(d, x.decision)
		})
	})
}

// wereApart reports whether a cut separated the regions of two steps, when each of them began.
func (h *history) wereApart(a, b *decision) bool {
	hasBoth := func(group []string) bool {
		return slices.Contains(group, a.step.Region) && slices.Contains(group, b.step.Region)
	}
	return !slices.ContainsFunc(h.sides[a.start], hasBoth) && !slices.ContainsFunc(h.sides[b.start], hasBoth)
}

// noteVerdict records the stakes of a fact whose value is certain.
func (r *run) noteVerdict(f fact, v verdict) {
	if v.because != nil {
		r.noteChecked(v.because)
	}
	isWithheld := f.kind.isRight() && v.value == no
	r.noteIf(v.despite == concurrentRace, stakeRace)
	r.noteIf(v.despite == voidDecision && isWithheld, stakeVoidGrant)
	r.noteIf(v.despite == voidDecision && !isWithheld, stakeContested)
}
