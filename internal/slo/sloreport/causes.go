package sloreport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// maxCauses bounds the causes in a report, and the consequences of each.
const maxCauses = 20

// Cause is an incident or a stage of delivery that has spent error budget.
type Cause struct {
	Text  string  `json:"text"`  // the largest effect, and the title
	Title string  `json:"title"` // what happened
	Share float64 `json:"share"` // of all spent budget
	// Incident is the fault. Without one, Stage is the part of the delivery that took the time, if that is known.
	Incident     *Incident  `json:"incident,omitempty"`
	Stage        string     `json:"stage,omitempty"`
	Pairs        []Pair     `json:"pairs"`        // where the bad events were
	Effects      []Effect   `json:"effects"`      // the one that has spent the most budget is first
	Consequences []Incident `json:"consequences"` // incidents that the fault caused, the earliest first
	Traces       []string   `json:"traces"`       // the IDs of slow deliveries

	isOfWorst bool // it has the most bad events of the objective with the least budget, and that is missed
}

// Effect counts the bad events of one kind that a cause is responsible for.
type Effect struct {
	What  string  `json:"what"`
	Bad   uint64  `json:"bad"`
	Share float64 `json:"share"` // of all bad events of the kind
}

// The kinds of effects.
const (
	LateMessages   = "late_messages"
	FailedRequests = "failed_requests"
	SlowRequests   = "slow_requests"
	Downtime       = "downtime" // in seconds
	LongWaits      = "long_waits"
	// ReportedWaits include waits that only one user reported, so they spend no budget.
	// Only an incident without other effects has them.
	ReportedWaits = "reported_waits"
)

// culprit is a fault, or else a stage in a place.
type culprit struct {
	fault *fault
	stage string
	place Pair
}

// charge is what a culprit has done.
type charge struct {
	culprit
	spent   float64            // in error budgets
	bad     map[string]float64 // by effect
	spentOn map[string]float64 // by effect
	pairs   map[Pair]bool
	on      map[objectiveKey]float64 // the bad events of each objective
}

// tally adds up the bad events by culprit.
type tally struct {
	allowed map[string]float64 // the bad events in the budget of each objective, for all regions
	charges []*charge
	index   map[culprit]*charge
	spent   float64
	bad     map[string]float64 // by effect
}

// add charges n events of an account to a fault's root, or to their stage if f is nil.
func (l *tally) add(f *fault, a account, n float64) {
	who := culprit{stage: a.stage, place: a.Pair}
	switch {
	case f != nil:
		who = culprit{fault: f.root}
	case a.effect == ReportedWaits:
		l.bad[a.effect] += n
		return
	case a.stage == slo.Commit:
		who.place.To = a.From
	case a.stage == slo.Write || a.stage == slo.HandOver:
		who.place.From = a.To
	}

	c := l.index[who]
	if c == nil {
		c = &charge{
			culprit: who, bad: map[string]float64{}, spentOn: map[string]float64{},
			pairs: map[Pair]bool{}, on: map[objectiveKey]float64{},
		}
		l.index[who], l.charges = c, append(l.charges, c)
	}

	c.pairs[a.Pair] = true
	c.on[objectiveKey{a.objective, a.Pair}] += n
	if a.isCounted {
		c.bad[a.effect] += n
		l.bad[a.effect] += n
	}

	if a.objective != "" || a.effect == LongWaits {
		spent := n / max(1, l.allowed[a.objective])
		c.spent, l.spent = c.spent+spent, l.spent+spent
		c.spentOn[a.effect] += spent
	}
}

// causes attributes the bad events to incidents and stages. It needs the report's objectives, incidents and summary,
// and sets CausedBy in the objectives.
func (b *Builder) causes(r *Report) []Cause {
	// Long waits without an objective weigh as much as late messages do with a target of 99 %.
	l := &tally{
		allowed: map[string]float64{"": float64(r.Summary.Messages) / 100},
		index:   make(map[culprit]*charge), bad: make(map[string]float64),
	}
	faults := r.faults()
	for _, o := range r.Objectives {
		l.allowed[o.Name] += float64(o.Events) * (1 - o.Target)
	}

	var worst objectiveKey
	if len(r.Objectives) > 0 && r.Objectives[0].State == Spent {
		worst = objectiveKey{r.Objectives[0].Name, r.Objectives[0].Pair}
	}

	l.addDowntime(r, faults)
	l.addLosses(b.losses, faults)
	l.blameOtherRegions(r.Objectives)
	slices.SortStableFunc(l.charges, func(x, y *charge) int { return cmp.Compare(y.spent, x.spent) })

	causes, ofWorst, most := []Cause{}, 0, 0.0
	for _, c := range l.charges {
		cause := l.cause(r, c)
		if len(cause.Effects) == 0 {
			continue
		}
		if c.on[worst] > most {
			ofWorst, most = len(causes), c.on[worst]
		}
		causes = append(causes, cause)
	}
	if most > 0 {
		causes[ofWorst].isOfWorst = true
	}

	return topCauses(causes, maxCauses)
}

// topCauses returns the first n causes. If the worst objective's main cause isn't among them, it replaces the last one.
func topCauses(all []Cause, n int) []Cause {
	top := slices.Clone(all[:min(n, len(all))])
	if i := indexOfWorst(all); i >= n {
		top[n-1] = all[i]
	}
	return top
}

// indexOfWorst returns the index of the worst objective's main cause, or -1 if no objective is missed.
func indexOfWorst(causes []Cause) int {
	return slices.IndexFunc(causes, func(c Cause) bool { return c.isOfWorst })
}

// blameOtherRegions sets CausedBy. A region counts a failure when it turns away the users of a region that is down.
func (l *tally) blameOtherRegions(results []Result) {
	byRegion := make(map[objectiveKey]map[string]float64)
	for _, c := range l.charges {
		if c.fault == nil || c.fault.Peer != "" { // either end of a link may be at fault
			continue
		}
		for at, n := range c.on {
			if byRegion[at] == nil {
				byRegion[at] = make(map[string]float64)
			}
			byRegion[at][c.fault.Region] += n
		}
	}

	for i, o := range results {
		for region, n := range byRegion[objectiveKey{o.Name, o.Pair}] {
			if region != o.From && region != o.To && round(2*n, 1000) > float64(o.Bad) {
				results[i].CausedBy = region
			}
		}
	}
}

// addDowntime divides each region's downtime among its outages, by the time in which no standby covered them.
func (l *tally) addDowntime(r *Report, faults []*fault) {
	counted := make(map[Pair]bool)
	for _, o := range r.Objectives {
		if o.Measure != config.Availability {
			continue
		}
		a := account{Pair: o.Pair, effect: Downtime, objective: o.Name, isCounted: !counted[o.Pair]}
		counted[o.Pair] = true

		from, rest := r.To.Add(-time.Duration(o.Hours*float64(time.Hour))), float64(o.Bad)
		var outages []*fault
		var sum time.Duration
		uncovered := func(f *fault) time.Duration {
			return union(span{f.Start, f.end}).within(span{from, r.To}).subtract(r.servedByStandby[f.Region]).length()
		}
		for _, f := range faults {
			if !f.isDowntime() || f.Region != o.From {
				continue
			}
			if d := uncovered(f); d > 0 {
				outages, sum = append(outages, f), sum+d
			}
		}

		if rest > 0 && sum == 0 {
			l.add(nil, a, rest)
		}
		for _, f := range outages {
			l.add(f, a, rest*uncovered(f).Seconds()/sum.Seconds())
		}
	}
}

// addLosses charges each second of each loss to the fault that explains it.
func (l *tally) addLosses(losses []loss, faults []*fault) {
	slices.SortStableFunc(losses, func(x, y loss) int { return x.start.Compare(y.start) })
	active := slices.Clone(faults) // the earliest first
	var near []*fault
	for _, x := range losses {
		near = near[:0]
		end := x.start.Add(time.Minute + x.took + requestTimeout + noticeTime)
		begun, _ := slices.BinarySearchFunc(active, end, func(f *fault, t time.Time) int { return f.Start.Compare(t) })
		for _, f := range active[:begun] {
			if !f.end.Before(x.start.Add(-recoveryTime)) {
				near = append(near, f)
			}
		}

		active = active[begun-len(near):] // without those that have ended
		copy(active, near)
		switch {
		case len(near) == 0:
			l.add(nil, x.account, x.count)
		case x.isVague:
			l.add(blame(near, x, x.start, x.start.Add(time.Minute)), x.account, x.count)
		default:
			for second := range x.seconds {
				from := x.start.Add(time.Duration(second) * time.Second)
				l.add(blame(near, x, from, from.Add(time.Second)), x.account, x.count/float64(x.seconds))
			}
		}
	}
}

func (l *tally) cause(r *Report, c *charge) Cause {
	cause := Cause{
		Stage: c.stage, Title: c.stageTitle(), Pairs: slices.SortedFunc(maps.Keys(c.pairs), Pair.compare),
		Consequences: []Incident{}, Traces: []string{},
	}

	if l.spent > 0 {
		cause.Share = round(c.spent/l.spent, 1000)
	}
	if c.fault != nil {
		cause.Incident = &c.fault.Incident
		cause.Consequences = append(cause.Consequences, c.fault.consequences...)
		cause.Title = r.faultTitle(&cause)
	}

	for _, what := range slices.Sorted(maps.Keys(c.bad)) {
		if n := count(c.bad[what]); n > 0 && (what != ReportedWaits || len(c.bad) == 1) {
			share := round(c.bad[what]/l.bad[what], 1000)
			cause.Effects = append(cause.Effects, Effect{What: what, Bad: n, Share: share})
		}
	}
	slices.SortStableFunc(cause.Effects, func(x, y Effect) int {
		return cmp.Compare(c.spentOn[y.What], c.spentOn[x.What])
	})

	if len(cause.Effects) > 0 {
		cause.Text = cause.Effects[0].String() + ": " + cause.Title
	}
	return cause
}

// String describes the share, as in "92% of late messages".
func (e Effect) String() string {
	share := e.Share
	if share >= .01 && share <= .99 {
		share = round(share, 100)
	}
	return formatPercent(share) + " of " + strings.ReplaceAll(e.What, "_", " ")
}

// faultTitle describes a cause's incident and its time. A link that failed both ways is one cause. It is named by the
// directions in which messages were late, and the cause gets the incident of that direction.
func (r *Report) faultTitle(c *Cause) string {
	i := *c.Incident
	back := slices.IndexFunc(c.Consequences, func(o Incident) bool {
		return o.Kind == i.Kind && o.Region == i.Peer && slices.Contains(c.Pairs, Pair{o.Peer, o.Region})
	})
	if back >= 0 && !slices.Contains(c.Pairs, Pair{i.Peer, i.Region}) {
		i, c.Consequences[back], back = c.Consequences[back], i, -1
		c.Incident = &i
	}

	text := i.Text
	if back >= 0 {
		text = strings.Replace(text, i.Peer+" to "+i.Region,
			"between "+min(i.Peer, i.Region)+" and "+max(i.Peer, i.Region), 1)
	}

	switch {
	case i.End == nil:
		return text + " since " + r.at(i.Start)
	case i.End.Sub(i.Start) < time.Second:
		return text + " at " + r.at(i.Start)
	}
	end := i.Start.Add(i.End.Sub(i.Start).Round(time.Second))
	return fmt.Sprintf("%s for %s at %s", text, formatDuration(Incident{Start: i.Start, End: &end}), r.at(i.Start))
}

func (c culprit) stageTitle() string {
	switch c.stage {
	case slo.Commit:
		return "slow commits in " + c.place.From
	case slo.Link:
		return "slow replication from " + c.place.From + " to " + c.place.To
	case slo.Write:
		return "slow commits of replicated messages in " + c.place.To
	case slo.HandOver:
		return "slow delivery to clients in " + c.place.To
	}
	if c.place.From == c.place.To {
		return "no known cause in " + c.place.From
	}
	return "no known cause from " + c.place.From + " to " + c.place.To
}
