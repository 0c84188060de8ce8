package sloreport

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// Verdict summarizes the report in one sentence.
func (r *Report) Verdict() string {
	var met, missed, empty, few, events int
	for _, o := range r.Objectives {
		if o.Events > 0 {
			events++
		}
		switch {
		case o.State == Spent:
			missed++
		case o.TooFew || o.isIdle():
			few++
		case o.State == NoData:
			empty++
		default:
			met++
		}
	}

	number := func(n int) string { return formatNumber(count(float64(n))) }
	all := number(len(r.Objectives))
	switch {
	case missed > 0:
		return fmt.Sprintf("%s of %s objectives %s not met", number(missed), all, plural(missed, "is", "are"))
	case events == 0:
		return "No data"
	case len(r.Missing) > 0:
		return fmt.Sprintf("No objective is missed, but %d of %d regions did not respond",
			len(r.Missing), len(r.Regions))
	case empty > 0:
		return fmt.Sprintf("No objective is missed, but %s of %s %s no data",
			number(empty), all, plural(empty, "has", "have"))
	case met == 0:
		return fmt.Sprintf("There are too few events to judge any of the %s objectives", all)
	case few > 0:
		return fmt.Sprintf("%s of %s objectives %s met, and %s %s too few events to judge",
			number(met), all, plural(met, "is", "are"), number(few), plural(few, "has", "have"))
	}
	return fmt.Sprintf("All %s objectives are met", all)
}

// Note is one sentence about a result that needs attention.
type Note struct {
	Bad  bool // the report fails because of it
	Text string
}

// Absence describes one or several regions that did not respond.
type Absence struct {
	Who, Why string
	Count    int
}

// Absences returns each missing region, or one entry for all of them if there are more than three.
func (r *Report) Absences() (all []Absence) {
	var names []string
	for _, m := range r.Missing {
		all, names = append(all, Absence{m.Region, m.Why, 1}), append(names, m.Region)
	}
	if len(all) <= 3 {
		return all
	}
	why := all[0].Why
	if slices.ContainsFunc(all, func(a Absence) bool { return a.Why != why }) {
		why = "for " + all[0].Who + ", " + why
	}
	return []Absence{{fmt.Sprintf("%d regions (%s)", len(all), strings.Join(names, ", ")), why, len(all)}}
}

// Notes returns the results that need attention, the most urgent first.
func (r *Report) Notes() []Note {
	var notes []Note
	missing := make(map[string]bool)
	for _, m := range r.Missing {
		missing[m.Region] = true
	}
	for _, a := range r.Absences() {
		notes = append(notes, Note{true, fmt.Sprintf("%s did not respond, so data for deliveries to %s is missing: %s.",
			a.Who, plural(a.Count, "it", "them"), a.Why)})
	}

	for _, removal := range r.Removed {
		notes = append(notes, Note{false, removal.Text})
	}

	empty := make(map[string][]Pair)
	var titles []string
	spent, burning, few, explained := 0, 0, 0, make(map[key]bool)
	for _, o := range r.Objectives {
		switch o.State {
		case Spent:
			spent++
			if spent > maxSeparateRows {
				continue
			}

			text := o.missedText()
			if o.CausedBy != "" {
				text += " The cause was in " + o.CausedBy + "."
			}
			if worst, of := r.worstOf(o), (key{measureNames[o.Measure], o.Pair}); worst != "" && !explained[of] {
				text += worst
				explained[of] = true
			}
			notes = append(notes, Note{true, text})
		case NoData:
			if o.TooFew {
				few++
			}
			if o.TooFew || o.isIdle() || missing[o.From] || missing[o.To] {
				continue
			}
			if empty[o.Title] == nil {
				titles = append(titles, o.Title)
			}
			empty[o.Title] = append(empty[o.Title], o.Pair)
		case Met:
			days, over := o.budgetLife()
			if days >= 7 || r.age > 0 { // a period that is over needs no forecast
				continue
			}
			burning++
			if burning <= maxSeparateRows {
				notes = append(notes, Note{false, fmt.Sprintf("%s: %s of the error budget is left. "+
					"It will run out in %.1f\u00a0days at the burn rate of the last %v\u00a0h.",
					o.placeText(), formatPercent(o.BudgetLeft), days, over)})
			}
		}
	}

	if more := spent - maxSeparateRows; more > 0 {
		notes = append(notes, Note{true, fmt.Sprintf("%d more %s not met.", more, plural(more, "is", "are"))})
	}
	if more := burning - maxSeparateRows; more > 0 {
		notes = append(notes, Note{false, fmt.Sprintf("%d more %s will run out within a week.",
			more, plural(more, "budget", "budgets"))})
	}

	if few > 0 {
		notes = append(notes, Note{false, fmt.Sprintf("%d %s bad events, but too few events to judge. "+
			"Report on a longer period.", few, plural(few, "objective has", "objectives have"))})
	}
	if doubt := r.clockDoubt(); doubt != "" {
		notes = append(notes, Note{false, doubt})
	}

	for _, title := range titles {
		notes = append(notes, Note{true, fmt.Sprintf("%s: no data %s. If there is no user traffic, run parley probe.",
			title, listPairs(empty[title]))})
	}
	if oldest := r.To.Add(r.age - slo.Retention); r.From.Before(oldest) {
		notes = append(notes, Note{false, fmt.Sprintf(
			"Regions keep measurements for %v days, so there is no data before %s.",
			slo.Retention.Hours()/24, oldest.UTC().Format(dayAndTime))})
	}

	return append(notes, r.distanceNotes()...)
}

// distanceNotes describes the pairs that the objectives file doesn't list.
func (r *Report) distanceNotes() (notes []Note) {
	var unlisted []Pair
	for _, o := range r.Objectives {
		if o.UsesDefault {
			unlisted = append(unlisted, o.Pair)
		}
	}
	slices.SortFunc(unlisted, Pair.compare)

	if len(unlisted) > 0 {
		notes = append(notes, Note{false, fmt.Sprintf(
			"Thresholds are lenient %s: to tighten them, add one_way latencies to the objectives file.",
			listPairs(slices.Compact(unlisted)))})
	}
	if len(r.NoObjective) > 0 {
		notes = append(notes, Note{false, fmt.Sprintf(
			"No objective %s: add default_one_way or a one_way latency to the objectives file.",
			listPairs(r.NoObjective))})
	}

	return notes
}

// worstOf returns the time of the worst minute of a missed objective.
func (r *Report) worstOf(o Result) string {
	if o.worst.Bad > 0 {
		return fmt.Sprintf(" The worst minute was %s, when %s of %s failed.",
			r.at(o.worst.Start), formatNumber(o.worst.Bad), formatNumber(o.worst.Events))
	}
	i := slices.IndexFunc(r.Worst, func(m Minute) bool { return m.Pair == o.Pair })
	if i < 0 || measureNames[o.Measure] != slo.Delivery {
		return ""
	}
	return " The worst minute was " + r.at(r.Worst[i].Start) + "."
}

// missedText describes by how much an objective was missed.
func (o Result) missedText() string {
	if o.Measure == config.Availability {
		return fmt.Sprintf("%s: down for %s, or %s of the time; the objective allows %s.", o.placeText(),
			formatSeconds(float64(o.Bad)), formatPercent(float64(o.Bad)/float64(o.Events)), formatPercent(1-o.Target))
	}
	return fmt.Sprintf("%s: %s of %s %s; the objective allows %s.",
		o.placeText(), formatPercent(float64(o.Bad)/float64(o.Events)), formatNumber(o.Events),
		o.failureText(), formatPercent(1-o.Target))
}

// clockDoubt returns the number of objectives whose result is uncertain because of the clocks, as text, or "".
func (r *Report) clockDoubt() string {
	open, most := 0, 0.0
	for _, o := range r.Objectives {
		if o.State == Spent && rate(o.BadSure, o.Events, o.Target) <= 1 {
			open++
			i := slices.IndexFunc(r.Deliveries, func(d Delivery) bool { return d.Pair == o.Pair })
			most = max(most, r.Deliveries[i].ClocksMS)
		}
	}
	if open == 0 {
		return ""
	}
	return fmt.Sprintf("%d of these may actually be met: clocks are compared over the network, "+
		"so latencies may be off by %s if one direction is slower than the other.", open, formatMS(most))
}

// placeText describes the objective and the regions.
func (o Result) placeText() string {
	switch o.Measure {
	case config.BetweenRegions:
		return o.Pair.String()
	case config.InRegion:
		return "Within " + o.From
	case config.Sending:
		return "Sends in " + o.From
	case config.Connecting:
		return "Connections in " + o.From
	case config.Availability:
		return "Availability of " + o.From
	}
	return "Reconnects in " + o.From
}

// failureText describes the bad events.
func (o Result) failureText() string {
	what := map[string]string{
		config.Sending: "sends", config.Connecting: "connections", config.Resuming: "reconnects",
	}[o.Measure]
	if what == "" {
		what = "messages"
	}
	if o.WithinMS == 0 {
		return what + " failed"
	}
	return fmt.Sprintf("%s took longer than %s", what, formatMS(o.WithinMS))
}

// budgetLife returns for how many days the budget lasts at the recent burn rate. The result is infinite if the rate
// is low enough or unknown.
func (o Result) budgetLife() (days, over float64) {
	for _, burn := range slices.Backward(o.Burn) {
		if o.coversWindow && burn.Hours <= 24 && burn.Rate > 1 {
			return o.BudgetLeft * o.Hours / 24 / burn.Rate, burn.Hours
		}
	}
	return math.Inf(1), 0
}

// String names the regions.
func (p Pair) String() string {
	if p.From == p.To {
		return "in " + p.From
	}
	return p.From + " → " + p.To
}
