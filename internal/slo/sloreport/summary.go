package sloreport

import (
	"fmt"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// Summary is what a report leads with: one sentence and three numbers. A number is missing if it is unknown.
type Summary struct {
	Text         string   `json:"text"`
	Availability *float64 `json:"availability,omitempty"` // from 0 to 1
	P99MS        *float64 `json:"p99_ms,omitempty"`       // of all deliveries, from their acceptance
	BudgetLeft   *float64 `json:"budget_left,omitempty"`  // the smallest of all objectives that can be judged
	Objective    string   `json:"objective,omitempty"`    // the objective that has BudgetLeft, and its regions
	Messages     uint64   `json:"messages"`               // a message counts once for each region that it reaches
	Late         uint64   `json:"late"`

	// P99WithWaitsMS is the latency that the report leads with. It includes the waits of the Waited messages' senders.
	P99WithWaitsMS *float64 `json:"p99_with_waits_ms,omitempty"`
	Waited         uint64   `json:"waited"`
	// LeavesOut describes the delays that no p99 includes, if they are frequent enough to move one.
	LeavesOut []string `json:"leaves_out"`
	// CausedBy is another region, if its faults caused most of Objective's bad events.
	CausedBy string `json:"caused_by,omitempty"`

	subject string // replaces Objective on pages
}

// Interval counts the events of all regions in one step of the report's period.
type Interval struct {
	Start    time.Time `json:"start"`
	Messages uint64    `json:"messages"`
	Late     uint64    `json:"late"`   // messages
	Failed   uint64    `json:"failed"` // requests
}

// interval returns the step of the timeline that contains a time.
func (b *Builder) interval(at time.Time) *Interval {
	i := int(at.Sub(b.firstSpan()) / b.step)
	for len(b.timeline) <= i {
		b.timeline = append(b.timeline, Interval{Start: b.firstSpan().Add(time.Duration(len(b.timeline)) * b.step)})
	}
	return &b.timeline[i]
}

// explain adds the timeline, the causes and the summary to a report that has its objectives and incidents.
func (b *Builder) explain(r *Report) {
	b.interval(b.cfg.To.Add(-1))
	r.Timeline = append([]Interval{}, b.timeline...)

	s := &r.Summary
	for _, step := range r.Timeline {
		s.Messages, s.Late = s.Messages+step.Messages, s.Late+step.Late
	}

	all := newTotal()
	for _, d := range r.Deliveries {
		if t := b.totals[key{slo.Delivery, d.Pair}]; t != nil {
			_ = all.add(slo.Aggregate{Times: t.times, Bad: t.lost}) // all totals have the same mapping
		}
	}
	s.P99MS = all.quantile(.99)

	b.addExperience(r)
	r.Causes = b.causes(r)

	var seconds, down uint64
	for _, o := range r.Objectives {
		if o.Measure == config.Availability {
			seconds, down = seconds+o.Events, down+o.Bad
		}
		if o.State != NoData && !o.TooFew && (s.BudgetLeft == nil || o.BudgetLeft < *s.BudgetLeft) {
			s.BudgetLeft, s.Objective = &o.BudgetLeft, o.Title+" "+o.Pair.String()
			s.CausedBy, s.subject = o.CausedBy, o.subject()
		}
	}
	if seconds > 0 {
		share := round(1-float64(down)/float64(seconds), 1e6)
		s.Availability = &share
	}

	s.Text = r.lead()
	// Among many pairs, the one that misses its objective may have a small share of all spent budget.
	if i := indexOfWorst(r.Causes); i >= 0 && len(r.Regions) > maxFewRegions {
		s.Text = r.leadWithWorst(&r.Causes[i])
	}
}

// lead returns the verdict as a sentence. If budget is overspent, it names the first cause. Otherwise it names that
// cause if its main effect was long waits, which no objective covers. Failing that, it says if waits set the p99.
func (r *Report) lead() string {
	plain := r.Verdict() + "."
	if s := r.Summary; isSetByWaits(s.P99MS, s.P99WithWaitsMS) {
		plain = fmt.Sprintf("%s; long waits raised p99 latency to %s.", r.Verdict(), formatMS(*s.P99WithWaitsMS))
	}
	if len(r.Causes) == 0 {
		return plain
	}

	c := r.Causes[0]
	if left := r.Summary.BudgetLeft; left == nil || *left >= 0 {
		if e := c.Effects[0]; e.What == LongWaits && c.Incident != nil {
			return fmt.Sprintf("%s; clients reported %s: %s.", r.Verdict(), countOf(e.Bad, "long wait"), c.Title)
		}
		return plain
	}
	if c.Incident == nil && c.Stage == "" {
		return r.Verdict() + ", and no incident explains it."
	}
	return fmt.Sprintf("%s, and %s had one cause: %s.", r.Verdict(), c.Effects[0], c.Title)
}

// subject names an objective and where to look for its bad events' cause.
func (o Result) subject() string {
	if o.CausedBy != "" {
		return o.Title + ", caused by " + o.CausedBy
	}
	return o.Title + " " + o.Pair.String()
}

// leadWithWorst returns the verdict, the objective with the least budget, and its main cause.
func (r *Report) leadWithWorst(c *Cause) string {
	text := r.Verdict() + ". Most over budget: " + r.Objectives[0].subject()
	if c.Incident == nil && c.Stage == "" {
		return text + ". No incident explains it."
	}
	return text + ". Main cause: " + c.Title + "."
}
