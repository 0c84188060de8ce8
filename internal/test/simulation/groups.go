package simulation

import (
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// openGroup creates a group, and then tries to remove a member. That decides nothing, because the members are fixed.
func openGroup(c *call) error {
	name, first, second := c.arg(0), c.arg(1), c.arg(2)
	id := event.Group(c.actor(), first, second)
	if c.convName(id) != "" || first == second || first == c.actor() || second == c.actor() {
		return errNotSent
	}

	c.convs[name] = &conversation{id: id, isDirect: true}
	c.in(name)
	c.uses(active(c.actor()))
	c.sets(yes, member(name, c.actor()), member(name, first), member(name, second))

	f := wire.Create{Kind: event.ConvGroup, Members: []string{first, second}}
	return c.asUser(func(u *client.Client) error {
		_, err := u.Create(c.ctx, f)
		if err == nil {
			_ = u.Remove(c.ctx, id, second) // the membership checks catch it if this succeeds
		}
		return err
	})
}
