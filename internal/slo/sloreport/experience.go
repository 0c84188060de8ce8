package sloreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// Nodes time a delivery from when they accept the message, so a region that hangs seems fast: its users' messages wait
// in their clients. The p99 that a report leads with therefore includes those waits, and names what it cannot include.

// tail is the share of events that can move a p99.
const tail = .01

// believedWaits returns a region's waits in the whole period, with each interval's waits as its spans. Waits that no
// other user has confirmed count only in intervals in which the region was down.
func (b *Builder) believedWaits(region string, incidents []Incident) *total {
	all := newTotal()
	for start := b.firstSpan(); start.Before(b.cfg.To); start = start.Add(b.step) {
		wasDown := slices.ContainsFunc(incidents, func(i Incident) bool {
			return i.Region == region && i.isDowntime() && i.overlap(start, start.Add(b.step)) > 0
		})
		span := b.waits.in(region, len(all.spans), wasDown)
		all.spans = append(all.spans, span)
		all.merge(span, 1)
	}
	return all
}

// merge adds a share of another total's times, evenly from the fast to the slow ones.
func (t *total) merge(other *total, share float64) {
	var seen, added float64
	other.times.ForEach(func(seconds, n float64) bool {
		seen += n
		if more := math.Round(seen*share) - added; more > 0 {
			_ = t.times.AddWithCount(seconds, more) // the value comes from a sketch with the same range
			added += more
		}
		return false
	})
	t.lost += count(float64(other.lost) * share)
}

// sent returns how many messages a region's users have sent, and at least as many as it has delivered to any region.
func (b *Builder) sent(region string) (n float64) {
	for at, t := range b.totals {
		if at.From == region && (at.what == slo.Send || at.what == slo.Delivery) {
			n = max(n, t.times.GetCount())
		}
	}
	return max(n, 1)
}

// addExperience adds the p99 latencies with waits, and what they leave out, to a report that has its deliveries. A wait
// does not say where its message went, so each pair gets the share of the waits that it has of the region's messages.
func (b *Builder) addExperience(r *Report) {
	waits, all := make(map[string]*total), newTotal()
	for _, region := range r.Regions {
		waits[region] = b.believedWaits(region, r.Incidents)
		r.Summary.Waited += waits[region].events()
	}

	for i := range r.Deliveries {
		d := &r.Deliveries[i]
		t, w := b.totals[key{slo.Delivery, d.Pair}], waits[d.From]
		if t == nil {
			continue
		}

		share := min(1, float64(d.Events)/b.sent(d.From))
		all.merge(d.addWaits(t, w, share), 1)
		for n := range d.OverTime {
			span := newTotal()
			if n < len(t.spans) {
				span = t.spans[n]
			}
			d.OverTime[n].addWaits(span, w.spans[n], share)
		}
	}

	if s := &r.Summary; s.P99MS != nil {
		s.P99WithWaitsMS = slower(s.P99MS, all.quantile(.99))
	}
	r.Summary.LeavesOut = b.omissions(r, waits)
}

// addWaits sets the p99 with a share of the senders' waits, each of which counts as a delivery. It returns their sum.
func (s *Span) addWaits(deliveries, waits *total, share float64) *total {
	sum := newTotal()
	sum.merge(deliveries, 1)
	sum.merge(waits, share)
	if s.P99MS != nil || s.Events == 0 {
		s.P99WithWaitsMS = slower(s.P99MS, sum.quantile(.99))
	}
	return sum
}

// slower returns the larger of two percentiles that may be missing. Short waits must not dilute slow deliveries.
func slower(a, b *float64) *float64 {
	if a == nil || (b != nil && *b > *a) {
		return b
	}
	return a
}

// isSetByWaits reports whether waits have raised a p99 to their own length, and by enough to point it out.
func isSetByWaits(without, with *float64) bool {
	const least = 1.1
	return without != nil && with != nil &&
		*with >= milli(slo.MinWait.Seconds()*(1-slo.Accuracy)) && *with > *without*least
}

// omission is one kind of delay that no p99 includes, in the regions where it is frequent enough to move one.
type omission struct {
	regions   []Pair
	count     uint64
	longestMS float64
}

func (o *omission) add(region string, n uint64, longestMS float64) {
	o.regions, o.count, o.longestMS = append(o.regions, Pair{region, region}), o.count+n, max(o.longestMS, longestMS)
}

// omissions describes the delays that the p99 latencies with waits leave out. waits has those that they include.
func (b *Builder) omissions(r *Report, waits map[string]*total) []string {
	var catchUps, unconfirmed, downtime, packetLoss omission
	for _, c := range r.CatchUps { // they count for each client, and the number of prompt ones is unknown
		if float64(c.Messages) >= tail*r.deliveriesTo(c.Region) {
			catchUps.add(c.Region, c.Messages, c.LongestMS)
		}
	}

	for _, w := range r.Waits {
		if n := w.Reported - min(w.Reported, waits[w.Region].events()); float64(n) >= tail*b.sent(w.Region) {
			unconfirmed.add(w.Region, n, *w.LongestMS)
		}
	}

	for _, a := range r.Availability { // a client that gives up, or still waits, has reported nothing
		down := 1 - *cmp.Or(a.Share, new(1.0))
		if down >= tail && float64(waits[a.Region].events()) < down/2*b.sent(a.Region) {
			downtime.add(a.Region, 0, 0)
		}
		if r.shareOfPeriod(a.Region, slo.KindPacketLoss) >= tail {
			packetLoss.add(a.Region, 0, 0)
		}
	}

	texts := []string{}
	describe := func(o omission, what string) {
		if len(o.regions) > 0 {
			texts = append(texts, what+" "+listPairs(o.regions))
		}
	}

	describe(unconfirmed, fmt.Sprintf("%s of up to %s",
		countOf(unconfirmed.count, "unconfirmed wait"), formatWait(unconfirmed.longestMS)))
	describe(catchUps, fmt.Sprintf("%s received up to %s late after a reconnect",
		countOf(catchUps.count, "message"), formatWait(catchUps.longestMS)))
	describe(downtime, "messages that couldn’t be sent during downtime")
	describe(packetLoss, "retransmissions to clients during packet loss")
	return texts
}

func (r *Report) deliveriesTo(region string) (n float64) {
	for _, d := range r.Deliveries {
		if d.To == region {
			n += float64(d.Events)
		}
	}
	return n
}

// shareOfPeriod returns for how much of the report's period a region had incidents of a kind.
func (r *Report) shareOfPeriod(region, kind string) float64 {
	var sum time.Duration
	for _, i := range r.Incidents {
		if i.Region == region && i.Kind == kind {
			sum += i.overlap(r.From, r.To)
		}
	}
	return sum.Seconds() / r.To.Sub(r.From).Seconds()
}

// overlap returns how much of a period the incident covers.
func (i Incident) overlap(from, to time.Time) time.Duration {
	return max(0, earlier(*cmp.Or(i.End, &to), to).Sub(later(i.Start, from)))
}
