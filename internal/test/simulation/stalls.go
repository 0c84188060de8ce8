package simulation

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
)

// A stall is a user's second device that stops reading, so that its send queue fills up and the hub has to replay the
// rest. The device sends no requests. It is a session like any other, so the usual checks judge what it receives. A
// stall isn't a fault: everybody else must still get their events in time.

// queueLimit names the knob that lets a few events fill a send queue.
const queueLimit = "queued-events"

var stallVerbs = []verb{
	{"stall", topicStalls, 0, byUser, nil, stall},
	{"resume", topicStalls, 0, byUser, nil, func(c *call) error {
		s := c.sessions[slowDevice(c.step)]
		if s == nil || s.stall == nil {
			return errNotSent
		}
		c.resume(s)
		return nil
	}},
}

// slowDevice returns the key of the session that a step stalls or resumes.
func slowDevice(step Step) User { return User{Name: step.Actor, Home: step.Region + " (slow)"} }

// drawStalls stalls some users after each "settle" of some scenarios. Half of the stalls end in the middle of the
// following steps, so that a replay meets new events. It has its own random source.
func (d *drawer) drawStalls(seed uint64) {
	d.rand = rand.New(rand.NewPCG(seed, 9)) //nolint:gosec // as in Draw
	if !d.chance(35) {
		return
	}
	d.s.Limits[queueLimit] = oneOf[int32](d, 1, 2, 3)

	var steps, stalled []Step
	for i, step := range d.s.Steps {
		steps = append(steps, step)
		isBeforeRequest := i+1 < len(d.s.Steps) && d.s.Steps[i+1].Actor != ""
		if len(stalled) > 0 && step.Actor != "" && isBeforeRequest && d.chance(15) {
			steps = append(steps, Step{Actor: stalled[0].Actor, Region: stalled[0].Region, Verb: "resume"})
			stalled = stalled[1:]
		}
		if step.Verb != "settle" {
			continue
		}

		stalled = nil
		for _, u := range d.s.Users {
			if d.chance(50) {
				stalled = append(stalled, Step{Actor: u.Name, Region: u.Home, Verb: "stall"})
			}
		}
		steps = append(steps, stalled...)
	}
	d.s.Steps = steps
}

// stall makes the actor's second device stop reading. The step's region must serve the actor itself, because a relay
// buffers more than a scenario sends.
func stall(c *call) error {
	if c.hasOutage() {
		return errNotSent
	}
	key := slowDevice(c.step)
	if c.sessions[key] == nil {
		c.sessions[key] = c.connect(c.actor(), c.step.Region)
	}
	s := c.sessions[key]

	ctx, cancel := context.WithTimeout(c.ctx, connectTimeout)
	defer cancel()
	if welcome, err := s.Connected(ctx); err != nil || welcome.Home != s.entry || s.stall != nil {
		return errNotSent
	}

	// The response to a ping is the write that waits. The time is odd, so that no heartbeat competes with it.
	c.wait(time.Nanosecond)
	s.stall = c.world.Stall(*s.socket.Load())
	_ = s.SendFrame(wire.AppendClient(nil, &wire.Ping{ID: client.FirstID - 1})) // if this fails, no write waits
	c.wait(time.Nanosecond)
	if !s.stall.IsBlocking() {
		c.resume(s)
		return fmt.Errorf("%w: the node hasn't responded", errNotSent)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.settled = nil // a client gives up on a connection that has been silent for a minute
	if s.current != nil {
		s.current.calmSince = time.Time{}
	}
	return nil
}

// resume ends a session's stall.
func (r *run) resume(s *session) {
	limit := r.scenario.Limits[queueLimit]
	if other := r.sessions[User{Name: s.Name, Home: s.entry}]; other != nil && limit > 0 && s.stall.IsBlocking() {
		missed, own := uint64(0), s.Cursors()
		for conv, cursor := range other.Cursors() {
			missed += own[conv].Count(cursor)
		}
		r.noteIf(missed > uint64(limit), stakeFullQueue)
	}

	s.stall.End()
	s.stall = nil
}

// resumeAll ends all stalls.
func (r *run) resumeAll() {
	for _, s := range r.sessions {
		if s.stall != nil {
			r.resume(s)
		}
	}
}

// endsStalls reports whether a step checks what clients have received, or may make a node send all its clients away
// (see worldtest.Stall).
func (d *decision) endsStalls() bool {
	onlyAffectsLinks := slices.Contains([]topic{topicNetwork, topicBandwidth}, d.topic)
	return d.step.Verb == "check" || (d.isFault() && !onlyAffectsLinks)
}
