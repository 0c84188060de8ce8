package simulation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// These facts are about a user and the post in their item.
const (
	hasRead         factKind = "read"           // the user's read mark in the room covers the post
	hasReadInThread factKind = "read-in-thread" // the user's mark in the post's thread covers the post
	follows         factKind = "follows"        // the user follows the thread that the post starts
)

// markDelay is how long a node may take to write a read mark, which has no response.
const markDelay = time.Second

// sentMark is a read mark that may not be written yet.
type sentMark struct {
	*decision

	client *client.Client
	upto   *post
}

// cursor returns the cursor that covers the post.
func (p *post) cursor() event.Cursor { return event.Cursor{}.With(p.id.Origin, p.id.Seq) }

// markRead raises the actor's read mark to a post that they have received. Otherwise their client would repeat the mark
// on later connections, until its region has the post.
func markRead(c *call) error {
	upto := c.posts[c.arg(0)]
	conv := c.in(upto.room).id
	c.declareRead(upto)
	if !c.isSketch() && !slices.ContainsFunc(c.session(c.actor(), c.step.Region).Received(), upto.isAt) {
		return errNotSent
	}
	return c.asUser(func(u *client.Client) error {
		c.marks = append(c.marks, sentMark{decision: c.decision, client: u, upto: upto})
		return u.Mark(conv, upto.cursor())
	})
}

// awaitMarks waits until the read marks of the latest steps are written, which nodes do in batches. A mark counts as
// acknowledged unless a fault may have held it up.
func (r *run) awaitMarks() {
	if len(r.marks) == 0 {
		return
	}
	r.wait(markDelay)
	ctx, cancel := context.WithTimeout(r.t.Context(), connectTimeout)
	defer cancel()
	isFaulty := r.hasOutage() || r.mayBeRecovering()
	for _, m := range r.marks {
		info, err := m.client.Info(ctx, m.upto.frame.Conv)
		if err != nil || (isFaulty && !info.Read.Covers(m.upto.cursor())) {
			m.outcome, m.end = unknown, never
		}
	}
	r.marks = nil
}

// mayBeRecovering reports whether a region may still lack events that its clients received before it lost its disks.
func (r *run) mayBeRecovering() bool { return r.hasRecovery(r.settledBefore(r.now, r.now), r.now) }

// isAt reports whether an event has the ID with which the post was acknowledged.
func (p *post) isAt(e *event.Event) bool { return e.Conv == p.frame.Conv && e.ID() == p.id }

// declareRead declares that the actor reads a post, and the earlier posts from its origin.
func (c *call) declareRead(upto *post) {
	for _, p := range c.posts {
		switch {
		case p.room != upto.room:
		case p.id.IsZero():
			c.maySet(yes, p.fact(hasRead, c.actor()))
		case upto.cursor().Covers(p.cursor()):
			c.sets(yes, p.fact(hasRead, c.actor()))
		}
	}
}

func follow(c *call) error {
	p, isOn := c.posts[c.arg(0)], c.arg(1) == "on"
	conv := c.in(p.room).id
	c.sets(valueOf(isOn), p.first().fact(follows, c.actor()))
	return c.asUser(func(u *client.Client) error { return errorOf(u.Follow(c.ctx, conv, p.id, isOn)) })
}

func markThread(c *call) error {
	p := c.posts[c.arg(0)]
	conv := c.in(p.room).id
	isReceived := c.isSketch() || slices.ContainsFunc(c.session(c.actor(), c.step.Region).Received(), p.isAt)
	isStored := isReceived && !c.mayBeRecovering() // a mark leaves out what its region lacks
	c.setsIf(isStored, yes, p.fact(hasReadInThread, c.actor()))
	return c.asUser(func(u *client.Client) error { return errorOf(u.MarkThread(c.ctx, conv, p.id, p.cursor())) })
}

// repliesIn declares who follows a thread because of the actor's reply: the actor, and the root's author unless that
// author has unfollowed the thread.
func (c *call) repliesIn(root *post) {
	c.sets(yes, root.fact(follows, c.actor()))
	if byAuthor := root.fact(follows, root.step.Actor); !c.mayHaveBeen(no, byAuthor) {
		c.sets(yes, byAuthor)
	}
}

// seesReadMark records which posts of a conversation a user's read mark covers. It skips imported posts, which count as
// read for everyone.
func (r *run) seesReadMark(w witness, conv, user string, mark event.Cursor) {
	for _, p := range r.postsIn(conv) {
		if p.step.Verb != "import" {
			w.sees(p.fact(hasRead, user), valueOf(mark.Covers(p.cursor())))
		}
	}
}

// observeThreads records a user's marks in the threads of a conversation that their steps have touched.
func (r *run) observeThreads(ctx context.Context, u reader, conv string) error {
	threads := make(map[*post]*wire.Thread)
	for _, f := range slices.Concat(r.declared(follows, u.Name), r.declared(hasReadInThread, u.Name)) {
		p := r.posts[f.item]
		root := p.first()
		if f.room != conv || r.mayLack(root) || root.id.IsZero() {
			continue
		}

		if threads[root] == nil {
			thread, err := u.Thread(ctx, root.frame.Conv, root.id)
			if err != nil {
				return fmt.Errorf("thread of %s: %w", root.frame.Key, err)
			}
			threads[root] = thread
		}

		if f.kind == follows {
			u.sees(f, valueOf(threads[root].Following))
		} else {
			u.sees(f, valueOf(threads[root].Read.Covers(p.cursor())))
		}
	}
	return nil
}
