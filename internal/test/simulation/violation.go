package simulation

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// Promise is something that Parley guarantees its users or operators.
type Promise string

// The promises that a run checks.
const (
	// regionsAgree: once all faults are repaired, everybody sees the same state, in every region.
	regionsAgree Promise = "regions-agree"
	// exactlyOnce: an acknowledged message is there once, with its content, unless only a destroyed disk had it.
	exactlyOnce Promise = "exactly-once"
	// summariesMatch: unread counts, thread lists, activity and search agree with the history.
	summariesMatch Promise = "summaries-match"
	// storesAreRight: what each region stores obeys the invariants of the architecture page.
	storesAreRight Promise = "stores-are-right"
	// inOrder: a client receives each event once, in order and without gaps, and an answer sorts after its question.
	inOrder Promise = "in-order"
	// deliveredLive: a connected member gets each event as a frame, in time, and without a needless reconnect or gap.
	deliveredLive Promise = "delivered-live"
	// autonomous: a region with most of its nodes serves its users, whatever happens to other regions or the database.
	autonomous Promise = "autonomous"
	// decisionsStand: an acknowledged change stands until a change that has seen it replaces it, unless it is void.
	decisionsStand Promise = "decisions-stand"
	// restrictionsWin: nobody holds a right that was validly withdrawn, or that only void decisions have granted.
	restrictionsWin Promise = "restrictions-win"
	// deletedForGood: deleted content doesn't come back.
	deletedForGood Promise = "deleted-for-good"
	// onlyMembersRead: nobody receives a message whose region knew that they were excluded, unless they are readmitted.
	onlyMembersRead Promise = "only-members-read"
	// staysInZone: no region outside the zone stores any part of a pinned room.
	staysInZone Promise = "stays-in-zone"
	// oneName: two people never share a username.
	oneName Promise = "one-name"
	// movesAreInvisible: a move or a failover changes nothing that a user sees.
	movesAreInvisible Promise = "moves-are-invisible"
	// homesFollowUsers: a home follows a user who has settled in another region, and nobody else.
	homesFollowUsers Promise = "homes-follow-users"
	// workFinishes: after the repairs, nodes start, links catch up, requests succeed and background work ends.
	workFinishes Promise = "work-finishes"
)

// Violation is a broken promise.
type Violation struct {
	Promise Promise
	// Case tells violations of one promise apart, without naming anything that depends on the scenario.
	Case   string
	Detail string
}

// Signature identifies the violations that may have the same cause.
func (v Violation) Signature() string { return string(v.Promise) + ": " + v.Case }

// String returns the signature and the detail.
func (v Violation) String() string { return v.Signature() + ": " + v.Detail }

// report records a violation, unless the run already has a violation with the same signature. Any goroutine may call
// it.
func (r *run) report(v Violation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.ContainsFunc(r.result.Violations, v.resembles) {
		r.result.Violations = append(r.result.Violations, v)
	}
}

// hasReported reports whether the run has a violation with the same signature as v.
func (r *run) hasReported(v Violation) bool { return r.hasViolation(v.resembles) }

func (r *run) hasViolation(matches func(Violation) bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.result.Violations, matches)
}

func (v Violation) resembles(other Violation) bool { return v.Signature() == other.Signature() }

// harnessReporter turns a failure of the harness, such as a node that doesn't start, into a violation. The scenario can
// then be shrunk like any other.
type harnessReporter struct {
	testing.TB

	run *run
}

// errHarness is the panic that ends a run whose harness has failed.
var errHarness = errors.New("the harness has failed")

// Errorf implements testing.TB.
func (h harnessReporter) Errorf(format string, args ...any) {
	detail := strings.Join(strings.Fields(fmt.Sprintf(format, args...)), " ")
	_, detail, _ = strings.Cut(detail, "Error: ") // after testify's trace
	h.run.report(Violation{Promise: workFinishes, Case: "operation fails", Detail: detail})
}

// FailNow implements testing.TB.
func (harnessReporter) FailNow() { panic(errHarness) }

// Cleanup implements testing.TB.
func (h harnessReporter) Cleanup(f func()) {
	h.TB.Cleanup(func() {
		defer recoverFromHarness()
		f()
	})
}

// recoverFromHarness stops the panic of FailNow. It must be deferred.
func recoverFromHarness() {
	if cause := recover(); cause != nil && cause != any(errHarness) {
		panic(cause)
	}
}
