package simulation

import (
	"net/http"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// These facts have the value of the latest change that has seen all others.
const (
	displayName       factKind = "display-name"
	userStatus        factKind = "status"
	notificationLevel factKind = "notification-level"
	hasBlocked        factKind = "blocked"
	teamName          factKind = "team-name"
	isFavorite        factKind = "favorite"
	isSaved           factKind = "saved"
	unreadFrom        factKind = "unread-from" // its value is the name of a post
	hasRecord         factKind = "record"
	hasBot            factKind = "bot"
	callState         factKind = "call" // its value is the kind of the call's event
)

func botOf(user string) fact { return fact{kind: hasBot, name: user} }

// personalVerbs change what belongs to one user.
var personalVerbs = []verb{
	{"read", topicPersonal, 3, byMember, args(argMessage), markRead},
	{"follow", topicPersonal, 2, byMember, args(argMessage, argOnOff), follow},
	{"read-thread", topicPersonal, 1, byMember, args(argMessage), markThread},
	{"profile", topicPersonal, 1, byUser, args(argWord), func(c *call) error {
		c.scope = everywhere
		c.uses(active(c.actor()))
		c.sets(c.arg(0), fact{kind: displayName, name: c.actor()})
		f := wire.SetProfile{Name: new(c.arg(0))}
		return c.asUser(func(u *client.Client) error { return u.SetProfile(c.ctx, f) })
	}},
	{"status", topicPersonal, 1, byUser, args(argWord), func(c *call) error {
		c.scope = everywhere
		c.uses(active(c.actor()))
		c.sets(c.arg(0), fact{kind: userStatus, name: c.actor()})
		f := wire.SetProfile{Status: new(c.arg(0))}
		return c.asUser(func(u *client.Client) error { return u.SetProfile(c.ctx, f) })
	}},
	{"notify", topicPersonal, 1, byUser, args("all|mentions|none"), func(c *call) error {
		c.uses(active(c.actor()))
		c.sets(c.arg(0), fact{kind: notificationLevel, name: c.actor()})
		return c.asUser(func(u *client.Client) error { return errorOf(u.Notify(c.ctx, wire.Notify{Level: c.arg(0)})) })
	}},
	{"favorite", topicPersonal, 1, byMember, args(argConv, argOnOff), func(c *call) error {
		c.sets(valueOf(c.arg(1) == "on"), fact{kind: isFavorite, room: c.arg(0), name: c.actor()})
		f := wire.Notify{Conv: c.convs[c.arg(0)].id, Favourite: new(c.arg(1) == "on")}
		return c.asUser(func(u *client.Client) error { return errorOf(u.Notify(c.ctx, f)) })
	}},
	{"save", topicPersonal, 1, byMember, args(argMessage, argOnOff), func(c *call) error {
		p := c.posts[c.arg(0)]
		c.sets(valueOf(c.arg(1) == "on"), p.fact(isSaved, c.actor()))
		f := wire.Notify{Conv: p.frame.Conv, Ref: p.id, Saved: new(c.arg(1) == "on")}
		return c.asUser(func(u *client.Client) error { return errorOf(u.Notify(c.ctx, f)) })
	}},
	{"unread-from", topicPersonal, 1, byMember, args(argMessage), func(c *call) error {
		p := c.posts[c.arg(0)]
		c.sets(c.arg(0), fact{kind: unreadFrom, room: p.room, name: c.actor()})
		f := wire.Notify{Conv: p.frame.Conv, Ref: p.id, MarkedUnread: new(true)}
		return c.asUser(func(u *client.Client) error { return errorOf(u.Notify(c.ctx, f)) })
	}},
	{"add-record", topicPersonal, 1, byUser, args(argWord), func(c *call) error {
		c.sets(yes, fact{kind: hasRecord, name: c.actor(), item: c.arg(0)})
		f := wire.AddRecords{Records: []string{c.arg(0)}}
		return c.asUser(func(u *client.Client) error { return u.AddRecords(c.ctx, f) })
	}},
	{"bot", topicPersonal, 1, byUser, args(argOnOff), func(c *call) error {
		c.sets(valueOf(c.arg(0) == "on"), botOf(c.actor()))
		if c.arg(0) == "on" {
			return c.issuesBotToken("/v1/bots", object{"name": "bot"})
		}
		c.endsBotTokens()
		return c.overHTTP(http.MethodDelete, "/v1/bots/bot", c.token(c.actor()), nil, nil)
	}},
	{"renew-bot", topicPersonal, 1, byUser, nil, func(c *call) error {
		c.maySet(yes, botOf(c.actor()))
		return c.issuesBotToken("/v1/bots/bot/token", object{})
	}},
	{"direct", topicPersonal, 2, byUser, args(argNewDirect, argNewMember), openDirect},
	{"group", topicPersonal, 2, byUser, args(argNewDirect, argNewMember, argNewMember), openGroup},
	{"block", topicPersonal, 1, byMember, args(argDirect, argOnOff), func(c *call) error {
		c.uses(active(c.actor()))
		c.sets(valueOf(c.arg(1) == "on"), fact{kind: hasBlocked, room: c.arg(0), name: c.actor()})
		return c.asUser(func(u *client.Client) error {
			return onOff(c.arg(1), u.Block, u.Unblock)(c.ctx, c.convs[c.arg(0)].id)
		})
	}},
	{"call", topicPersonal, 1, byMember, args(argDirect, argWord, "started|missed"), func(c *call) error {
		f := wire.ReportCall{Conv: c.in(c.arg(0)).id, Call: c.arg(1), State: c.arg(2)}
		c.sets("call_"+f.State, fact{kind: callState, room: c.room, name: c.actor(), item: f.Call})
		return c.asUser(func(u *client.Client) error { return u.ReportCall(c.ctx, f) })
	}},
}

func openDirect(c *call) error {
	name, other := c.arg(0), c.arg(1)
	id := event.Direct(c.actor(), other)
	if c.convName(id) != "" {
		return errNotSent
	}
	c.convs[name] = &conversation{id: id, isDirect: true}
	c.in(name)
	c.uses(active(c.actor()))
	c.sets(yes, member(name, c.actor()), member(name, other))
	f := wire.Create{Kind: event.ConvDM, Members: []string{other}}
	return c.asUser(func(u *client.Client) error { return errorOf(u.Create(c.ctx, f)) })
}
