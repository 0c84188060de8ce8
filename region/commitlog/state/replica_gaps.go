package state

import (
	"cmp"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// gap is a range of an origin's events that this replica lacks although it has later events. The log that numbered them
// was lost, and no region that answered had them. Some events within the range may be present: a gap is widened and
// never split, so an origin has one gap at most.
type gap struct {
	origin      string
	after, upto uint64 // sequence numbers: the gap spans the events from after+1 to upto
}

// skipLost raises the head of an origin past events that were not found.
func (c *conversation) skipLost(p event.Pos) {
	head := c.heads.Get(p.Origin)
	if p.Seq <= head {
		return
	}

	c.raiseHead(p.Origin, p.Seq)
	i, found := slices.BinarySearchFunc(c.gaps, p.Origin, func(g gap, origin string) int {
		return cmp.Compare(g.origin, origin)
	})
	if !found {
		c.gaps = slices.Insert(c.gaps, i, gap{origin: p.Origin, after: head})
	}
	c.gaps[i].upto = p.Seq
}

// addGap records that events of an origin are lost, from after+1 up to upto.
func (c *conversation) addGap(origin string, after, upto uint64) {
	i, found := slices.BinarySearchFunc(c.gaps, origin, func(g gap, origin string) int {
		return cmp.Compare(g.origin, origin)
	})
	if !found {
		c.gaps = slices.Insert(c.gaps, i, gap{origin: origin, after: after, upto: upto})
	}
	c.gaps[i].after = min(c.gaps[i].after, after)
	c.gaps[i].upto = max(c.gaps[i].upto, upto)
}

// recordAsLost records a gap in place of an event.
func (t *txn) recordAsLost(c *conversation, id event.ID) {
	c.skipLost(event.Pos(id))
	c.addGap(id.Origin, id.Seq-1, id.Seq)
	t.markDirty(c)
}

// isInGap reports whether an event lies in a gap.
func (c *conversation) isInGap(id event.ID) bool {
	return slices.ContainsFunc(c.gaps, func(g gap) bool {
		return g.origin == id.Origin && g.after < id.Seq && id.Seq <= g.upto
	})
}

// shrinkGap removes an event that is present from the start of its gap. Events of a gap arrive in order.
func (c *conversation) shrinkGap(id event.ID) {
	c.gaps = slices.DeleteFunc(c.gaps, func(g gap) bool {
		return g.origin == id.Origin && g.after+1 == id.Seq && id.Seq == g.upto
	})
	for i, g := range c.gaps {
		if g.origin == id.Origin && g.after+1 == id.Seq {
			c.gaps[i].after++
		}
	}
}

// planLost plans to raise heads past events that were not found.
func (p *itemPlan) planLost(x *logpb.LostEvents) (*coded.Error, error) {
	id, err := event.ConvFromBytes(x.GetConv())
	if err == nil {
		err = checkHeads(x.GetHeads())
	}
	if err != nil {
		return refuse(coded.BadRequest, "%v", err).Refusal, nil
	}

	have, known, err := p.head(id)
	if err != nil {
		return nil, err
	}
	if !known {
		return p.refuseMissing(id, nil)
	}

	lost := logpb.ToCursor(x.GetHeads())
	p.heads[id] = have.Max(lost)
	p.add(func() error {
		c, err := p.t.loadConversation(id)
		if err != nil {
			return err
		}
		for _, pos := range lost {
			c.skipLost(pos)
		}
		p.t.markDirty(c)
		return nil
	})
	return nil, nil
}

func fromGaps(gaps []gap) []*logpb.Gap {
	var out []*logpb.Gap
	for _, g := range gaps {
		out = append(out, &logpb.Gap{Origin: g.origin, After: g.after, Upto: g.upto})
	}
	return out
}

func toGaps(gaps []*logpb.Gap) []gap {
	var out []gap
	for _, g := range gaps {
		out = append(out, gap{origin: g.GetOrigin(), after: g.GetAfter(), upto: g.GetUpto()})
	}
	return out
}
