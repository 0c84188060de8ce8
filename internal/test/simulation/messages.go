package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// post is a message, an edit or a reaction.
type post struct {
	*decision

	frame   wire.Send // its key is the post's name
	id      event.ID
	answers chan answer // receives the response if it comes after the step
	// source is the post that this one edits, forwards or reacts to. It may be nil.
	source  *post
	thread  *post       // the root of a reply; nil for other posts
	repeats []*decision // the steps that have sent it again
	expiry  expiry
	// mayLackFile is set if file storage was lost that may have had the only copy of its file.
	mayLackFile bool
}

// answer is the response to a post.
type answer struct {
	sent *wire.Sent
	err  error
}

var messageVerbs = []verb{
	{"say", topicTalk, 6, byMember, args(argConv, argNewMessage), func(c *call) error {
		return c.post(c.arg(0), nil, c.message(c.arg(0)))
	}},
	{"resend", topicTalk, 2, byAuthor, args(argMessage), resend},
	{"mention", topicMessages, 1, byMember, args(argConv, argMember, argNewMessage), func(c *call) error {
		f := c.message(c.arg(0))
		f.Mentions = []string{c.arg(1)}
		return c.post(c.arg(0), nil, f)
	}},
	{"reply", topicMessages, 3, byMember, args(argMessage, argNewMessage), func(c *call) error {
		to := c.posts[c.arg(0)]
		f := c.message(to.room)
		f.Ref, f.Thread, f.InThread = to.id, to.root(), true
		c.repliesIn(to.first())
		err := c.post(to.room, nil, f)
		c.posts[f.Key].thread = to.first()
		return err
	}},
	{"edit", topicMessages, 2, byAuthor, args(argMessage, argWord), func(c *call) error {
		of := c.posts[c.arg(0)]
		f := c.message(of.room)
		f.Kind, f.Ref, f.Thread = event.KindEdit, of.id, of.root()
		return c.post(of.room, of, f)
	}},
	{"react", topicMessages, 1, byMember, args(argMessage, argWord), func(c *call) error {
		to := c.posts[c.arg(0)]
		f := wire.Send{Key: c.arg(1), Kind: event.KindReaction, Text: "👍", Ref: to.id, Thread: to.root()}
		return c.post(to.room, to, f)
	}},
	{"attach", topicMessages, 2, byMember, args(argConv, argNewMessage), attach},
	{"download", topicDownloads, 0, byMember, args(argMessage), download},
	{"forward", topicMessages, 2, byMember, args(argMessage, argConv, argNewMessage), func(c *call) error {
		of := c.posts[c.arg(0)]
		if of.frame.Text == "" {
			return errNotSent // a forward has no data
		}

		f := wire.Send{Key: c.arg(2), Text: of.frame.Text, Files: of.frame.Files}
		f.Forward = wire.Original{Conv: of.frame.Conv, Ref: of.id}
		err := c.post(c.arg(1), of, f)
		for p := of; err != nil && p != nil; p = p.source {
			p.content = "" // the actor has typed it into a region that may be outside its zone
		}
		return err
	}},
	{"delete", topicMessages, 3, byAuthor, args(argMessage), func(c *call) error {
		p := c.deletes(c.arg(0))
		f := wire.Send{Conv: p.frame.Conv, Kind: event.KindDelete, Ref: p.id, Thread: p.root()}
		return c.asUser(func(u *client.Client) error { return errorOf(u.Send(c.ctx, f)) })
	}},
	{"overreach", topicModeration, 1, byOwner, args(argMessage), overreach},
	{"pin", topicMessages, 1, byMember, args(argMessage, argOnOff), func(c *call) error {
		p := c.posts[c.arg(0)]
		id := c.in(p.room).id
		c.sets(valueOf(c.arg(1) == "on"), p.fact(isPinned, ""))
		return c.asUser(func(u *client.Client) error { return onOff(c.arg(1), u.Pin, u.Unpin)(c.ctx, id, p.id) })
	}},
	{"report", topicModeration, 1, byMember, args(argMessage), func(c *call) error {
		p := c.posts[c.arg(0)]
		c.in(p.room)
		c.sets(yes, p.fact(isReported, c.actor()))
		return c.asUser(func(u *client.Client) error { return u.Report(c.ctx, p.frame.Conv, p.id, event.ReasonSpam) })
	}},
}

// errorOf drops a response.
func errorOf[Response any](_ Response, err error) error { return err }

// onOff returns one of two values for the word on or off.
func onOff[T any](word string, on, off T) T {
	if word == "on" {
		return on
	}
	return off
}

// root returns the first message of the post's thread, or the zero ID if that is the post itself.
func (p *post) root() event.ID {
	if p.frame.Thread.IsZero() {
		return p.frame.Ref
	}
	return p.frame.Thread
}

// first returns the root of the post's thread, which may be the post itself.
func (p *post) first() *post { return cmp.Or(p.thread, p) }

// fact returns a fact about the post. user is "" for a fact that is the same for everybody.
func (p *post) fact(kind factKind, user string) fact {
	return fact{kind: kind, room: p.room, name: user, item: p.frame.Key}
}

// deletes declares that the step deletes a message, and returns the message.
func (c *call) deletes(name string) *post {
	p := c.posts[name]
	c.in(p.room)
	c.sets(postEmpty, p.fact(postState, ""))
	return p
}

// resend sends a message again with its idempotency key, as an application does after missing the response.
func resend(c *call) error {
	p := c.posts[c.arg(0)]
	if p.step.Actor != c.actor() || p.frame.Kind != "" || len(p.frame.Files) > 0 || p.source != nil {
		return errNotSent // only plain messages are the same request in every region
	}
	c.in(p.room)
	p.repeats = append(p.repeats, c.decision)
	defer c.forgetServer()
	return c.asUser(func(u *client.Client) error { return errorOf(u.Send(c.ctx, p.frame)) })
}

// overreach tries to delete someone else's message with a participant's token, which not even an owner may do.
func overreach(c *call) error {
	p := c.posts[c.arg(0)]
	c.in(p.room)
	if c.isSketch() {
		return nil
	}

	token, err := auth.Issue(c.world.ParticipantKey, c.actor(), "", time.Now().Add(time.Hour))
	if err != nil || p.id.IsZero() || p.step.Actor == c.actor() {
		return errNotSent
	}

	path := fmt.Sprintf("/v1/conversations/%s/messages/%s", p.frame.Conv, p.id)
	err = c.overHTTP(http.MethodDelete, path, token, nil, nil)
	if err == nil {
		c.report(Violation{Promise: restrictionsWin, Case: "a participant deletes", Detail: fmt.Sprint(p.step)})
	}
	if refusal := (*statusError)(nil); errors.As(err, &refusal) && refusal.status == http.StatusForbidden {
		return nil
	}
	return err
}

// fileContent returns what the file of a message contains.
func fileContent(f wire.Send) string {
	return cmp.Or(f.Text, strings.TrimPrefix(string(f.Data), dataPrefix))
}

func attach(c *call) error {
	f := c.message(c.arg(0))
	content := fileContent(f)
	err := c.asUser(func(u *client.Client) error {
		file := event.File{Name: f.Key + ".txt", Size: int64(len(content))}
		id, err := u.UploadFor(c.ctx, c.convs[c.arg(0)].id, file, strings.NewReader(content))
		f.Files = []string{id}
		return err
	})
	if err != nil {
		return fmt.Errorf("%w: upload: %w", errNotSent, err)
	}
	return c.post(c.arg(0), nil, f)
}

// post queues an event in the actor's client, which retries it until a node answers, possibly many steps later.
func (c *call) post(conv string, source *post, f wire.Send) error {
	if c.posts[f.Key] != nil {
		return errNotSent
	}

	f.Conv = c.in(conv).id
	p := &post{decision: c.decision, frame: f, source: source, answers: make(chan answer, 1)}
	p.mayLackFile = source != nil && source.mayLackFile
	c.posts[f.Key] = p
	c.sets(postIntact, p.fact(postState, ""))

	if c.isSketch() {
		return nil
	}
	if err := c.session(c.actor(), c.step.Region).post(f, p.answers); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(c.ctx, connectTimeout)
	defer cancel()
	select {
	case a := <-p.answers:
		return p.record(a)
	case <-ctx.Done():
		return client.ErrUnanswered
	}
}

// record stores a response, and returns its error.
func (p *post) record(a answer) error {
	p.answers = nil
	if a.err == nil {
		p.id, p.servedBy = a.sent.ID, event.RegionOf(a.sent.ID.Origin)
	}
	return a.err
}

// collectAnswers records the responses that have come late. A late refusal leaves the outcome unknown, because it may
// answer a retry.
func (r *run) collectAnswers() {
	for _, p := range r.posts {
		select {
		case a := <-p.answers:
			if p.record(a) == nil {
				p.outcome, p.end = acknowledged, min(r.now, len(r.sides)-1)
				r.noteIf(true, stakeLateAnswer)
				p.isAtRisk = p.isAtRisk || r.hasRecovery(p.start, r.now)
			}
		default:
		}
	}
}

// checkAnswered returns an error if the client of any of the given users still has a post to deliver.
func (r *run) checkAnswered(users []User) error {
	r.collectAnswers()
	for _, p := range r.posts {
		if p.answers != nil && slices.ContainsFunc(users, func(u User) bool { return u.Name == p.step.Actor }) {
			return fmt.Errorf("%q has no response", p.step)
		}
	}
	return nil
}
