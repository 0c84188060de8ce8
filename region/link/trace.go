package link

import (
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// The times in an event's trace come from the steady clock of the node that holds the event, so that wall clock jumps
// don't affect them. A node that receives the event converts them to its own clock.

// clockAtRequest records when a request has arrived.
func (s *Service) clockAtRequest() *linkpb.ClockSample {
	return &linkpb.ClockSample{Node: s.Node, Asked: s.now().UnixMicro()}
}

// clockAtReply records when the reply is sent.
func (s *Service) clockAtReply(c *linkpb.ClockSample) *linkpb.ClockSample {
	c.Answered = s.now().UnixMicro()
	if s.Jump != nil {
		c.Jump = s.Jump().Microseconds()
	}
	return c
}

func (s *Service) now() time.Time {
	if s.Now == nil {
		return time.Now()
	}
	return s.Now()
}

// traceOf returns the trace of an event, converted from the clock of the shard's leader to this node's clock. It
// returns nil for an event from another region, because that region sends the trace over its own link.
func (s *Service) traceOf(shard int, r *state.EventAdded) *logpb.DeliveryTrace {
	if r.Trace == nil || event.RegionOf(r.Event.Origin) != s.region.Name() {
		return nil
	}

	trace := &logpb.DeliveryTrace{
		AcceptedAt: r.Trace.GetAcceptedAt(), Commit: r.Trace.GetCommit(),
		AcceptedBy: r.Trace.GetAcceptedBy(), Leader: r.Trace.GetLeader(),
	}
	if s.LeaderClockAhead != nil {
		ahead, uncertainty := s.LeaderClockAhead(shard)
		trace.AcceptedAt -= ahead.Microseconds()
		trace.Skew = uint64(uncertainty.Microseconds())
	}
	return trace
}

// compareClock compares the clock of the node that has answered with this node's.
func (p *peer) compareClock(sentAt time.Time, c *linkpb.ClockSample) {
	if c == nil { // the region is too old, but is still greeted
		return
	}

	asked, answered := time.UnixMicro(c.GetAsked()), time.UnixMicro(c.GetAnswered())
	p.clock.Compare(c.GetNode(), sentAt, asked, answered, p.now())

	now := p.steady.Read()
	jump := time.Duration(c.GetJump()) * time.Microsecond
	p.steadyClock.Compare(c.GetNode(), now.Add(sentAt.Sub(now)), asked.Add(-jump), answered.Add(-jump), now)
}

// traceFetched reconstructs the traces of fetched events from their stamps, as far as that is possible. It skips this
// region's own events and imported events. A third region's clock is assumed to match the peer's.
func (p *peer) traceFetched(items []*logpb.ReplicationItem, region string) {
	for _, item := range items {
		if x := item.GetEvent(); x != nil {
			if e, err := x.Event(); err == nil && event.RegionOf(e.Origin) != region && !e.Imported {
				item.Trace = &logpb.DeliveryTrace{AcceptedAt: time.UnixMilli(e.Stamp.TS).UnixMicro(), Skew: 1000}
			}
		}
	}
	p.addLinkTimes(items)
}

// addLinkTimes adds the arrival time to the traces of items.
func (p *peer) addLinkTimes(items []*logpb.ReplicationItem) {
	now := p.steady.Read()
	ahead, uncertainty, known := p.steadyClock.Ahead(now)
	for _, item := range items {
		trace := item.GetTrace()
		if trace == nil {
			continue
		}
		if !known {
			item.Trace = nil
			continue
		}

		trace.AcceptedAt -= ahead.Microseconds()
		trace.Link = uint64(max(0, now.UnixMicro()-trace.GetAcceptedAt()-int64(trace.GetCommit())))
		trace.Skew += uint64(uncertainty.Microseconds())
	}
}

// addLinkNodes records in the items' traces which node sent them, and which region carried the detour, if any.
func addLinkNodes(items []*logpb.ReplicationItem, source, via string) {
	for _, item := range items {
		if trace := item.GetTrace(); trace != nil {
			trace.Source = source
			trace.Via = via
		}
	}
}
