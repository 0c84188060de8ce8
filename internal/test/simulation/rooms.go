package simulation

import (
	"slices"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// These facts have the value of the latest change that has seen all others.
const (
	roomName       factKind = "name"
	roomTopic      factKind = "topic"
	isArchived     factKind = "archived"
	isAnnouncement factKind = "announcement"
	isDefault      factKind = "default"
	retentionDays  factKind = "retention"
	roomExists     factKind = "exists" // not directly observable
)

// conversation is a room or a direct conversation that a step has tried to create.
type conversation struct {
	id       event.Conv
	isDirect bool
}

// convName returns the name of the conversation with an ID, or "".
func (r *run) convName(id event.Conv) string {
	for name, c := range r.convs {
		if c.id == id {
			return name
		}
	}
	return ""
}

func member(room, user string) fact   { return fact{kind: isMember, room: room, name: user} }
func owner(room, user string) fact    { return fact{kind: isOwner, room: room, name: user} }
func unbanned(room, user string) fact { return fact{kind: isUnbanned, room: room, name: user} }
func exists(room string) fact         { return fact{kind: roomExists, room: room} }
func public(room string) fact         { return fact{kind: isPublic, room: room} }

var roomVerbs = []verb{
	{"create", topicTalk, 1, byUser, args(argNewRoom, "private|public|pinned"), createRoom},
	{"import", topicMessages, 1, byUser, args(argNewRoom, argNewMessage), importRoom},
	{"add", topicMembers, 4, byMember, args(argRoom, argNewMember), func(c *call) error {
		id := c.in(c.arg(0)).id
		c.requires(active(c.actor()), member(c.room, c.actor()))
		c.admits(c.arg(1))
		return c.asUser(func(u *client.Client) error { return u.Add(c.ctx, id, c.arg(1)) })
	}},
	{"remove", topicMembers, 3, byOwner, args(argRoom, argMember), func(c *call) error {
		id := c.asOwner()
		c.excludes(c.arg(1))
		return c.asUser(func(u *client.Client) error { return u.Remove(c.ctx, id, c.arg(1)) })
	}},
	{"leave", topicMembers, 1, byMember, args(argRoom), func(c *call) error {
		id := c.in(c.arg(0)).id
		c.uses(active(c.actor()), member(c.room, c.actor()))
		c.excludes(c.actor())
		return c.asUser(func(u *client.Client) error { return u.Remove(c.ctx, id, c.actor()) })
	}},
	{"ban", topicMembers, 3, byOwner, args(argRoom, argMember), func(c *call) error {
		id := c.asOwner()
		c.bans(c.arg(1))
		return c.asUser(func(u *client.Client) error { return u.Ban(c.ctx, id, c.arg(1)) })
	}},
	{"unban", topicMembers, 2, byOwner, args(argRoom, argMember), func(c *call) error {
		id := c.asOwner()
		c.sets(yes, unbanned(c.room, c.arg(1)))
		return c.asUser(func(u *client.Client) error { return u.Unban(c.ctx, id, c.arg(1)) })
	}},
	{"invite", topicMembers, 1, byMember, args(argRoom, argNewInvitation), invite},
	{"uninvite", topicMembers, 1, byOwner, args(argInvitation), func(c *call) error {
		link := c.invitations[c.arg(0)]
		id := c.in(link.room).id
		c.sets(no, link.fact(c.arg(0)))
		defer c.forgetServer() // the inviter's home decides
		return c.asUser(func(u *client.Client) error { return u.Uninvite(c.ctx, id, link.token) })
	}},
	{"accept", topicMembers, 2, byUser, args(argInvitation), func(c *call) error {
		link := c.invitations[c.arg(0)]
		c.in(link.room)
		c.requires(active(link.by), member(link.room, link.by))
		c.uses(active(c.actor()), unbanned(c.room, c.actor()))
		mayBeMember := c.mayHaveBeen(yes, member(c.room, c.actor())) // a member who follows a link gets no new grant
		c.setsIf(!mayBeMember, yes, member(c.room, c.actor()))
		defer c.forgetServer() // the inviter's home decides
		return c.asUser(func(u *client.Client) error { return errorOf(u.Join(c.ctx, link.token)) })
	}},
	{"join", topicSettings, 3, byUser, args(argRoom), func(c *call) error {
		id := c.in(c.arg(0)).id
		c.requires(public(c.room))
		c.admits(c.actor())
		defer c.forgetServer() // any region with a member decides
		return c.asUser(func(u *client.Client) error { return errorOf(u.JoinRoom(c.ctx, id)) })
	}},
	{"make-owner", topicSettings, 3, byOwner, args(argRoom, argNewOwner), func(c *call) error {
		id := c.asOwner()
		c.givesRole(c.arg(1), event.RoleOwner)
		return c.asUser(func(u *client.Client) error { return u.Role(c.ctx, id, event.RoleOwner, c.arg(1)) })
	}},
	{"make-member", topicSettings, 2, byOwner, args(argRoom, argOwner), func(c *call) error {
		id := c.asOwner()
		c.givesRole(c.arg(1), event.RoleMember)
		return c.asUser(func(u *client.Client) error { return u.Role(c.ctx, id, event.RoleMember, c.arg(1)) })
	}},
	{"public", topicSettings, 5, byOwner, args(argRoom, argOnOff), func(c *call) error {
		return c.configure(isPublic, func(f *wire.Configure, on *bool) { f.Public = on })
	}},
	{"archive", topicSettings, 1, byOwner, args(argRoom, argOnOff), func(c *call) error {
		return c.configure(isArchived, func(f *wire.Configure, on *bool) { f.Archived = on })
	}},
	{"announcement", topicSettings, 1, byOwner, args(argRoom, argOnOff), func(c *call) error {
		return c.configure(isAnnouncement, func(f *wire.Configure, on *bool) { f.Announcement = on })
	}},
	{"rename", topicSettings, 1, byOwner, args(argRoom, argWord), func(c *call) error {
		id, name := c.describes(roomName)
		return c.asUser(func(u *client.Client) error { return u.Rename(c.ctx, id, name) })
	}},
	{"topic", topicSettings, 1, byOwner, args(argRoom, argWord), func(c *call) error {
		id, text := c.describes(roomTopic)
		return c.asUser(func(u *client.Client) error { return u.SetTopic(c.ctx, id, text) })
	}},
	{"delete-room", topicSettings, 1, byOwner, args(argRoom), func(c *call) error {
		id := c.asOwner()
		c.deletesRoom()
		return c.asUser(func(u *client.Client) error { return u.DeleteRoom(c.ctx, id) })
	}},
}

func createRoom(c *call) error {
	name, kind := c.arg(0), c.arg(1)
	c.content = "The " + name + " room"
	f := wire.Create{Kind: event.ConvRoom, Name: c.content, Key: name, Public: kind == "public"}
	c.convs[name] = &conversation{id: event.KeyedRoom(c.actor(), name)}
	if kind == "pinned" {
		f.Zone = zoneName
		c.convs[name] = &conversation{id: event.PinnedRoom(c.actor(), name, zoneName)}
	}

	c.in(name)
	c.uses(active(c.actor()))
	c.sets(yes, member(name, c.actor()), owner(name, c.actor()))
	c.sets(f.Name, fact{kind: roomName, room: name})
	if f.Public {
		c.sets(yes, public(name))
	}

	return c.asUser(func(u *client.Client) error { return errorOf(u.Create(c.ctx, f)) })
}

// forgetServer records that the region that serves the actor may not be the one that has decided.
func (c *call) forgetServer() { c.servedBy = "" }

// asOwner declares a decision that only an owner of the room in the first argument can make, and returns the room.
func (c *call) asOwner() event.Conv {
	id := c.in(c.arg(0)).id
	if slices.Contains(c.step.Args, c.actor()) { // giving up one's own rights needs no authority
		c.uses(active(c.actor()), owner(c.room, c.actor()))
	} else {
		c.requires(active(c.actor()), owner(c.room, c.actor()))
	}
	return id
}

// admits declares that the step makes a user a member.
func (c *call) admits(user string) {
	c.uses(active(user), unbanned(c.room, user))
	c.sets(yes, member(c.room, user))
}

// excludes declares that the step ends a user's membership.
func (c *call) excludes(user string) { c.sets(no, member(c.room, user), owner(c.room, user)) }

func (c *call) bans(user string) {
	c.excludes(user)
	c.sets(no, unbanned(c.room, user))
}

func (c *call) givesRole(user, role string) {
	if role == event.RoleOwner {
		c.uses(active(user), member(c.room, user))
	}
	c.sets(valueOf(role == event.RoleOwner), owner(c.room, user))
}

func (c *call) deletesRoom() {
	c.maySet(no, exists(c.room))
	for _, u := range c.everyone() {
		c.excludes(u)
	}
}

// everyone returns the names of all users with a token, including those who sign in at a later step.
func (r *run) everyone() (names []string) {
	for _, u := range r.scenario.Users {
		names = append(names, u.Name)
	}
	for _, step := range r.scenario.Steps {
		if step.Verb == "arrive" {
			names = append(names, step.Actor)
		}
	}
	return names
}

// configure turns a setting of a room on or off.
func (c *call) configure(kind factKind, set func(f *wire.Configure, on *bool)) error {
	f, on := wire.Configure{Conv: c.asOwner()}, c.arg(1) == "on"
	set(&f, &on)
	c.sets(valueOf(on), fact{kind: kind, room: c.room})
	return c.asUser(func(u *client.Client) error { return u.Configure(c.ctx, f) })
}

// describes declares a change of a room's name or topic, and returns the room and the new text.
func (c *call) describes(kind factKind) (event.Conv, string) {
	id := c.in(c.arg(0)).id
	c.content = "About " + c.arg(1) + " in " + c.room
	c.uses(active(c.actor()), owner(c.room, c.actor()))
	c.sets(c.content, fact{kind: kind, room: c.room})
	return id, c.content
}
