package simulation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/event"
)

// erasedKinds are the facts about a user that their erasure deletes.
var erasedKinds = []factKind{displayName, userStatus, notificationLevel, isSaved, isFavorite, unreadFrom}

func erase(c *call) error {
	user := c.arg(0)
	c.deactivates(user)
	for _, kind := range erasedKinds {
		c.sets(no, c.declared(kind, user)...)
	}
	for _, f := range c.declared(follows, user) {
		if c.convs[f.room].isDirect || slices.Contains(c.posts[f.item].frame.Mentions, user) {
			c.maySet(yes, f) // users follow such a thread unless they have said otherwise
		} else {
			c.sets(no, f)
		}
	}
	c.erasesTopics(user)
	c.erasures = append(c.erasures, c.decision)

	var result admin.EraseResult
	err := c.changeAccount("/erase", &result)
	for i := range c.needs {
		c.needs[i].isCertain = false // an erasure stands even if its author's rights were withdrawn
	}
	if err == nil && result.Error != "" {
		return fmt.Errorf("incomplete: %s", result.Error)
	}
	if err == nil && len(result.Pending) > 0 {
		c.isOnRecord = true
		return fmt.Errorf("pending: %v", result.Pending)
	}
	if err != nil && strings.Contains(err.Error(), "is not registered") && !c.hasArrived(user) {
		return fmt.Errorf("%w: %w", errNotSent, err) // there is nobody to erase
	}
	return err
}

// hasArrived reports whether a user was certainly created. A newcomer may have been turned away.
func (r *run) hasArrived(user string) bool {
	isUser := func(u User) bool { return u.Name == user }
	isServed := func(d *decision) bool { return d.step.Actor == user && d.outcome == acknowledged }
	return slices.ContainsFunc(r.scenario.Users, isUser) || slices.ContainsFunc(r.decisions, isServed)
}

// erasesTopics declares that the step deletes the topics that a user has set. Anyone else's topic stays, and the
// erasure prevails over the attempts that it has seen, so it is certain only in a room without one.
func (c *call) erasesTopics(user string) {
	own, others := make(map[string]bool), make(map[string]bool)
	for _, d := range c.decisions {
		switch {
		case d.step.Verb != "topic" || d.outcome == refused:
		case d.step.Actor == user:
			own[d.room] = true
		default:
			others[d.room] = true
		}
	}

	for room := range own {
		c.setsIf(!others[room], no, fact{kind: roomTopic, room: room})
	}
}

// mayBeErased reports whether any erasure of a user may have begun.
func (r *run) mayBeErased(user string) bool {
	return slices.ContainsFunc(r.erasures, func(d *decision) bool {
		return d.step.Args[0] == user && d.outcome != refused
	})
}

// mayBePartlyErased reports whether a fault has interrupted an erasure of a user. Some regions and some kinds of data
// may then be erased, and others not.
func (r *run) mayBePartlyErased(user string) bool {
	return slices.ContainsFunc(r.erasures, func(d *decision) bool {
		return d.step.Args[0] == user && d.outcome == unknown
	})
}

// checkNotErased reports a violation if the actor, whose password has just worked, should no longer have one.
func (c *call) checkNotErased() {
	for _, d := range c.erasures {
		if d.step.Args[0] == c.actor() && d.isSafe() && d.end <= c.settledBefore(c.now, c.now) {
			detail := fmt.Sprintf("%q has succeeded after %q", c.step, d.step)
			c.report(Violation{Promise: deletedForGood, Case: "password", Detail: detail})
		}
	}
}

// finishErasures repeats the erasures that have failed. One that is on record needs no second command, unless a
// destroyed disk may have had the record.
func (r *run) finishErasures() {
	for _, d := range r.erasures {
		if d.outcome != unknown || r.willFinish(d) || r.settle() != nil {
			continue
		}

		r.take(Step{Verb: "erase", Actor: operator, Region: r.world.Regions[0].Name, Args: d.step.Args})
		if r.current.outcome == unknown {
			detail := fmt.Sprintf("%q fails without a fault", r.current.step)
			r.report(Violation{Promise: workFinishes, Case: "erasure is incomplete", Detail: detail})
		}
	}
}

// willFinish reports whether an erasure was answered as pending, and no region has lost its disks since.
func (r *run) willFinish(erasure *decision) bool {
	return erasure.isOnRecord && !r.hasRecovery(r.lastSettled(erasure.start), r.now)
}

// isGone reports whether a post's content must be gone, and whether it may be.
func (r *run) isGone(p *post) (must, may bool) {
	must, may = r.hasExpired(p), p.expiry.isPossible
	for _, d := range r.setting(postEmpty, p.fact(postState, "")) {
		must, may = must || d.isSafe(), true
	}

	for _, d := range r.erasures {
		isByUser := d.step.Args[0] == p.step.Actor || d.step.Args[0] == p.author()
		if isByUser && d.outcome != refused && !r.hasSeen(p.decision, d) {
			must, may = must || r.hasErased(d, p.decision), true
		}
	}

	if p.frame.Kind == event.KindEdit {
		sourceMust, sourceMay := r.isGone(p.source)
		must, may = must || sourceMust, may || sourceMay
	}
	return must, may
}

// hasErased reports whether an erasure has certainly reached what a decision has written, and no destroyed disk excuses
// its return. An erasure visits every region, so it finds even what hasn't been replicated yet.
func (r *run) hasErased(erasure, d *decision) bool {
	isEarlier := d.end < erasure.start && !r.hasRecovery(r.lastSettled(erasure.start), erasure.start)
	if r.willFinish(erasure) && r.lastSettled(r.now+1) > erasure.start {
		return isEarlier
	}
	return isEarlier && erasure.isSafe() && !slices.Contains(erasure.roomsAtRisk, d.room)
}

// isErasedTopic reports whether a decision has set a topic that must be gone.
func (r *run) isErasedTopic(d *decision) bool {
	return d.step.Verb == "topic" && slices.ContainsFunc(r.erasures, func(erasure *decision) bool {
		return erasure.step.Args[0] == d.step.Actor && r.hasSeen(erasure, d) && r.hasErased(erasure, d)
	})
}

// author returns who has written a post's text, which others may have forwarded since.
func (p *post) author() string {
	if p.step.Verb == "forward" {
		return p.source.author()
	}
	return p.step.Actor
}
