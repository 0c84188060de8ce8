package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// checkPromises checks a world whose faults are repaired.
func (r *run) checkPromises() {
	if r.checkObservations() != nil {
		return
	}
	r.checkDrops()
	r.reportLasting(r.checkStatus)
	r.reportLasting(r.checkTargets)
	r.checkZone() // the observations have downloaded files
	r.checkDeliveries(r.authority())
	r.checkReceivedContent()
	r.noteStakes(r.authority())
}

// checkObservations waits until all regions have everything, and checks what users and operators see.
func (r *run) checkObservations() error {
	if err := r.settle(); err != nil {
		return err
	}
	if slices.ContainsFunc(r.world.Regions, r.servesForOthers) { // a standby outside a zone has no pinned rooms
		return errFaulty
	}
	r.reportLasting(func(ctx context.Context) []Violation {
		o, err := r.observeAll(ctx)
		if err != nil {
			return []Violation{{Promise: workFinishes, Case: "request fails", Detail: err.Error()}}
		}
		return r.checkFacts(r.authority(), o)
	})
	return nil
}

// servesForOthers reports whether a region may be serving another region's users as their standby.
func (r *run) servesForOthers(region *worldtest.Region) bool {
	if !r.faults.mayKeepFailovers() {
		return false // settle has waited for any other failover to end
	}
	s, err := region.Admin().Status(r.t.Context())
	return err != nil || slices.ContainsFunc(s.Failovers, func(f admin.FailoverStatus) bool { return f.Active })
}

// authority returns what the history implies so far.
func (r *run) authority() *authority {
	h := r.history
	h.decisions = append([]*decision{r.defaultJoins()}, h.decisions...)
	return newAuthority(&h)
}

// reportLasting reports the violations that a check still finds after the world has had time to converge.
func (r *run) reportLasting(check func(context.Context) []Violation) {
	isNew := func(v Violation) bool { return r.opts.isUnknown(v) && !r.hasReported(v) }
	found := check(r.t.Context())
	// The slowest thing to converge is a detour, which may outlast a flapping link's last fault by 160 s.
	for _, d := range []time.Duration{2 * time.Second, 10 * time.Second, 30 * time.Second, 150 * time.Second} {
		if slices.ContainsFunc(found, isNew) {
			r.wait(d)
			found = check(r.t.Context())
		}
	}
	for _, v := range found {
		r.report(v)
	}
}

func (r *run) observeAll(ctx context.Context) (observations, error) {
	o := make(observations)
	users, err := r.reachableUsers(ctx)
	err = errors.Join(err, r.checkAnswered(users))
	for _, region := range r.world.Regions {
		if failure := r.observeAsOperator(ctx, o, region); failure != nil {
			err = errors.Join(err, fmt.Errorf("operator in %s: %w", region.Name, failure))
		}
	}
	for _, u := range users {
		err = errors.Join(err, r.observeUser(ctx, o, u, false))
	}
	r.observeOldURLs(ctx, o)
	return o, err
}

// checkFacts compares the witnesses with each other, and with what the history implies.
func (r *run) checkFacts(a *authority, o observations) (all []Violation) {
	for _, f := range o.facts() {
		witnesses := slices.Sorted(maps.Keys(o[f]))
		first, value := witnesses[0], o[f][witnesses[0]]
		if i := slices.IndexFunc(witnesses, func(w string) bool { return o[f][w] != value }); i >= 0 {
			promise := regionsAgree
			if slices.Contains(witnesses, counter) {
				promise = summariesMatch
			}
			detail := fmt.Sprintf("%s sees %q as %q, and %s as %q", first, f, value, witnesses[i], o[f][witnesses[i]])
			all = append(all, Violation{Promise: promise, Case: string(f.kind), Detail: detail})
		} else if f.kind == postState {
			all = append(all, r.checkPost(r.posts[f.item], first, value)...)
		} else {
			all = append(all, r.checkValue(a, f, first, value)...)
		}
	}
	return append(all, r.checkReturns(a)...)
}

// checkValue returns the violation for the value of a fact, if there is one.
func (r *run) checkValue(a *authority, f fact, witness, value string) []Violation {
	v, isCertain := r.expect(a, f)
	if !isCertain {
		return nil
	}
	if v.value == value {
		r.noteVerdict(f, v)
		return nil
	}
	promise := decisionsStand
	if v.value == no && (f.kind.isRight() || f.kind == works || f.kind == resets) {
		promise = restrictionsWin
	}
	detail := fmt.Sprintf("%s sees %q as %q, want %q%s", witness, f, value, v.value, v.explain())
	return []Violation{{Promise: promise, Case: v.label(string(f.kind)), Detail: detail}}
}

// label returns the Case of a violation of the verdict.
func (v verdict) label(what string) string { return strings.TrimSpace(what + " " + string(v.despite)) }

// explain returns the end of a sentence about a violation of the verdict.
func (v verdict) explain() string {
	if v.because == nil {
		return " without a valid decision"
	}
	return fmt.Sprintf(" after %q", v.because.step)
}

// checkStatus returns what parley status lists as needing attention.
func (r *run) checkStatus(ctx context.Context) (all []Violation) {
	for _, region := range r.world.Regions {
		s, err := region.Admin().Status(ctx)
		if err != nil {
			all = append(all, Violation{Promise: workFinishes, Case: "request fails", Detail: err.Error()})
		}

		s.Differences = slices.DeleteFunc(s.Differences, func(d admin.Difference) bool {
			return d.Setting == "auth.accounts.registration_only" // a run changes it behind the configuration's back
		})
		for _, p := range status.Problems(&s) {
			if r.scenario.HasTightDisks && strings.Contains(p.What, "has more free disk space") {
				continue
			}
			detail := fmt.Sprintf("in %s: %s: %s", region.Name, p.Where, p.What)
			all = append(all, Violation{Promise: workFinishes, Case: "status has a problem", Detail: detail})
		}
	}
	return all
}

// checkQuiet returns an error unless all work is done, and no new work begins within the time that a change takes to
// reach all regions.
func (r *run) checkQuiet(ctx context.Context) error {
	count := func() int {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.accepted
	}
	before := count()

	if r.faults.mayBeMoving {
		if err := r.endInterruptedMoves(ctx); err != nil {
			return fmt.Errorf("end interrupted moves: %w", err)
		}
	}
	for _, region := range r.world.Regions {
		if err := errors.Join(r.checkIdle(ctx, region), r.checkDeletionsAreFinal(ctx, region)); err != nil {
			return fmt.Errorf("%s: %w", region.Name, err)
		}
	}

	if err := r.world.CheckLinks(ctx); err != nil {
		return err
	}

	r.wait(4*r.scenario.Delay + 500*time.Millisecond) // read marks wait that long to be written together
	if err := r.world.CheckLinks(ctx); err != nil {
		return err
	}
	if count() != before {
		return errors.New("the commit logs keep getting commands")
	}
	return nil
}

// checkDeletionsAreFinal returns an error while a region has a room that is deleted, but may still be restored. A
// deletion waits for a day if its own region has been removed.
func (r *run) checkDeletionsAreFinal(ctx context.Context, region *worldtest.Region) error {
	isOrphaned := func(s *logpb.RoomSetting) bool {
		return s.GetText() == logpb.SettingHidden && r.isRemoved(event.RegionOf(s.GetOrigin()))
	}
	isPending := func(x *logpb.RoomSettings) bool {
		return x.IsHidden() && !slices.ContainsFunc(x.GetLatest(), isOrphaned)
	}

	for _, sh := range region.Node().Region().Shards() {
		for start, more := []byte(nil), true; more; more = len(start) > 0 {
			items, next, err := sh.Reconcile(ctx, region.Name, start)
			if err != nil {
				return err
			}
			for _, item := range items {
				if snapshot := item.GetSnapshot(); isPending(snapshot.GetSettings()) {
					return fmt.Errorf("the deletion of %q isn't final", snapshot.GetName())
				}
			}
			start = next
		}
	}
	return nil
}

// checkIdle returns an error if a region is still taking over its file storage, handing users back, preparing its
// standby, agreeing on sign-up or writing its database.
func (r *run) checkIdle(ctx context.Context, region *worldtest.Region) error {
	s, err := region.Admin().Status(ctx)
	if err != nil {
		return err
	}

	for _, n := range s.Nodes {
		if n.FilesProblem != "" {
			return fmt.Errorf("%s cannot store files: %s", n.Name, n.FilesProblem)
		}
	}

	for _, f := range s.Failovers {
		isDrained := r.faults.drained[f.Region] && !r.faults.drained[region.Name]
		if f.Active != isDrained && !f.Held {
			return fmt.Errorf("whether it serves the users of %s has yet to change from %v", f.Region, f.Active)
		}
	}

	if p := s.Standby; p != nil && (p.Why != "" || p.Prepared < p.Users) {
		return fmt.Errorf("its standby has %d of %d users %s", p.Prepared, p.Users, p.Why)
	}
	if s.Standby != nil {
		if err := r.checkPrepared(ctx, region, s.Standby.Region); err != nil {
			return err
		}
	}

	if s.SignUp != nil && s.SignUp.Waiting != "" {
		return fmt.Errorf("a change of sign-up is waiting: %s", s.SignUp.Waiting)
	}

	if len(s.Erasures) > 0 {
		return fmt.Errorf("erasures are unfinished in %v", slices.Sorted(maps.Keys(s.Erasures)))
	}
	for number, sh := range region.Node().Region().Shards() {
		if left, err := sh.Unfinished(ctx, ""); err != nil || left.GetHasErrands() {
			return cmp.Or(err, fmt.Errorf("shard %d has errands for other shards", number))
		}
	}

	for _, shard := range s.Shards {
		if b := shard.Backlog; b != nil && (b.Rows > 0 || b.Why != "") {
			return fmt.Errorf("the database lacks %d rows of shard %d %s", b.Rows, shard.Number, b.Why)
		}
		if b := shard.Backfill; b != nil && !r.scenario.HasTightDisks {
			return fmt.Errorf("shard %d is backfilling %d conversations %s", shard.Number, b.Conversations, b.Why)
		}
	}
	return nil
}

// checkPrepared returns an error if a user of the region lacks its standby. The count in the status can be too old to
// include a user who has just arrived from another region.
func (r *run) checkPrepared(ctx context.Context, region *worldtest.Region, standby string) error {
	for _, user := range r.everyone() {
		u, err := region.Node().Region().UserShard(user).UserHome(ctx, user)
		if err != nil {
			return err
		}
		if u.GetHome() == region.Name && u.GetNextHome() != standby {
			return fmt.Errorf("its standby isn't prepared for %s", user)
		}
	}
	return nil
}
