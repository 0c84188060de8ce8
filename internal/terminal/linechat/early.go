package linechat

import (
	"slices"

	"github.com/parley-chat/parley/region/event"
)

// earlyRun is a run of consecutive events that were printed before their delivery. A stall has one for each origin and
// connection, however many events arrive.
type earlyRun struct {
	conv        event.Conv
	origin      string
	first, last uint64
}

func (r earlyRun) hasSourceOf(e *event.Event) bool { return r.conv == e.Conv && r.origin == e.Origin }

// handleStall reports when the first conversation stalls, and when the last one has caught up.
func (c *Chat) handleStall(conv event.Conv, isStalled bool) {
	if isStalled {
		if len(c.stalled) == 0 {
			c.printRemark("some missed messages are temporarily unavailable, and will be printed later")
		}
		c.stalled[conv] = true
		return
	}

	delete(c.stalled, conv)
	if len(c.stalled) == 0 {
		c.printRemark("no longer waiting for missed messages")
	}
}

// handleEarly prints a live event of a stalled conversation, and records that.
func (c *Chat) handleEarly(e *event.Event) {
	i := slices.IndexFunc(c.early, func(r earlyRun) bool { return r.hasSourceOf(e) && r.last+1 == e.Seq })
	if i >= 0 {
		c.early[i].last = e.Seq
	} else {
		c.early = append(c.early, earlyRun{conv: e.Conv, origin: e.Origin, first: e.Seq, last: e.Seq})
	}

	c.handleEvent(e)
}

// handleDelivered prints an event, unless handleEarly has done so.
func (c *Chat) handleDelivered(e *event.Event) {
	isPrinted := slices.ContainsFunc(c.early, func(r earlyRun) bool {
		return r.hasSourceOf(e) && r.first <= e.Seq && e.Seq <= r.last
	})
	c.early = slices.DeleteFunc(c.early, func(r earlyRun) bool { return r.hasSourceOf(e) && r.last <= e.Seq })

	if !isPrinted {
		c.handleEvent(e)
	}
}
