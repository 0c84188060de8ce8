package screen

import "github.com/parley-chat/parley/region/event"

// The read mark has no gaps, so it can't cover a message while the user leaves an earlier one unread. A mention or a
// direct message is therefore also read once its thread's mark covers it. It is then read ahead.

// noteReadAhead records the messages that the server lists as read ahead.
func (c *conversation) noteReadAhead(ids []event.ID) {
	r := &c.reading
	for _, id := range ids {
		if id.Seq <= c.read.Get(id.Origin) {
			continue
		}

		if r.ahead == nil {
			r.ahead = make(map[event.ID]bool)
		}
		r.ahead[id] = true
		if u := r.find(id); u != nil {
			c.applyReadAhead(u)
		}
	}
}

// isLeftOut reports whether a message is read ahead, and isn't counted for that reason. In a room, it only stops
// being a mention.
func (c *conversation) isLeftOut(id event.ID) bool { return c.reading.ahead[id] && c.isDirect() }

// applyReadAhead makes a listed message count as it does on the server.
func (c *conversation) applyReadAhead(u *unreadEvent) {
	u.isMention = u.isMention && !c.reading.ahead[u.id()]
	u.isUnseen = u.isUnseen && !c.isLeftOut(u.id())
}
