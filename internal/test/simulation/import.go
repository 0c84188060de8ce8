package simulation

import (
	"fmt"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/transfer/importer"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// importRoom has the operator of the step's region import a room that the actor owns, with an old message of theirs.
func importRoom(c *call) (err error) {
	if c.isSketch() {
		c.declareImport()
		return nil
	}

	user, region := c.actor(), c.world.Region(c.step.Region)
	if !region.IsRunning() {
		return errNotSent
	}

	im, err := region.Admin().BeginImport(c.ctx, admin.ImportRequest{Source: "simulation"})
	if err != nil {
		return fmt.Errorf("%w: %w", errNotSent, err)
	}
	defer func() { im.End(err) }()

	found, err := im.FindUsers(c.ctx, []importer.User{{Source: "simulation:" + user, Name: user}})
	if err != nil || found[0].ByName.Home == "" {
		return errNotSent
	}

	p, title := c.declareImport()
	id, home := p.frame.Conv, found[0].ByName.Home
	lastYear := time.Now().AddDate(-1, 0, 0).UnixMilli()
	message := &logpb.Event{From: user, Key: p.frame.Key, Ts: lastYear, Text: p.frame.Text, Data: p.frame.Data}
	err = im.Write(c.ctx, home, &logpb.Import{
		Conv:     id[:],
		Kind:     event.ConvRoom,
		Name:     title,
		Created:  lastYear,
		Members:  []*logpb.Member{{User: user, Home: home}},
		Messages: []*logpb.ImportedMessage{{Message: message}},
		End:      &logpb.ImportEnd{},
	})
	if err != nil {
		return err
	}

	_ = c.asUser(func(u *client.Client) error { // later steps need the message's ID to refer to it
		page, err := u.History(c.ctx, wire.History{Conv: id, Limit: wire.MaxPage})
		for i := 0; err == nil && i < len(page.Events); i++ {
			if p.is(page.Events[i]) {
				p.id = page.Events[i].ID()
			}
		}
		return err
	})

	c.servedBy = home
	return nil
}

// declareImport declares what importRoom decides, and returns its message and the name of its room.
func (c *call) declareImport() (p *post, title string) {
	name, user := c.arg(0), c.actor()
	id, title := event.KeyedRoom(event.Administrator, name), "The "+name+" room"
	c.convs[name] = &conversation{id: id}
	c.in(name)
	c.uses(active(user))
	c.sets(yes, member(name, user), owner(name, user))
	c.sets(title, fact{kind: roomName, room: name})
	p = &post{decision: c.decision, frame: c.message(name)}
	p.frame.Conv, c.posts[p.frame.Key] = id, p
	c.sets(postIntact, p.fact(postState, ""))
	return p, title
}
