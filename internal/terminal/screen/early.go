package screen

import "github.com/parley-chat/parley/region/event"

// stallMsg says whether the delivery of a conversation waits for missed events that are unavailable.
type stallMsg struct {
	conv      event.Conv
	isStalled bool
}

// earlyMsg is a live event of a stalled conversation. It is delivered again after the missed ones.
type earlyMsg struct{ *event.Event }

// handleStall makes a stalled conversation page back from its newest message again, which loads the missed messages
// that are available. The loaded events stay.
func (m *model) handleStall(msg stallMsg) {
	c := m.conversations[msg.conv]
	if c == nil {
		return
	}

	c.isStalled = msg.isStalled
	if !c.isStalled || c.window.isCut { // later pages continue without a hole
		return
	}

	c.restartPaging()
	if len(c.events) > 0 {
		c.stalledAfter = c.events[len(c.events)-1].Place()
	}
}

// handleEarly shows an event before its delivery. Changes of the room apply only in order, so it asks for their result.
func (m *model) handleEarly(e *event.Event) {
	if m.deleted[e.Conv] {
		return
	}

	c := m.conversationOf(e.Conv)
	c.addEvent(e)
	c.removeOutgoing(e, m.user)
	c.noteDeletion(e)
	delete(c.typing, e.From)
	if e.ServerMade() || e.ChangesRoom() {
		c.hasMemberChanges = true
		c.roster.isCurrent = false
		c.sealed.checkedAt = 0
	}

	m.people.want(namedIn(e)...)
	m.noteArrival(c, e)
	m.moveInOrder(e.Conv)
	m.trim(c)
}
