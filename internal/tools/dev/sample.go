package dev

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

// sampleLine is an event in the sample room.
type sampleLine struct {
	from int // the index of the user's region
	kind string
	text string
	ref  string // the name of an earlier line
	name string
}

// sampleLines returns the sample conversation. Each user's lines make sense without the lines from later users, who
// exist only with enough regions.
func (d *Deployment) sampleLines() []sampleLine {
	const alice, bob, carol = 0, 1, 2
	region := func(i int) string { return d.Regions[i%len(d.Regions)].Name }
	message := func(from int, name, text string) sampleLine {
		return sampleLine{from: from, kind: event.KindMessage, text: text, name: name}
	}

	return []sampleLine{
		message(alice, "welcome", "Welcome to Parley! I'm in **"+region(alice)+"**. Where is everyone?"),
		message(bob, "", "In **"+region(bob)+"**. Each of us is connected to the nearest region."),
		message(carol, "", "And I'm in **"+region(carol)+"**. Open our links side by side, and send a message."),
		{from: bob, kind: event.KindReaction, text: "👋", ref: "welcome"},
		{from: carol, kind: event.KindReaction, text: "👋", ref: "welcome"},
		message(bob, "cut", "Then cut my region off, in another terminal:\n"+
			"```sh\n"+d.cfg.Command+" admin wan --isolate "+region(bob)+d.adminFlag()+"\n```"),
		{from: carol, kind: event.KindMessage, text: "What happens to messages that we send meanwhile?", ref: "cut"},
		{from: bob, kind: event.KindMessage, text: "They wait, and arrive once the links are back.", ref: "cut"},
		message(bob, "", "@alice keep chatting, and restore the links with "+
			"`"+d.cfg.Command+" admin wan --reset"+d.adminFlag()+"`."),
	}
}

// adminFlag returns what a parley admin command needs to reach this deployment.
func (d *Deployment) adminFlag() string {
	if d.cfg.Port == DefaultPort {
		return ""
	}
	return " --admin " + d.Regions[0].Nodes[0].Admin
}

// createSample creates a room in which the users of the links have talked, each through their own region. It returns
// when all regions have the whole conversation.
func (d *Deployment) createSample(ctx context.Context) error {
	if !d.cfg.Sample || d.hasOldData {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()

	var clients []*client.Client
	defer func() {
		for _, c := range clients {
			c.Close()
		}
	}()
	for region := range d.Regions {
		c, err := d.connect(region)
		if err != nil {
			return err
		}
		clients = append(clients, c)
	}

	if err := d.postSample(ctx, clients); err != nil {
		return fmt.Errorf("create the sample room (--sample=false starts without it): %w", err)
	}
	return nil
}

// connect returns a client for the user of the region with an index.
func (d *Deployment) connect(region int) (*client.Client, error) {
	token, err := d.token(region)
	if err != nil {
		return nil, err
	}
	return client.New(client.Config{URLs: []string{d.Regions[region].Nodes[0].URL}, Token: client.StaticToken(token)})
}

func (d *Deployment) postSample(ctx context.Context, clients []*client.Client) error {
	room, err := clients[0].Create(ctx, wire.Create{
		Kind:    event.ConvRoom,
		Name:    "Welcome",
		Members: users[1:len(clients)],
		Key:     rand.Text(), // the database of --store may have the room of an earlier run
		Public:  true,
	})
	if err != nil {
		return err
	}

	head, named := room.Head, make(map[string]event.ID)
	for _, line := range d.sampleLines() {
		if line.from >= len(clients) {
			continue
		}
		if err := d.waitForEvents(ctx, line.from, room.ID, head); err != nil {
			return err
		}

		sent, err := clients[line.from].Send(ctx, wire.Send{
			Conv:     room.ID,
			Kind:     line.kind,
			Text:     line.text,
			Ref:      named[line.ref],
			InThread: line.kind == event.KindMessage && line.ref != "",
			Mentions: client.Mentions(line.text),
		})
		if err != nil {
			return err
		}

		head = head.With(sent.ID.Origin, sent.ID.Seq)
		if line.name != "" {
			named[line.name] = sent.ID
		}
	}

	for region := range clients {
		if err := d.waitForEvents(ctx, region, room.ID, head); err != nil {
			return err
		}
	}
	return nil
}

// waitForEvents waits until the region with an index has the events that a cursor covers.
func (d *Deployment) waitForEvents(ctx context.Context, region int, conv event.Conv, upto event.Cursor) error {
	shard := d.Regions[region].Nodes[0].Running.Region().ShardOf(conv)
	return retry.Until(ctx, func() (bool, error) {
		v, err := shard.Conversation(ctx, conv)
		return err == nil && v != nil && v.Head.Covers(upto), err
	})
}
