package simulation

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// scriptedVerbs are never drawn. They need a situation that a scenario file sets up.
var scriptedVerbs = []verb{
	{"smuggle", topicScripted, 0, byAuthor, args(argMessage, "reaction|mention|deletion|repetition"), smuggle},
	{"miscall", topicScripted, 0, byMember, args(argConv, argMember, argNewMessage), miscall},
	{keepingVerb, topicScripted, 0, byOwner, args(argRoom, argMember), removeKeepingLink},
}

// smuggle tries to make a reaction or a deletion serve as a message. The actor's home must know that they can't post. A
// repetition needs a deleted message.
func smuggle(c *call) error {
	p := c.posts[c.arg(0)]
	f := map[string]wire.Send{
		"reaction":   {Kind: event.KindReaction, Text: strings.Repeat("x", 65)},
		"mention":    {Kind: event.KindReaction, Text: "👍", Mentions: []string{c.actor()}},
		"deletion":   {Kind: event.KindDelete, Text: "x"},
		"repetition": {Kind: event.KindDelete},
	}[c.arg(1)]
	f.Conv, f.Ref, f.Thread = c.in(p.room).id, p.id, p.root()

	return c.asUser(func(u *client.Client) error {
		_, err := u.Send(c.ctx, f)
		if err == nil {
			c.report(Violation{Promise: restrictionsWin, Case: "smuggled " + c.arg(1), Detail: fmt.Sprint(c.step)})
		}
		if refusal := (*wire.Error)(nil); errors.As(err, &refusal) && refusal.Code == wire.CodeForbidden {
			return nil
		}
		return err
	})
}

// miscall mentions a member's name in capitals with a service's token. That is somebody else, so the post must keep it.
func miscall(c *call) error {
	f := c.message(c.arg(0))
	f.Conv = c.in(c.arg(0)).id
	f.Mentions = []string{strings.ToUpper(c.arg(1))}
	p := &post{decision: c.decision, frame: f}
	c.posts[f.Key] = p
	c.sets(postIntact, p.fact(postState, ""))
	if c.isSketch() {
		return nil
	}

	token, err := auth.Issue(c.world.ServiceKey, c.actor(), "", time.Now().Add(time.Hour))
	if err != nil {
		return errNotSent
	}
	header := bearer(token)
	header.Set("Idempotency-Key", f.Key)

	path := fmt.Sprintf("/v1/conversations/%s/messages", f.Conv)
	return c.overHTTPWith(http.MethodPost, path, header, object{"text": f.Text, "mentions": f.Mentions}, nil)
}
