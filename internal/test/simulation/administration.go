package simulation

import (
	"errors"
	"fmt"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/server/admin"
)

func administrator(user string) fact { return fact{kind: isAdministrator, name: user} }

// adminVerbs are the commands of operators and administrators, except for the commands about homes.
var adminVerbs = []verb{
	{"promote", topicAccounts, 4, byAdministrator, args(argNewAdmin), func(c *call) error {
		c.uses(active(c.arg(0)))
		c.sets(yes, administrator(c.arg(0)))
		return c.changeAccount("/promote", nil)
	}},
	{"demote", topicAccounts, 3, byAdministrator, args(argAdmin), func(c *call) error {
		c.sets(no, administrator(c.arg(0)))
		return c.changeAccount("/demote", nil)
	}},
	{"deactivate", topicAccounts, 2, byAdministrator, args(argAnyone), func(c *call) error {
		c.deactivates(c.arg(0))
		return c.changeAccount("/deactivate", nil)
	}},
	{"reactivate", topicAccounts, 3, byAdministrator, args(argAnyone), func(c *call) error {
		c.sets(yes, active(c.arg(0)))
		return c.changeAccount("/reactivate", nil)
	}},
	{"erase", topicAccounts, 1, byAdministrator, args(argAnyone), erase},
	{"revoke", topicDevices, 2, byOperator, args(argAnyone), func(c *call) error {
		c.signsOutAll(c.arg(0))
		return c.changeAccount("/revoke", nil)
	}},
	{"disconnect", topicAccounts, 1, byOperator, args(argUser), func(c *call) error {
		return c.changeAccount("/disconnect", nil)
	}},
	{"admin-ban", topicModeration, 3, byAdministrator, args(argRoom, argMember), func(c *call) error {
		room := c.moderates()
		c.bans(c.arg(1))
		return c.asAdministrator("/rooms/ban", object{"room": room, "user": c.arg(1)}, nil)
	}},
	{"admin-unban", topicModeration, 2, byAdministrator, args(argRoom, argMember), func(c *call) error {
		room := c.moderates()
		c.sets(yes, unbanned(c.room, c.arg(1)))
		return c.asAdministrator("/rooms/unban", object{"room": room, "user": c.arg(1)}, nil)
	}},
	{"admin-role", topicModeration, 2, byAdministrator, args(argRoom, argNewOwner, argRole), func(c *call) error {
		room := c.moderates()
		c.givesRole(c.arg(1), c.arg(2))
		return c.asAdministrator("/rooms/set-role", object{"room": room, "user": c.arg(1), "role": c.arg(2)}, nil)
	}},
	{"admin-archive", topicModeration, 1, byAdministrator, args(argRoom, argOnOff), func(c *call) error {
		room := c.moderates()
		c.sets(valueOf(c.arg(1) == "on"), fact{kind: isArchived, room: c.room})
		return c.asAdministrator(onOff(c.arg(1), "/rooms/archive", "/rooms/unarchive"), object{"room": room}, nil)
	}},
	{"admin-delete-room", topicModeration, 1, byAdministrator, args(argRoom), func(c *call) error {
		room := c.moderates()
		c.deletesRoom()
		return c.asAdministrator("/rooms/delete", object{"room": room}, nil)
	}},
	{"admin-delete", topicModeration, 1, byAdministrator, args(argMessage), func(c *call) error {
		p := c.deletes(c.arg(0))
		message := object{"room": p.frame.Conv.String(), "message": p.id.String()}
		return c.asAdministrator("/messages/delete", message, nil)
	}},
	{"dismiss-report", topicModeration, 1, byAdministrator, nil, func(c *call) error {
		var open admin.MessageReports
		if err := c.asAdministrator("/reports", object{}, &open); err != nil || len(open.Reports) == 0 {
			return errors.Join(errNotSent, err)
		}
		first := open.Reports[0]
		for _, f := range c.declared(isReported, first.Reporter) {
			if c.convs[f.room].id.String() == first.Room && c.posts[f.item].id.String() == first.Message {
				c.in(f.room)
				c.sets(no, f)
			}
		}
		return c.asAdministrator("/reports/resolve", object{"report": first.ID, "outcome": "dismissed"}, nil)
	}},
	{"retention", topicModeration, 1, byAdministrator, args(argRoom, argOnOff), func(c *call) error {
		body := onOff(c.arg(1), object{"days": keptDays, "confirm": true}, object{"inherit": true, "confirm": true})
		body["room"] = c.moderates()
		c.sets(fmt.Sprint(onOff(c.arg(1), keptDays, 0)), fact{kind: retentionDays, room: c.room})
		return c.asAdministrator("/retention/set", body, nil)
	}},
	{"default-room", topicModeration, 1, byAdministrator, args(argRoom, argOnOff), func(c *call) error {
		room := c.moderates()
		c.sets(valueOf(c.arg(1) == "on"), fact{kind: isDefault, room: c.room})
		return c.asAdministrator("/default-rooms/set", object{"room": room, "default": c.arg(1) == "on"}, nil)
	}},
	{"name-team", topicModeration, 1, byAdministrator, args(argWord), func(c *call) error {
		c.scope = everywhere
		c.sets(c.arg(0), fact{kind: teamName}) // like all names, it stands even if its author was demoted
		return c.asAdministrator("/team/set", object{"name": c.arg(0)}, nil)
	}},
	{"arrive", topicModeration, 1, byNewcomer, nil, func(c *call) error {
		c.users = append(c.users, User{Name: c.actor(), Home: c.step.Region})
		c.setsIf(len(c.faults.evacuated) == 0, c.step.Region, homeOf(c.actor()))
		return c.asUser(func(*client.Client) error { return nil })
	}},
}

// defaultJoins returns a decision for the joins that default rooms may cause, at any time after a first sign-in. A
// recovery can make any user new again.
func (r *run) defaultJoins() *decision {
	joins, newcomers := &decision{end: never}, r.users[len(r.scenario.Users):]
	if len(r.recoveries) > 0 {
		newcomers = r.users
	}
	for _, d := range r.decisions {
		for _, u := range newcomers {
			if d.step.Verb == "default-room" && d.step.Args[1] == "on" && d.outcome != refused {
				joins.effects = append(joins.effects, effect{fact: member(d.room, u.Name), value: yes})
			}
		}
	}
	return joins
}

// requiresRole declares that the step is void without the administrator role, unless an operator performs it.
func (c *call) requiresRole() {
	if c.actor() != operator {
		c.requires(active(c.actor()), administrator(c.actor()))
	}
}

// changeAccount sends a command about the user in the first argument.
func (c *call) changeAccount(path string, response any) error {
	c.scope = everywhere
	c.requiresRole()
	return c.asAdministrator(path, object{"user": c.arg(0)}, response)
}

// moderates declares an administrator's decision about the room in the first argument, and returns the room's ID.
func (c *call) moderates() string {
	c.requiresRole()
	return c.in(c.arg(0)).id.String()
}

// deactivates declares that the step locks a user out. That ends their administrator role for good,
// and their ownership of any room that passes to someone else.
func (c *call) deactivates(user string) {
	c.sets(no, active(user))
	c.sets(no, administrator(user))
	for name := range c.convs {
		c.maySet(no, owner(name, user))
	}
	c.signsOutAll(user)
}
